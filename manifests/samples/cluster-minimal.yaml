# A three-member cluster with default settings, which keeps one hour of key history.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-minimal
spec:
  etcd:
    autoCompactionRetention: 1h
