# A field of another operator is pruned, not rejected. The storage size needs no quotes.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: pvc-strategy-test
  namespace: default
spec:
  size: 1
  version: v3.5.21
  storage:
    size: 1Gi
    cleanupPolicy: DeletePVC
