# RBAC rules for managing certificates, granted per namespace. The operator never lists or watches Secrets.
- apiGroups: ['']
  resources: [secrets]
  verbs: [get, create, update]
# Requests certificates from cert-manager if `spec.security.tls.issuerRef` is set.
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch]
