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
