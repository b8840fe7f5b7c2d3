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
