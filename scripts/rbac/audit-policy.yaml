# The audit policy for the RBAC permission checks in this directory. Logs the calls of ServiceAccounts without their
# bodies. The ServiceAccounts of Kubernetes itself are excluded, because they make by far the most calls.
apiVersion: audit.k8s.io/v1
kind: Policy
# ResponseStarted is kept, because a watch can still be open when the log is read.
omitStages: [RequestReceived]
rules:
  # Denials are expected after an account's namespace, Role or RoleBinding is deleted, also by the garbage collector.
  # They count again after the operator, which may run as a user, has applied the object.
  - level: Metadata
    verbs: [delete, patch]
    resources:
      - resources: [namespaces]
      - group: rbac.authorization.k8s.io
        resources: [roles, rolebindings]
  - level: None
    userGroups: ['system:serviceaccounts:kube-system']
  - level: Metadata
    userGroups: ['system:serviceaccounts']
  - level: None
