# What the operator may do wherever it serves clusters, and nothing else. A test compares this with what it does.

# It takes a cluster on and lets it go: finalizer and annotations, by server-side apply.
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters]
  verbs: [list, watch, patch]
- apiGroups: [etcd.etcd.io]
  resources: [etcdbackups, etcdrestores]
  verbs: [list, watch]
# Objects of backups go after their `ttl`. `create` and `get` are for schedules, whose Jobs make such objects: what they may do,
# the operator must be allowed to, or it could not grant it.
- apiGroups: [etcd.etcd.io]
  resources: [etcdbackups]
  verbs: [create, get, delete]
# A restore may create a cluster, and deletes that cluster again if it fails before the cluster gets any Pod.
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters]
  verbs: [create, delete]
# It holds the object of a restore until the cluster has one data or the other, and makes one where a spec declares a recovery.
- apiGroups: [etcd.etcd.io]
  resources: [etcdrestores]
  verbs: [get, create, patch]
# Jobs move data between clusters and stores. That of a restore goes once every member has the data.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get, list, watch, create, patch, delete]
# One for each schedule that stores the changes between its backups, too.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters/status, etcdbackups/status, etcdrestores/status]
  verbs: [patch]
# Objects of a cluster name it as the owner whose deletion waits for them (OwnerReferencesPermissionEnforcement).
- apiGroups: [etcd.etcd.io]
  resources: [etcdclusters/finalizers]
  verbs: [update]

# Applying an object that is absent takes `create` beside `patch`.
- apiGroups: ['']
  resources: [services, serviceaccounts]
  verbs: [get, list, watch, create, patch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
# `update` is for the agents: what they may do, the operator must be allowed to, or it could not grant it.
- apiGroups: ['']
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, update, delete]
# Each cluster's agents get a Role of their own, by names: get the StatefulSet and its Pods, get and update the record.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  verbs: [get, list, watch, create, patch]

# Pods are made by the StatefulSet; the operator replaces outdated ones, one at a time.
- apiGroups: ['']
  resources: [pods]
  verbs: [get, list, watch, delete]
# It evicts none itself: the Job that defragments a cluster does, and what that may do, the operator must be allowed to.
- apiGroups: ['']
  resources: [pods/eviction]
  verbs: [create]
# Volumes are claimed before their Pods are wanted, and grow. Deleted are only those of members that were scaled away and
# have left, where a cluster's `retentionPolicy.whenScaled` is `Delete`.
- apiGroups: ['']
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, create, patch, delete]
# It writes its own, and reads why a Pod cannot be made or started.
- apiGroups: ['']
  resources: [events]
  verbs: [list, create, update]
