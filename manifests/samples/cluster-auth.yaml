# A cluster that requires authentication. The operator generates the root password and stores it in the Secret
# etcd-auth-root. See docs/how-to/authentication.md. Create the password of the user "app" yourself:
#
#   kubectl create secret generic etcd-auth-app --from-literal=password=...
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-auth
spec:
  etcd:
    autoCompactionRetention: 1h
  size: 3
  security:
    tls:
      enabled: true
      autoTLS: true
    auth:
      enabled: true
      users:
        - name: app
          passwordSecret:
            name: etcd-auth-app
          roles: [app]
        # This user has no password. It authenticates with the client certificate that the operator issues and stores in the
        # Secret etcd-auth-user-dashboard-tls.
        - name: dashboard
          roles: [reader]
      roles:
        - name: app
          permissions:
            - access: ReadWrite
              key: /app/
              prefix: true
        - name: reader
          permissions:
            - access: Read
              key: ""
              prefix: true
