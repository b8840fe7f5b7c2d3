# Allows the connections of the operator if its namespace denies traffic by default.
# Generated from manifests/charts/etcd-operator by `make manifests`; do not edit.
# Sources: sha256:7bade574ee847203e448465b7feb38314351a1c1b5d27f8f59be8bb5c8934d2a
#
#   kubectl apply --server-side -f network-policy.yaml
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorate-operator
  namespace: quorate-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: quorate
    app.kubernetes.io/name: quorate
    app.kubernetes.io/version: 0.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: operator
      app.kubernetes.io/instance: "quorate"
  policyTypes: [Ingress, Egress]
  # Kubelet probes need no rule, because a node can always reach its own Pods.
  ingress:
    - ports:
      - port: metrics
        protocol: TCP
  egress:
    # To the API server, which a selector cannot match.
    - ports:
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
    - ports:
      - port: 2379
        protocol: TCP
    - ports:
      - port: 2382
        protocol: TCP
      - port: 2383
        protocol: TCP
    - ports:
      - port: 53
        protocol: UDP
      - port: 53
        protocol: TCP
      - port: 5353
        protocol: UDP
      - port: 5353
        protocol: TCP
