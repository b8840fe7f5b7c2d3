# Only the size and the version are set. All other fields have their defaults.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: test-single-node
  namespace: default
spec:
  size: 1
  version: v3.5.21
