name: Bug report
description: Report something that does not work as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report vulnerabilities privately, as SECURITY.md describes. Remove credentials from everything that you paste.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: Include the EtcdCluster, EtcdBackup or EtcdRestore manifests.
    validations:
      required: true
  - type: textarea
    id: diagnosis
    attributes:
      label: Output of kubectl etcd why NAME
      render: text
  - type: input
    id: versions
    attributes:
      label: Versions of quorate, etcd and Kubernetes
    validations:
      required: true
