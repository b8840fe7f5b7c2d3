import type { PodVolume } from '../../adapters/kube/kubernetes-models.ts';
import type { EtcdBackupSpec } from '../../api/types/etcd-backup.ts';
import type { JobPodTemplate } from '../../api/types/job-pod-template.ts';
import type { ResourceRequirements, TemplateMetadata } from '../../api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { SourceMember } from '../../model/migration/migration-record.ts';
import type { Lineage } from '../../model/restore-progress-record.ts';
import type { AppliedMetadata } from '../applied-object-types.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../labels.ts';
import type { ResourceSettings } from '../operator-wide-settings.ts';
import type { TlsMode } from '../tls-mode.ts';
import type { ClientSecret } from './client-secrets.ts';

/** All inputs for building the objects of one EtcdBackup. */
export type ResolvedBackup = {
  readonly backup: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly generation: number;
    readonly spec: EtcdBackupSpec;
    readonly precedes?: string;
  };
  readonly cluster: Lineage & {
    readonly name: string;
    readonly uid: string;
    /** The generation in the cluster's formation record. */
    readonly generation: number;
    readonly clusterId?: string | undefined;
    readonly createdAtMs?: number;
    readonly isHibernated?: boolean;
    readonly version: EtcdVersion;
    readonly tls: TlsMode;
    /** The source of a live migration, and the volume with its credentials. */
    readonly source?: { readonly members: readonly SourceMember[]; readonly volume: PodVolume | undefined };
    readonly secrets?: readonly ClientSecret[];
    /** The etcd image. */
    readonly image: string;
    /** The size of the member volumes, such as `10Gi`. The cluster's data fits on a work volume of the same size. */
    readonly volumeSize: string;
    readonly quotaBytes?: number;
    readonly storageClassName: string | undefined;
    /** The Pod settings of the members. Backup Pods inherit their placement and image pull Secrets. */
    readonly podTemplate: PodTemplateSpec | undefined;
    readonly commonMetadata?: TemplateMetadata | undefined;
    readonly jobPodTemplate?: JobPodTemplate | undefined;
    /** The resources that the user set for the etcd containers. */
    readonly resources?: ResourceRequirements | undefined;
  };
  /** The PVC of the store, if only one node at a time can mount it. */
  readonly singleNodeClaim?: string | undefined;
  readonly settings: ResourceSettings;
};

/** A schedule has its RBAC objects before its cluster exists. */
export type BackupOfCluster = Pick<ResolvedBackup, 'backup'> & Partial<Pick<ResolvedBackup, 'cluster'>>;

/** Returns the name of the Job, its Role and RoleBinding, and its ServiceAccount unless the user provides one. */
export function jobNameOf({ backup }: { readonly backup: { readonly name: string } }): string {
  return `${backup.name}-backup`;
}

/**
 * Returns the metadata of a backup's objects. They are garbage collected after the EtcdBackup, without blocking its
 * deletion.
 */
export function backupMetadata(resolved: BackupOfCluster): AppliedMetadata {
  const { backup, cluster } = resolved;
  return {
    ...cluster?.commonMetadata,
    name: jobNameOf(resolved),
    namespace: backup.namespace,
    labels: backupLabels(resolved),
    ownerReferences: [
      {
        apiVersion: 'etcd.etcd.io/v1alpha1',
        kind: 'EtcdBackup',
        name: backup.name,
        uid: backup.uid,
        controller: true,
        blockOwnerDeletion: false,
      },
    ],
  };
}

export function backupLabels({ backup, cluster }: BackupOfCluster): Readonly<Record<string, string>> {
  const { clusterName } = backup.spec;
  return {
    ...cluster?.commonMetadata?.labels,
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/instance': clusterName,
    'app.kubernetes.io/component': 'backup',
    'app.kubernetes.io/managed-by': MANAGED_BY,
    [CLUSTER_LABEL]: clusterName,
  };
}

/** Returns whether backups are paused. A hibernated cluster has no member to back up, and its data does not change. */
export function isPaused({ backup, cluster }: Pick<ResolvedBackup, 'backup' | 'cluster'>): boolean {
  return backup.spec.suspend === true || cluster.isHibernated === true;
}
