/** The ServiceAccount and the minimal RBAC permissions of a backup Job. */

import type { PolicyRule, Role, RoleBinding, ServiceAccount } from '../../adapters/kube/kubernetes-models.ts';
import type { AppliedMetadata, AppliedObject } from '../applied-object-types.ts';
import { objectNamesOf } from '../object-names.ts';
import { possibleNamesOf } from './client-secrets.ts';
import type { BackupOfCluster } from './resolved-backup-spec.ts';
import { backupMetadata, jobNameOf, type ResolvedBackup } from './resolved-backup-spec.ts';

type RbacObject = AppliedObject<ServiceAccount> | AppliedObject<Role> | AppliedObject<RoleBinding>;

/**
 * Returns the ServiceAccount of the Job. A user-provided account, which might have a cloud identity, gets the same
 * Role.
 */
export function serviceAccountOf(resolved: Pick<ResolvedBackup, 'backup'>): string {
  return resolved.backup.spec.serviceAccountName ?? jobNameOf(resolved);
}

export function backupRbacObjects(resolved: BackupOfCluster): readonly RbacObject[] {
  const { backup, cluster } = resolved;
  const secrets =
    backup.spec.includeSecrets === true ? (cluster?.secrets ?? []).flatMap(possibleNamesOf) : [];
  return jobRbacObjects(backupMetadata(resolved), backup.spec.serviceAccountName, [
    ...backupRules(backup.name, backup.spec.schedule !== undefined),
    ...clusterRules(backup.spec.clusterName, secrets),
  ]);
}

/** Builds the Role and the RoleBinding of a Job, and its ServiceAccount unless the user provides `account`. */
export function jobRbacObjects(
  metadata: AppliedMetadata,
  account: string | undefined,
  rules: readonly PolicyRule[],
): readonly RbacObject[] {
  const group = 'rbac.authorization.k8s.io';
  const ownAccount: RbacObject = {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata,
    automountServiceAccountToken: false,
  };
  return [
    ...(account === undefined ? [ownAccount] : []),
    { apiVersion: `${group}/v1`, kind: 'Role', metadata, rules },
    {
      apiVersion: `${group}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup: group, kind: 'Role', name: metadata.name },
      subjects: [{ kind: 'ServiceAccount', name: account ?? metadata.name }],
    },
  ];
}

/**
 * Returns the RBAC rules of a backup Job. A schedule creates EtcdBackups whose names are not known in advance, so its
 * rules cannot be restricted by name.
 */
export function backupRules(backup: string, isSchedule: boolean): readonly PolicyRule[] {
  const apiGroups = ['etcd.etcd.io'];
  return isSchedule
    ? [
        { apiGroups, resources: ['etcdbackups/status'], verbs: ['patch'] },
        { apiGroups, resources: ['etcdbackups'], verbs: ['create', 'get'] },
      ]
    : [{ apiGroups, resources: ['etcdbackups/status'], resourceNames: [backup], verbs: ['patch'] }];
}

/** Returns the RBAC rules with which a backup Job reads what it stores: the spec, the lineage and the Secrets. */
export function clusterRules(cluster: string, secrets: readonly string[]): readonly PolicyRule[] {
  return [
    { apiGroups: ['etcd.etcd.io'], resources: ['etcdclusters'], resourceNames: [cluster], verbs: ['get'] },
    {
      apiGroups: [''],
      resources: ['configmaps'],
      resourceNames: [objectNamesOf(cluster).formation],
      verbs: ['get'],
    },
    // An empty list of names would allow all Secrets.
    ...(secrets.length === 0
      ? []
      : [{ apiGroups: [''], resources: ['secrets'], resourceNames: secrets, verbs: ['get'] }]),
  ];
}
