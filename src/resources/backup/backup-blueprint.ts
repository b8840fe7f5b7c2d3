import type { EtcdBackupSpec } from '../../api/types/etcd-backup.ts';
import type { JobPodTemplate } from '../../api/types/job-pod-template.ts';
import type { ResourceRequirements } from '../../api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { AppliedMetadata } from '../applied-object.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../labels.ts';
import type { ResourceSettings } from '../resource-settings.ts';
import type { TlsMode } from '../tls-mode.ts';

/** Everything that the objects of one EtcdBackup are built from. */
export type ResolvedBackup = {
  readonly backup: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly generation: number;
    readonly spec: EtcdBackupSpec;
  };
  readonly cluster: {
    readonly name: string;
    readonly uid: string;
    /** Of its formation record. */
    readonly generation: number;
    readonly clusterId?: string | undefined;
    /** The history that its data was restored from. */
    readonly parent?: string | undefined;
    readonly createdAtMs?: number;
    readonly isHibernated?: boolean;
    readonly version: EtcdVersion;
    readonly tls: TlsMode;
    /** etcd's. */
    readonly image: string;
    /** Of its members' volumes, such as `10Gi`: whatever fits there fits on one of that size. */
    readonly volumeSize: string;
    readonly storageClassName: string | undefined;
    /** Where its Pods may run, and who pulls their images: a backup's Pod is treated alike. */
    readonly podTemplate: PodTemplateSpec | undefined;
    readonly jobPodTemplate?: JobPodTemplate | undefined;
    /** What its owner says of etcd's containers. */
    readonly resources?: ResourceRequirements | undefined;
  };
  readonly settings: ResourceSettings;
};

/** Name of the Job, of its ServiceAccount unless one is given, and of what that may do. */
export function jobNameOf({ backup }: { readonly backup: { readonly name: string } }): string {
  return `${backup.name}-backup`;
}

/** All objects of a backup are removed after its EtcdBackup. Nobody has to wait for that. */
export function backupMetadata(resolved: Pick<ResolvedBackup, 'backup'>): AppliedMetadata {
  const { backup } = resolved;
  return {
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

export function backupLabels({ backup }: Pick<ResolvedBackup, 'backup'>): Readonly<Record<string, string>> {
  const { clusterName } = backup.spec;
  return {
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/instance': clusterName,
    'app.kubernetes.io/component': 'backup',
    'app.kubernetes.io/managed-by': MANAGED_BY,
    [CLUSTER_LABEL]: clusterName,
  };
}

/** A hibernated cluster has no member to back up, and its data does not change. */
export function isPaused({ backup, cluster }: Pick<ResolvedBackup, 'backup' | 'cluster'>): boolean {
  return backup.spec.suspend === true || cluster.isHibernated === true;
}
