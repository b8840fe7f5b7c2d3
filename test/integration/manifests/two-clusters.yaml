# Two clusters that are created at the same time in one namespace.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: test-concurrent-1
  namespace: default
spec:
  size: 1
  version: v3.5.21
  storage:
    size: 1Gi
---
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: test-concurrent-2
  namespace: default
spec:
  size: 3
  version: v3.5.21
  storage:
    size: 1Gi
