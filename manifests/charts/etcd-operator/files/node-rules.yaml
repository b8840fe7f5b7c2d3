# Additional RBAC rules for an operator that manages all namespaces.

# Detects that the node of a member's local volume is permanently lost. Without these rules, you must delete the PVC manually.
# The status also uses these objects to explain an unschedulable Pod, and to warn about members that share a node or a zone.
- apiGroups: ['']
  resources: [persistentvolumes]
  verbs: [get]
- apiGroups: ['']
  resources: [nodes]
  verbs: [list, watch]
