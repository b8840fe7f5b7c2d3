apiVersion: v2
name: etcd
description: A self-organizing etcd cluster that scales and heals without an operator
type: application
# Both versions must equal the version in package.json. A test checks this.
version: 0.1.0
appVersion: 0.1.0
# The agent runs as a native sidecar.
kubeVersion: '>=1.29.0-0'
keywords: [etcd, quorate]
annotations:
  licenses: Apache-2.0
