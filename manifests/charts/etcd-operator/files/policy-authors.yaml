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
