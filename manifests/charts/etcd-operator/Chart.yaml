apiVersion: v2
name: etcd-operator
description: The operator of quorate, a self-organizing etcd for Kubernetes
type: application
# Both versions must equal the version in package.json. A test checks this.
version: 0.1.0
appVersion: 0.1.0
kubeVersion: '>=1.22.0-0'
keywords: [etcd, operator, quorate]
annotations:
  licenses: Apache-2.0
