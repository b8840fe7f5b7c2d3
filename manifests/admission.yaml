# Admission policies for the validation rules that quorate's CRDs cannot express. Requires Kubernetes 1.30 or later.
# Generated from manifests/charts/etcd-operator by `make manifests`; do not edit.
# Sources: sha256:7bade574ee847203e448465b7feb38314351a1c1b5d27f8f59be8bb5c8934d2a
#
#   kubectl apply --server-side -f admission.yaml
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-requests
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  # Generated from src/api by `make manifests`; do not edit.
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups:
          - etcd.etcd.io
        apiVersions:
          - "*"
        resources:
          - etcdclusters
        operations:
          - CREATE
          - UPDATE
          - DELETE
      - apiGroups:
          - etcd.etcd.io
        apiVersions:
          - "*"
        resources:
          - etcdbackups
          - etcdrestores
        operations:
          - CREATE
          - UPDATE
  matchConditions:
    - name: not-leaving
      expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  validations:
    - expression: request.kind.kind != 'EtcdCluster' || object == null || !(has(object.spec) &&
        has(object.spec.podTemplate) && has(object.spec.podTemplate.spec)) || (oldObject != null &&
        has(oldObject.spec) && has(oldObject.spec.podTemplate) && has(oldObject.spec.podTemplate.spec) &&
        oldObject.spec.podTemplate.spec == object.spec.podTemplate.spec) || (['restartPolicy',
        'activeDeadlineSeconds', 'hostname', 'subdomain', 'terminationGracePeriodSeconds',
        'serviceAccount'].all(name, !(name in object.spec.podTemplate.spec)))
      message: "podTemplate.spec must not set restartPolicy, activeDeadlineSeconds, hostname, subdomain,
        terminationGracePeriodSeconds, serviceAccount, because these fields control how members are discovered,
        stopped and restarted: remove them; you can set podTemplate.terminationGracePeriodSeconds and
        podTemplate.spec.serviceAccountName instead"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdCluster' || object == null || !(has(object.spec) &&
        has(object.spec.podTemplate) && has(object.spec.podTemplate.spec)) || (oldObject != null &&
        has(oldObject.spec) && has(oldObject.spec.podTemplate) && has(oldObject.spec.podTemplate.spec) &&
        oldObject.spec.podTemplate.spec == object.spec.podTemplate.spec) ||
        ((!has(object.spec.podTemplate.spec.containers) || object.spec.podTemplate.spec.containers == null ||
        object.spec.podTemplate.spec.containers.all(item, !has(item.name) || !(item.name in ['etcd', 'agent',
        'gate']) || ['command', 'args', 'workingDir', 'image', 'lifecycle', 'restartPolicy',
        'restartPolicyRules', 'startupProbe', 'readinessProbe'].all(name, !(name in item)))) &&
        (!has(object.spec.podTemplate.spec.initContainers) || object.spec.podTemplate.spec.initContainers ==
        null || object.spec.podTemplate.spec.initContainers.all(item, !has(item.name) || !(item.name in ['etcd',
        'agent', 'gate']) || ['command', 'args', 'workingDir', 'image', 'lifecycle', 'restartPolicy',
        'restartPolicyRules', 'startupProbe', 'readinessProbe'].all(name, !(name in item)))))
      message: "podTemplate.spec must not set command, args, workingDir, image, lifecycle, restartPolicy,
        restartPolicyRules, startupProbe, readinessProbe on the containers etcd, agent, gate, because the agent
        must control how etcd starts: remove these fields, and use spec.image for the etcd image and spec.etcd
        for etcd options"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdCluster' || object == null || !(has(object.spec) &&
        has(object.spec.podTemplate) && has(object.spec.podTemplate.spec)) || (oldObject != null &&
        has(oldObject.spec) && has(oldObject.spec.podTemplate) && has(oldObject.spec.podTemplate.spec) &&
        oldObject.spec.podTemplate.spec == object.spec.podTemplate.spec) ||
        ((!has(object.spec.podTemplate.spec.volumes) || object.spec.podTemplate.spec.volumes == null ||
        object.spec.podTemplate.spec.volumes.all(item, !has(item.name) || !(item.name in ['data', 'gate',
        'api-access', 'tls-client', 'tls-peer', 'tls-agent']))))
      message: "podTemplate.spec.volumes must not use the reserved names data, gate, api-access, tls-client,
        tls-peer, tls-agent: choose other volume names"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdCluster' || object == null || !(has(object.metadata.annotations) &&
        'etcd.etcd.io/adopt' in object.metadata.annotations && has(object.metadata.annotations) &&
        'etcd.etcd.io/discard' in object.metadata.annotations) || (oldObject != null &&
        has(oldObject.metadata.annotations) && 'etcd.etcd.io/adopt' in oldObject.metadata.annotations &&
        has(oldObject.metadata.annotations) && 'etcd.etcd.io/discard' in oldObject.metadata.annotations)
      message: "the annotations etcd.etcd.io/adopt and etcd.etcd.io/discard must not both be set, because existing
        data on the volumes is either adopted (used by this cluster) or quarantined (moved aside): remove one of
        them"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdCluster' || object != null || !(has(oldObject.metadata.annotations) &&
        'etcd.etcd.io/delete-protection' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['etcd.etcd.io/delete-protection'] == 'true')
      message: "the cluster is protected from deletion by the annotation etcd.etcd.io/delete-protection: to delete
        the cluster, remove the annotation first"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdBackup' || object == null || !(has(object.spec) &&
        has(object.spec.clusterNamespace)) || object.spec.clusterNamespace == request.namespace || (oldObject !=
        null && has(oldObject.spec) && has(oldObject.spec.clusterNamespace) && object.spec.clusterNamespace ==
        oldObject.spec.clusterNamespace)
      message: "clusterNamespace must be the namespace of this object, because cross-namespace references are not
        supported: remove clusterNamespace, or create this object in that namespace"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdRestore' || object == null || !(has(object.spec) &&
        has(object.spec.backupNamespace)) || object.spec.backupNamespace == request.namespace || (oldObject !=
        null && has(oldObject.spec) && has(oldObject.spec.backupNamespace) && object.spec.backupNamespace ==
        oldObject.spec.backupNamespace)
      message: "backupNamespace must be the namespace of this object, because cross-namespace references are not
        supported: remove backupNamespace, or create this object in that namespace"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdRestore' || object == null || !has(object.spec.clusterTemplate) ||
        !(has(object.spec) && has(object.spec.clusterTemplate.podTemplate) &&
        has(object.spec.clusterTemplate.podTemplate.spec)) || (oldObject != null && has(oldObject.spec) &&
        has(oldObject.spec.clusterTemplate.podTemplate) && has(oldObject.spec.clusterTemplate.podTemplate.spec)
        && oldObject.spec.clusterTemplate.podTemplate.spec == object.spec.clusterTemplate.podTemplate.spec) ||
        (['restartPolicy', 'activeDeadlineSeconds', 'hostname', 'subdomain', 'terminationGracePeriodSeconds',
        'serviceAccount'].all(name, !(name in object.spec.clusterTemplate.podTemplate.spec)))
      message: "podTemplate.spec must not set restartPolicy, activeDeadlineSeconds, hostname, subdomain,
        terminationGracePeriodSeconds, serviceAccount, because these fields control how members are discovered,
        stopped and restarted: remove them; you can set podTemplate.terminationGracePeriodSeconds and
        podTemplate.spec.serviceAccountName instead"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdRestore' || object == null || !has(object.spec.clusterTemplate) ||
        !(has(object.spec) && has(object.spec.clusterTemplate.podTemplate) &&
        has(object.spec.clusterTemplate.podTemplate.spec)) || (oldObject != null && has(oldObject.spec) &&
        has(oldObject.spec.clusterTemplate.podTemplate) && has(oldObject.spec.clusterTemplate.podTemplate.spec)
        && oldObject.spec.clusterTemplate.podTemplate.spec == object.spec.clusterTemplate.podTemplate.spec) ||
        ((!has(object.spec.clusterTemplate.podTemplate.spec.containers) ||
        object.spec.clusterTemplate.podTemplate.spec.containers == null ||
        object.spec.clusterTemplate.podTemplate.spec.containers.all(item, !has(item.name) || !(item.name in
        ['etcd', 'agent', 'gate']) || ['command', 'args', 'workingDir', 'image', 'lifecycle', 'restartPolicy',
        'restartPolicyRules', 'startupProbe', 'readinessProbe'].all(name, !(name in item)))) &&
        (!has(object.spec.clusterTemplate.podTemplate.spec.initContainers) ||
        object.spec.clusterTemplate.podTemplate.spec.initContainers == null ||
        object.spec.clusterTemplate.podTemplate.spec.initContainers.all(item, !has(item.name) || !(item.name in
        ['etcd', 'agent', 'gate']) || ['command', 'args', 'workingDir', 'image', 'lifecycle', 'restartPolicy',
        'restartPolicyRules', 'startupProbe', 'readinessProbe'].all(name, !(name in item)))))
      message: "podTemplate.spec must not set command, args, workingDir, image, lifecycle, restartPolicy,
        restartPolicyRules, startupProbe, readinessProbe on the containers etcd, agent, gate, because the agent
        must control how etcd starts: remove these fields, and use spec.image for the etcd image and spec.etcd
        for etcd options"
      reason: Invalid
    - expression: request.kind.kind != 'EtcdRestore' || object == null || !has(object.spec.clusterTemplate) ||
        !(has(object.spec) && has(object.spec.clusterTemplate.podTemplate) &&
        has(object.spec.clusterTemplate.podTemplate.spec)) || (oldObject != null && has(oldObject.spec) &&
        has(oldObject.spec.clusterTemplate.podTemplate) && has(oldObject.spec.clusterTemplate.podTemplate.spec)
        && oldObject.spec.clusterTemplate.podTemplate.spec == object.spec.clusterTemplate.podTemplate.spec) ||
        ((!has(object.spec.clusterTemplate.podTemplate.spec.volumes) ||
        object.spec.clusterTemplate.podTemplate.spec.volumes == null ||
        object.spec.clusterTemplate.podTemplate.spec.volumes.all(item, !has(item.name) || !(item.name in
        ['data', 'gate', 'api-access', 'tls-client', 'tls-peer', 'tls-agent']))))
      message: "podTemplate.spec.volumes must not use the reserved names data, gate, api-access, tls-client,
        tls-peer, tls-agent: choose other volume names"
      reason: Invalid
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-limits
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  # Generated from src/api by `make manifests`; do not edit.
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    resourceRules:
      - apiGroups:
          - etcd.etcd.io
        apiVersions:
          - "*"
        resources:
          - etcdclusters
          - etcdclusters/scale
        operations:
          - CREATE
          - UPDATE
  matchConditions:
    - name: not-leaving
      expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  variables:
    - name: isScale
      expression: has(request.subResource) && request.subResource == 'scale'
    - name: maxSize
      expression: "!has(params.data) ? '' : request.namespace + '.max-size' in params.data ?
        params.data[request.namespace + '.max-size'] : 'max-size' in params.data ? params.data['max-size'] : ''"
    - name: maxVolumeSize
      expression: "!has(params.data) ? '' : request.namespace + '.max-volume-size' in params.data ?
        params.data[request.namespace + '.max-volume-size'] : 'max-volume-size' in params.data ?
        params.data['max-volume-size'] : ''"
    - name: size
      expression: "variables.isScale ? (has(object.spec) && has(object.spec.replicas) ? object.spec.replicas : 0) :
        (has(object.spec) && has(object.spec.size) ? object.spec.size : 3)"
    - name: oldSize
      expression: "variables.isScale ? (has(oldObject.spec) && has(oldObject.spec.replicas) ?
        oldObject.spec.replicas : 0) : (has(oldObject.spec) && has(oldObject.spec.size) ? oldObject.spec.size :
        3)"
    - name: volumeSize
      expression: "variables.isScale ? 0.0 : (has(object.spec) && has(object.spec.storage) &&
        has(object.spec.storage.size) ? (type(object.spec.storage.size) == int ?
        double(object.spec.storage.size) :
        double(object.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001,
        'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P':
        1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
        1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
        1152921504606847000.0}[object.spec.storage.size.find('[a-zA-Z]*$')]) : (has(object.spec) &&
        has(object.spec.storage) && has(object.spec.storage.volumeClaimTemplate) &&
        has(object.spec.storage.volumeClaimTemplate.spec) &&
        has(object.spec.storage.volumeClaimTemplate.spec.resources) &&
        has(object.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
        object.spec.storage.volumeClaimTemplate.spec.resources.requests ?
        (type(object.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
        double(object.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
        double(object.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[0-9.]+([\
        eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G':
        1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0,
        'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
        1152921504606847000.0}[object.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find(\
        '[a-zA-Z]*$')]) : 10737418240.0))"
    - name: oldVolumeSize
      expression: "variables.isScale ? 0.0 : (has(oldObject.spec) && has(oldObject.spec.storage) &&
        has(oldObject.spec.storage.size) ? (type(oldObject.spec.storage.size) == int ?
        double(oldObject.spec.storage.size) :
        double(oldObject.spec.storage.size.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001,
        'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P':
        1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
        1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
        1152921504606847000.0}[oldObject.spec.storage.size.find('[a-zA-Z]*$')]) : (has(oldObject.spec) &&
        has(oldObject.spec.storage) && has(oldObject.spec.storage.volumeClaimTemplate) &&
        has(oldObject.spec.storage.volumeClaimTemplate.spec) &&
        has(oldObject.spec.storage.volumeClaimTemplate.spec.resources) &&
        has(oldObject.spec.storage.volumeClaimTemplate.spec.resources.requests) && 'storage' in
        oldObject.spec.storage.volumeClaimTemplate.spec.resources.requests ?
        (type(oldObject.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) == int ?
        double(oldObject.spec.storage.volumeClaimTemplate.spec.resources.requests['storage']) :
        double(oldObject.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].find('^[-+]?[0-9.]\
        +([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001, 'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0,
        'G': 1000000000.0, 'T': 1000000000000.0, 'P': 1000000000000000.0, 'E': 1000000000000000000.0, 'Ki':
        1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti': 1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
        1152921504606847000.0}[oldObject.spec.storage.volumeClaimTemplate.spec.resources.requests['storage'].fi\
        nd('[a-zA-Z]*$')]) : 10737418240.0))"
  validations:
    - expression: variables.maxSize == '' || (oldObject != null && variables.size <= variables.oldSize) ||
        (variables.maxSize.matches('^[0-9]{1,3}$') && variables.size <= int(variables.maxSize))
      message: "size must not exceed the limit that an administrator set for this namespace (max-size, an integer):
        choose a smaller size, or ask for a higher limit"
      reason: Invalid
    - expression: "variables.maxVolumeSize == '' || (oldObject != null && variables.volumeSize <=
        variables.oldVolumeSize) ||
        (variables.maxVolumeSize.matches('^[-+]?([0-9]+(\\\\.[0-9]*)?|\\\\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-\
        +]?[0-9]+)?$') && variables.volumeSize <= (type(variables.maxVolumeSize) == int ?
        double(variables.maxVolumeSize) :
        double(variables.maxVolumeSize.find('^[-+]?[0-9.]+([eE][-+]?[0-9]+)?')) * {'n': 1e-9, 'u': 0.000001,
        'm': 0.001, '': 1.0, 'k': 1000.0, 'M': 1000000.0, 'G': 1000000000.0, 'T': 1000000000000.0, 'P':
        1000000000000000.0, 'E': 1000000000000000000.0, 'Ki': 1024.0, 'Mi': 1048576.0, 'Gi': 1073741824.0, 'Ti':
        1099511627776.0, 'Pi': 1125899906842624.0, 'Ei':
        1152921504606847000.0}[variables.maxVolumeSize.find('[a-zA-Z]*$')]))"
      message: "storage.size (default 10Gi) must not exceed the limit that an administrator set for this namespace
        (max-volume-size, a quantity): choose a smaller volume size, or ask for a higher limit"
      reason: Invalid
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-operator-authors
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  # Generated from src/api by `make manifests`; do not edit.
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups:
          - etcd.etcd.io
        apiVersions:
          - "*"
        resources:
          - etcdbackups
          - etcdrestores
        operations:
          - CREATE
          - UPDATE
  matchConditions:
    - name: not-leaving
      expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  variables:
    - name: isRestore
      expression: request.kind.kind == 'EtcdRestore' && oldObject == null
    - name: isReplace
      expression: has(object.spec.restoreType) && object.spec.restoreType != 'New'
    - name: isRun
      expression: oldObject == null && !has(object.spec.schedule) && has(object.metadata.annotations) &&
        'etcd.etcd.io/job' in object.metadata.annotations &&
        authorizer.group('etcd.etcd.io').resource('etcdbackups').subresource('status').namespace(request.namespace).check('patch').allowed()
    - name: isUnchanged
      expression: oldObject != null && object.spec == oldObject.spec && (!(!has(oldObject.spec.schedule) &&
        has(oldObject.metadata.annotations) && 'etcd.etcd.io/job' in oldObject.metadata.annotations) ||
        (!has(object.spec.schedule) && has(object.metadata.annotations) && 'etcd.etcd.io/job' in
        object.metadata.annotations))
  validations:
    - expression: "!variables.isRestore || variables.isReplace ||
        authorizer.group('etcd.etcd.io').resource('etcdclusters').namespace(request.namespace).check('create').\
        allowed()"
      message: a restore of type New creates an EtcdCluster, so you need the permission to create etcdclusters in
        this namespace
      reason: Forbidden
    - expression: "!variables.isRestore || !variables.isReplace ||
        authorizer.group('etcd.etcd.io').resource('etcdclusters').namespace(request.namespace).name(object.spec\
        .clusterName).check('patch').allowed()"
      message: a restore of type Replace or Keys changes an EtcdCluster, so you need the permission to patch that
        EtcdCluster
      reason: Forbidden
    - expression: "!variables.isRestore || !has(object.spec.restoreSecrets) || !object.spec.restoreSecrets ||
        (has(object.spec.dryRun) && object.spec.dryRun) ||
        authorizer.group('').resource('secrets').namespace(request.namespace).check('create').allowed()"
      message: restoreSecrets creates Secrets, so you need the permission to create secrets in this namespace
      reason: Forbidden
    - expression: request.kind.kind != 'EtcdBackup' || variables.isRun || variables.isUnchanged ||
        authorizer.group('etcd.etcd.io').resource('etcdclusters').namespace(request.namespace).name(object.spec.clusterName).check('patch').allowed()
        || authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed()
      message: a backup exports all keys of a cluster, so you need the permission to patch that EtcdCluster, or to
        create Pods in this namespace
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-requests
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  policyName: quorate-operator-requests
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-limits
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  policyName: quorate-operator-limits
  validationActions: [Deny]
  # The limits are in the operator's namespace, so only users who can change the operator can change them.
  paramRef:
    name: quorate-operator-limits
    namespace: quorate-system
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-operator-authors
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  policyName: quorate-operator-authors
  validationActions: [Deny]
