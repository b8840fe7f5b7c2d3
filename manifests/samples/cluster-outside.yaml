# A cluster for clients outside Kubernetes. A load balancer accepts connections from one network, and the server
# certificates include the names and addresses that those clients connect to. With type NodePort, list the addresses of
# the nodes in `extraSANs` instead. See docs/how-to/connecting-applications.md.
apiVersion: etcd.etcd.io/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-outside
spec:
  etcd:
    autoCompactionRetention: 1h
  size: 3
  clientService:
    type: LoadBalancer
    loadBalancerSourceRanges:
      - 192.0.2.0/24
  security:
    tls:
      enabled: true
      extraSANs:
        - etcd.example.com
        - 192.0.2.7
