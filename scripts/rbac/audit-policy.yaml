# The audit policy for the RBAC permission checks in this directory. Logs the calls of ServiceAccounts without their
# bodies. The ServiceAccounts of Kubernetes itself are excluded, because they make by far the most calls.
apiVersion: audit.k8s.io/v1
kind: Policy
# ResponseStarted is kept, because a watch can still be open when the log is read.
omitStages: [RequestReceived]
rules:
  - level: None
    userGroups: ['system:serviceaccounts:kube-system']
  - level: Metadata
    userGroups: ['system:serviceaccounts']
  # After a namespace is deleted, its accounts lose their permissions one by one, so denials are expected.
  - level: Metadata
    verbs: [delete]
    resources:
      - resources: [namespaces]
  - level: None
