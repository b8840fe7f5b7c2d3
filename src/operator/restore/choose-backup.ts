/** Determines which backup a restore uses and where it is stored. Pure. */

import type { BackupEncryption, BackupStore } from '../../api/types/backup-store.ts';
import type { EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import type { Objection } from '../../model/restore/preflight-checks.ts';
import type { PodSettings } from '../../resources/backup/pod-cloud-identity.ts';
import { podSettingsOf } from '../../resources/backup/pod-cloud-identity.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import type { RestoreJobConfig } from '../../resources/restore/restore-job-config.ts';
import { pickOf, schedulePickOf, untilOf } from '../../resources/restore/restore-job-config.ts';

export type ChosenBackup = {
  /** Undefined for an uploaded file. */
  readonly store: BackupStore | undefined;
  readonly encryption: BackupEncryption | undefined;
  readonly pick: Exclude<RestoreJobConfig['pick'], { readonly kind: 'survivor' }>;
  /** What the restore inherits from its EtcdBackup, so that it has the same cloud identity. */
  readonly inherited?: PodSettings;
};

/** The fields of an EtcdBackup that a restore needs. */
export type KnownBackup = Pick<CachedBackup, 'name' | 'namespace' | 'spec' | 'status'> &
  Partial<Pick<CachedBackup, 'ignoredPredecessor'>>;

/** Returns the backup that `spec` selects, or why it cannot be used. `backup` is the object named by `backupName`. */
export function chooseBackup(
  { backupName, source, pointInTime, history, upload }: EtcdRestoreSpec,
  backup: KnownBackup | undefined,
): ChosenBackup | Objection {
  if (upload !== undefined) {
    return { store: undefined, encryption: undefined, pick: { kind: 'upload', ...upload } };
  }
  const selected = history === undefined ? {} : { history };
  if (source !== undefined) {
    const { path, encryption, ...store } = source;
    return { store, encryption, pick: pickOf(path, { pointInTime, history }) };
  }
  if (backup === undefined) {
    const message = `EtcdBackup ${backupName} does not exist in this namespace. To restore a stored backup without its EtcdBackup, use spec.source.`;
    return { reason: 'BackupMissing', message };
  }
  const { spec, status, name, namespace } = backup;
  const { encryption } = spec;
  const folder = `${namespace}/${spec.clusterName}/`;
  const common = { store: spec, encryption, inherited: podSettingsOf(backup) };
  if (spec.schedule !== undefined) {
    const { predecessor, clusterUID } = status.catalog ?? {};
    const own =
      clusterUID !== undefined && predecessor !== undefined && predecessor === backup.ignoredPredecessor
        ? { clusterUid: clusterUID }
        : {};
    return {
      ...common,
      pick: { ...schedulePickOf(folder, name, status), ...untilOf(pointInTime), ...selected, ...own },
    };
  }
  if (pointInTime !== undefined) {
    const message = `EtcdBackup ${name} is a single backup, so pointInTime cannot select another point in time. Remove pointInTime, or set backupName to a schedule.`;
    return { reason: 'SpecInvalid', message, isFinal: true };
  }
  const { storagePath = '', phase } = status;
  const at = storagePath.lastIndexOf(`/${folder}`);
  return phase !== 'Completed' || at < 0
    ? { reason: 'BackupMissing', message: `EtcdBackup ${name} has not completed.` }
    : { ...common, pick: { kind: 'named', name: storagePath.slice(at + 1), ...selected } };
}
