# Generated from src/resources/network-flows.ts by `make manifests`; do not edit.
metrics:
  - ports:
      - port: metrics
        protocol: TCP
webhook:
  - ports:
      - port: webhook
        protocol: TCP
egress:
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
