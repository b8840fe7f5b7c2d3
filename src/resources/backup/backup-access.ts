/** Who the Job of a backup is to the API server, and the little that it may do there. */
import type { AppliedObject } from '../applied-object.ts';
import { backupMetadata, jobNameOf, type ResolvedBackup } from './backup-blueprint.ts';

type Access = AppliedObject & Readonly<Record<string, unknown>>;

/** Somebody's own ServiceAccount gets the right, too: it may be one that a cloud knows. */
export function serviceAccountOf(resolved: Pick<ResolvedBackup, 'backup'>): string {
  return resolved.backup.spec.serviceAccountName ?? jobNameOf(resolved);
}

export function backupAccess(resolved: Pick<ResolvedBackup, 'backup'>): readonly Access[] {
  const { backup } = resolved;
  const metadata = backupMetadata(resolved);
  const group = 'rbac.authorization.k8s.io';
  const account: Access = {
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

/** A schedule makes objects whose names nobody knows before, and removes those that have had their time. */
export function backupRules(backup: string, isSchedule: boolean) {
  const apiGroups = ['etcd.etcd.io'];
  return isSchedule
    ? [
        { apiGroups, resources: ['etcdbackups/status'], verbs: ['patch'] },
        { apiGroups, resources: ['etcdbackups'], verbs: ['create', 'get'] },
      ]
    : [{ apiGroups, resources: ['etcdbackups/status'], resourceNames: [backup], verbs: ['patch'] }];
}
