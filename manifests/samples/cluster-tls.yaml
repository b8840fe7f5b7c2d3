# A cluster with TLS for all traffic. The operator issues and renews the certificates. Clients use the Secret
# etcd-tls-client-tls. The operator needs access to Secrets in this namespace. If access is missing, the TLSReady condition
# shows the command that grants it. See docs/how-to/tls.md.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-tls
spec:
  etcd:
    autoCompactionRetention: 1h
  size: 3
  security:
    tls:
      enabled: true
      autoTLS: true
