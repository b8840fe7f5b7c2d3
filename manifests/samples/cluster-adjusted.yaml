# A cluster for a restricted environment. It uses an image from a private registry, sets limits for a ResourceQuota that
# requires them, lets OpenShift assign the user ID, and adds a sidecar container. See docs/how-to/scheduling-and-resources.md.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-adjusted
spec:
  etcd:
    autoCompactionRetention: 1h
  size: 3
  version: v3.6.16
  image: registry.example:5000/mirror/etcd:v3.6.16
  resources:
    requests:
      cpu: 200m
      memory: 512Mi
    limits:
      cpu: '1'
      memory: 1Gi
  agent:
    resources:
      limits:
        cpu: 250m
        memory: 192Mi
  podTemplate:
    imagePullSecrets:
      - name: mirror
    # Merged into the Pod spec as a strategic merge patch, like `kubectl patch`.
    spec:
      securityContext:
        $patch: replace
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      hostAliases:
        - ip: 192.0.2.7
          hostnames:
            - registry.example
      containers:
        - name: audit-log
          image: registry.example:5000/tools/audit-log:1.4.2
          resources:
            limits:
              cpu: 100m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
