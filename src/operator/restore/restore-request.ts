/** Translates an EtcdRestore into a request for the state machine, and determines which backup it uses. Pure. */

import type { BackupEncryption, BackupStore } from '../../api/types/backup-store.ts';
import type { EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import type { Objection } from '../../model/restore/preflight-checks.ts';
import type { Progress, RestoreRequest, StoredState } from '../../model/restore/state-machine-types.ts';
import { describeReusedName } from '../../resources/backup/one-off-backup.ts';
import { type PodSettings, podSettingsOf } from '../../resources/backup/pod-cloud-identity.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { type CachedRestore, isFinished, specDigestOf } from '../../resources/read/parse-restore-resource.ts';
import {
  pickOf,
  type RestoreJobConfig,
  schedulePickOf,
  untilOf,
} from '../../resources/restore/restore-job-config.ts';

/**
 * Builds the request. `objection` is a problem that the operator found outside the object, such as a missing backup.
 */
export function requestOf(restore: CachedRestore, objection: Objection | undefined): RestoreRequest {
  const { name, uid, spec, status, createdAtMs, isDeleted, isOwnedByCluster } = restore;
  const { survivor } = spec;
  return {
    name,
    uid,
    createdAtMs,
    survivor,
    specDigest: specDigestOf(spec),
    kind: survivor === undefined ? (spec.restoreType === 'Replace' ? 'Replace' : 'New') : 'Survivor',
    isDryRun: spec.dryRun === true,
    isCancelled: isDeleted,
    // Recoveries that a format 1 operator created lack the field.
    requiresQuorumLoss: survivor !== undefined || spec.requireQuorumLoss === true || isOwnedByCluster,
    expectedClusterId: spec.clusterID,
    defect: defectOf(restore) ?? (objection?.isFinal ? objection : undefined),
    obstacle: objection,
    result: resultOf(restore),
    format1Data: { revision: status.restoredRevision ?? 0, bytes: status.restoredSize ?? 0 },
  };
}

/** Returns why the restore cannot run. The state machine uses this only if the restore is not in its record. */
function defectOf({ invalid, status, spec }: CachedRestore): Progress | undefined {
  if (invalid !== undefined) {
    return { reason: 'SpecInvalid', message: `${invalid}.` };
  }
  return status.state === undefined
    ? undefined
    : {
        reason: 'ClusterDeleted',
        message: `The EtcdCluster ${spec.clusterName}, or its formation record (ConfigMap ${spec.clusterName}-formation), was deleted while the restore ran.`,
      };
}

function resultOf(restore: CachedRestore): RestoreRequest['result'] {
  if (!isFinished(restore)) {
    return undefined;
  }
  const { phase, conditions: [ready] = [] } = restore.status;
  const completed = restore.spec.dryRun === true ? 'DryRun' : 'Completed';
  return {
    outcome: phase === 'Completed' ? completed : 'Failed',
    reason: ready?.reason ?? '',
    at: new Date(Date.parse(ready?.lastTransitionTime ?? '') || restore.createdAtMs).toISOString(),
  };
}

/**
 * A restore of type New may only fill a cluster that was created for it and has never been offered data.
 * `creator` is the name of the EtcdRestore in the cluster's annotation.
 */
export function nameConflictOf(
  { name, spec, status }: CachedRestore,
  creator: string | undefined,
  stored: StoredState | undefined,
): Objection | undefined {
  if (spec.restoreType === 'Replace') {
    return undefined;
  }
  const { clusterName } = spec;
  const phase = stored?.formation.phase;
  if (creator === undefined || phase === 'Formed') {
    const message = `The EtcdCluster ${clusterName} already exists. Change spec.clusterName, or set spec.restoreType to Replace.`;
    return { reason: 'NameTaken', message, isFinal: true };
  }
  if (creator === name && status.backup === undefined && (spec.restoreSecrets || spec.clusterOverrides)) {
    const message = `restoreSecrets and clusterOverrides must take effect before the EtcdCluster ${clusterName} is created, but it already exists. Delete it, and restore again under a new name.`;
    return { reason: 'NameTaken', message, isFinal: true };
  }
  return creator === name && stored?.source === undefined && phase !== 'Forming'
    ? undefined
    : {
        reason: 'NameTaken',
        message: `The EtcdCluster ${clusterName} was created for an earlier EtcdRestore ${creator}. If that restore has failed, delete the EtcdCluster, and this restore creates it again.`,
      };
}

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
  { backupName, source, pointInTime, history, upload, newest }: EtcdRestoreSpec,
  backup: KnownBackup | undefined,
  repeatCommand = '',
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
    const { predecessor } = status.catalog ?? {};
    const isIgnored = predecessor !== undefined && predecessor === backup.ignoredPredecessor;
    const own = isIgnored ? { ignoresPredecessor: true as const } : {};
    return {
      ...common,
      pick: { ...schedulePickOf(folder, name, status), ...untilOf(pointInTime), ...selected, ...own },
    };
  }
  if (pointInTime !== undefined) {
    const message = `EtcdBackup ${name} is a single backup, so pointInTime cannot select another point in time. Remove pointInTime, or set backupName to a schedule.`;
    return { reason: 'SpecInvalid', message, isFinal: true };
  }

  const ambiguity = describeReusedName(backup, newest, repeatCommand);
  if (ambiguity !== undefined) {
    return { reason: 'BackupAmbiguous', message: ambiguity, isFinal: true };
  }

  const { storagePath = '', phase } = status;
  const at = storagePath.lastIndexOf(`/${folder}`);
  return phase !== 'Completed' || at < 0
    ? { reason: 'BackupMissing', message: `EtcdBackup ${name} has not completed.` }
    : { ...common, pick: { kind: 'named', name: storagePath.slice(at + 1), ...selected } };
}
