/** Builds the status that reports the progress and result of a backup in its EtcdBackup. */

import type { BackupReason } from '../../api/backup-reasons.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { isPermanent, problemOf } from '../job-runtime/job-errors.ts';

type RunStart = { readonly startTime: string; readonly observedGeneration: number };

export function runningStatus(start: RunStart, memberID: string, progressBytes: number): EtcdBackupStatus {
  const message = `Uploading a snapshot of member ${memberID} to the backup store.`;
  return {
    ...start,
    phase: 'Running',
    memberID,
    progressBytes,
    conditions: [readyCondition('False', 'Running', message, start)],
  };
}

/**
 * Returns the status after an error. Kubernetes retries the Job unless the error is permanent, and the operator reports
 * when the retries are exhausted.
 */
export function failedStatus(start: RunStart, error: unknown): EtcdBackupStatus {
  const { reason, message } = problemOf(error);
  return {
    ...start,
    phase: isPermanent(error) ? 'Failed' : 'Running',
    conditions: [readyCondition('False', reason, message, start)],
  };
}

export function completedStatus(
  start: RunStart,
  { etcd, snapshot, stored }: BackupManifest,
  location: string,
  nowMs: number,
): EtcdBackupStatus {
  const storagePath = `${location}${stored.name}`;
  const message = `The backup was stored as ${storagePath} and verified by reading it back.`;
  return {
    ...start,
    phase: 'Completed',
    memberID: etcd.memberId,
    etcdVersion: etcd.version,
    etcdRevision: etcd.revision,
    snapshotSize: snapshot.bytes,
    backupSize: stored.bytes,
    progressBytes: snapshot.bytes,
    sha256: stored.sha256,
    storagePath,
    completionTime: timestampOf(nowMs),
    conditions: [readyCondition('True', 'Completed', message, start, timestampOf(nowMs))],
  };
}

/** Returns the status of a re-created EtcdBackup, which keeps its earlier result. `current` is that of the new backup. */
export function repeatedStatus(
  start: RunStart,
  earlier: BackupManifest,
  location: string,
  current: EtcdBackupStatus,
): EtcdBackupStatus {
  const message = `An EtcdBackup of this name already stored revision ${earlier.etcd.revision} at ${earlier.takenAt}, so this object and its restores refer to that backup. The current data was stored separately as ${current.storagePath}. To refer to new data, create an EtcdBackup with a new name.`;
  return {
    ...completedStatus(start, earlier, location, Date.parse(earlier.takenAt)),
    conditions: [readyCondition('True', 'AlreadyRan', message, start, current.completionTime)],
  };
}

/** Returns the Ready condition. Until the backup completes, the transition time is the start time. */
function readyCondition(
  status: 'True' | 'False',
  reason: BackupReason,
  message: string,
  { observedGeneration, startTime }: RunStart,
  lastTransitionTime = startTime,
): Condition {
  return {
    type: 'Ready',
    status,
    reason,
    message,
    observedGeneration,
    lastTransitionTime,
  };
}
