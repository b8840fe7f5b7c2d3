# RBAC rules for managing certificates, granted per namespace. The operator never lists, watches or deletes Secrets.
# With OwnerReferencesPermissionEnforcement, changing the owners of an object needs `delete`.
- apiGroups: ['']
  resources: [secrets]
  verbs: [get, create, update, delete]
# Requests certificates from cert-manager if `spec.security.tls.issuerRef` is set.
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch, delete]
