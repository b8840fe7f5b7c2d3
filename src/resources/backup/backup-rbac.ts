/** The ServiceAccount and the minimal RBAC permissions of a backup Job. */
import type { AppliedObject } from '../applied-object-types.ts';
import { backupMetadata, jobNameOf, type ResolvedBackup } from './resolved-backup-spec.ts';

type RbacObject = AppliedObject & Readonly<Record<string, unknown>>;

/**
 * Returns the ServiceAccount of the Job. A user-provided account, which might have a cloud identity, gets the same
 * Role.
 */
export function serviceAccountOf(resolved: Pick<ResolvedBackup, 'backup'>): string {
  return resolved.backup.spec.serviceAccountName ?? jobNameOf(resolved);
}

export function backupRbacObjects(resolved: Pick<ResolvedBackup, 'backup'>): readonly RbacObject[] {
  const { backup } = resolved;
  const metadata = backupMetadata(resolved);
  const group = 'rbac.authorization.k8s.io';
  const account: RbacObject = {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata,
    automountServiceAccountToken: false,
  };
  return [
    ...(backup.spec.serviceAccountName === undefined ? [account] : []),
    {
      apiVersion: `${group}/v1`,
      kind: 'Role',
      metadata,
      rules: backupRules(backup.name, backup.spec.schedule !== undefined),
    },
    {
      apiVersion: `${group}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup: group, kind: 'Role', name: metadata.name },
      subjects: [{ kind: 'ServiceAccount', name: serviceAccountOf(resolved) }],
    },
  ];
}

/**
 * Returns the RBAC rules of a backup Job. A schedule creates EtcdBackups whose names are not known in advance, so its
 * rules cannot be restricted by name.
 */
export function backupRules(backup: string, isSchedule: boolean) {
  const apiGroups = ['etcd.etcd.io'];
  return isSchedule
    ? [
        { apiGroups, resources: ['etcdbackups/status'], verbs: ['patch'] },
        { apiGroups, resources: ['etcdbackups'], verbs: ['create', 'get'] },
      ]
    : [{ apiGroups, resources: ['etcdbackups/status'], resourceNames: [backup], verbs: ['patch'] }];
}
