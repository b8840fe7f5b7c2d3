/** Gives every Pod that uses the store of an EtcdBackup the same cloud identity. */
import type { BackupStore } from '../../api/types/backup-store.ts';
import type { EtcdBackupSpec } from '../../api/types/etcd-backup.ts';
import type { JobPodTemplate } from '../../api/types/job-pod-template.ts';
import { usesPodIdentity } from './credential-mount-paths.ts';
import { jobNameOf } from './resolved-backup-spec.ts';

/** The fields of an EtcdBackup or an EtcdRestore that determine the identity of its Pods. */
export type PodSettings = Pick<EtcdBackupSpec, 'serviceAccountName' | 'podTemplate'>;

/** Returns the settings for a run, a safety backup or a restore that uses the store of this EtcdBackup. */
export function podSettingsOf(backup: {
  readonly name: string;
  readonly spec: EtcdBackupSpec;
  readonly isCarriedOut?: boolean;
}): PodSettings {
  // Admission does not check the author of the record of a run, so only its schedule can provide these settings.
  if (backup.isCarriedOut) {
    return {};
  }

  const { podTemplate, ...spec } = backup.spec;
  // A cloud provider binds permissions to the name of a ServiceAccount, which can be the one that the operator created.
  const { serviceAccountName = usesPodIdentity(spec) ? jobNameOf({ backup }) : undefined } = spec;
  return {
    ...(serviceAccountName === undefined ? {} : { serviceAccountName }),
    ...(podTemplate === undefined ? {} : { podTemplate }),
  };
}

/**
 * Returns the template for Azure Workload Identity, if needed. Azure injects the identity only into Pods with this
 * label.
 */
export function identityTemplateOf(store: BackupStore | undefined): JobPodTemplate | undefined {
  return store?.azure !== undefined && usesPodIdentity(store)
    ? { metadata: { labels: { 'azure.workload.identity/use': 'true' } } }
    : undefined;
}

/** Returns the fields that specify where backups are stored. */
export function storeOf({ storageType, s3, gcs, azure, local }: BackupStore): BackupStore {
  return {
    storageType,
    ...(s3 && { s3 }),
    ...(gcs && { gcs }),
    ...(azure && { azure }),
    ...(local && { local }),
  };
}
