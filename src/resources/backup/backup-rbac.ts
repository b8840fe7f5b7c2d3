/** The ServiceAccount and the minimal RBAC permissions of a backup Job. */

import type { AppliedObject } from '../applied-object-types.ts';
import { possibleNamesOf } from './client-secrets.ts';
import { backupMetadata, jobNameOf, type ResolvedBackup } from './resolved-backup-spec.ts';

type RbacObject = AppliedObject & Readonly<Record<string, unknown>>;

/**
 * Returns the ServiceAccount of the Job. A user-provided account, which might have a cloud identity, gets the same
 * Role.
 */
export function serviceAccountOf(resolved: Pick<ResolvedBackup, 'backup'>): string {
  return resolved.backup.spec.serviceAccountName ?? jobNameOf(resolved);
}

export function backupRbacObjects(
  resolved: Pick<ResolvedBackup, 'backup'> & Partial<Pick<ResolvedBackup, 'cluster'>>,
): readonly RbacObject[] {
  const { backup, cluster } = resolved;
  const secrets =
    backup.spec.includeSecrets === true ? (cluster?.secrets ?? []).flatMap(possibleNamesOf) : [];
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
      rules: [
        ...backupRules(backup.name, backup.spec.schedule !== undefined),
        ...clusterRules(backup.spec.clusterName, secrets),
      ],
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

/** Returns the RBAC rules with which a backup Job reads the spec and the Secrets that it stores. */
export function clusterRules(cluster: string, secrets: readonly string[]) {
  return [
    { apiGroups: ['etcd.etcd.io'], resources: ['etcdclusters'], resourceNames: [cluster], verbs: ['get'] },
    // An empty list of names would allow all Secrets.
    ...(secrets.length === 0
      ? []
      : [{ apiGroups: [''], resources: ['secrets'], resourceNames: secrets, verbs: ['get'] }]),
  ];
}
