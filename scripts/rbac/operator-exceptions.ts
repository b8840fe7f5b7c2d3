import type { PermissionExceptions } from './compare-permissions.ts';

/** The permissions that the operator needs although it makes no call that uses them. */
export const OPERATOR_EXCEPTIONS: PermissionExceptions = {
  'update etcdclusters/finalizers.etcd.etcd.io':
    'the OwnerReferencesPermissionEnforcement admission plugin requires it to set blockOwnerDeletion on an owner reference to the cluster',
  'get pods':
    'the agents’ Role has this permission, and the operator can only grant permissions that it holds (RBAC, "Privilege escalation prevention")',
  'create pods/eviction':
    'the operator grants it to the agents’ account if a cluster has a defragmentation schedule, because that Job replaces Pods',
};
