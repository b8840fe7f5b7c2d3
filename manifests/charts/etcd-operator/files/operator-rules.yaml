# The operator's RBAC rules in every namespace that it manages. A test compares them with the operator's API calls.

# `patch` adds and removes a cluster's finalizer and annotations, using server-side apply. Backup Jobs need `get` to store the
# cluster's spec.
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters]
  verbs: [get, list, watch, patch]
- apiGroups: [etcd.etcd.io]
  resources: [etcdbackups, etcdrestores]
  verbs: [list, watch]
# `delete` removes EtcdBackups after their `ttl`. The Jobs of a schedule need `create` and `get` to record their runs, and the
# operator can grant only permissions that it holds.
- apiGroups: [etcd.etcd.io]
  resources: [etcdbackups]
  verbs: [create, get, delete]
# A restore can create a cluster. If the restore fails before that cluster has any Pod, the operator deletes the cluster.
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters]
  verbs: [create, delete]
# `patch` keeps a finalizer on an EtcdRestore until the restore is complete or rolled back. `create` starts the recovery that a
# cluster's spec requests, and the runs of a scheduled rehearsal. `delete` removes the old runs.
- apiGroups: [etcd.etcd.io]
  resources: [etcdrestores]
  verbs: [get, create, patch, delete]
# Jobs copy data between clusters and backup stores. A restore Job is deleted after every member has received the data.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get, list, watch, create, patch, delete]
# Each schedule with continuous backup has one Deployment.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters/status, etcdbackups/status, etcdrestores/status]
  verbs: [patch]
# The owner references on a cluster's objects set `blockOwnerDeletion` (see OwnerReferencesPermissionEnforcement).
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters/finalizers]
  verbs: [update]

# Server-side apply needs `create` in addition to `patch` if the object does not exist. With the same admission plugin, changing
# the owners of an object needs `delete`, as in a migration.
- apiGroups: ['']
  resources: [services, serviceaccounts]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# The agents need `update`, and the operator can grant only permissions that it holds.
- apiGroups: ['']
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, update, delete]
# The agents of each cluster get their own Role, restricted by name. It allows them to get the StatefulSet and its Pods, and to
# get and update the formation record.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  verbs: [get, list, watch, create, patch, delete]

# The StatefulSet creates the Pods. The operator deletes outdated Pods, one at a time.
- apiGroups: ['']
  resources: [pods]
  verbs: [get, list, watch, delete]
# The operator does not evict Pods. The defragmentation Job does, and the operator can grant only permissions that it holds.
- apiGroups: ['']
  resources: [pods/eviction]
  verbs: [create]
# The operator creates PVCs before their Pods, and expands them. It deletes the PVC of a member that was removed by a scale-down
# if `retentionPolicy.whenScaled` is `Delete`, PVCs that were never bound, and PVCs of local volumes on lost nodes.
- apiGroups: ['']
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, create, patch, delete]
# The operator records its own Events, and reads Events to find out why a Pod cannot be created or started.
- apiGroups: ['']
  resources: [events]
  verbs: [list, create, update]
# During a migration, the operator and the agents check whether the namespace of the cluster is being deleted.
- apiGroups: ['']
  resources: [namespaces]
  verbs: [get]
