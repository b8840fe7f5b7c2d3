# Additional RBAC rules for an operator that manages all namespaces.

# Detects that the node of a member's local volume is permanently lost. Without these rules, you must delete the PVC manually.
- apiGroups: ['']
  resources: [persistentvolumes]
  verbs: [get]
- apiGroups: ['']
  resources: [nodes]
  verbs: [list]
