/** How a backup goes, in the status of its EtcdBackup. */

import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import type { BackupManifest } from '../../catalog/manifest.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { isPermanent, problemOf } from '../job/job-errors.ts';

type Begun = { readonly startTime: string; readonly observedGeneration: number };

export function runningStatus(begun: Begun, memberID: string, progressBytes: number): EtcdBackupStatus {
  const message = `A snapshot of member ${memberID} is on its way to the store.`;
  return {
    ...begun,
    phase: 'Running',
    memberID,
    progressBytes,
    conditions: [ready('False', 'Running', message, begun)],
  };
}

/** Kubernetes retries an error that is not permanent, and the operator reports when the retries are used up. */
export function failedStatus(begun: Begun, error: unknown): EtcdBackupStatus {
  const { reason, message } = problemOf(error);
  return {
    ...begun,
    phase: isPermanent(error) ? 'Failed' : 'Running',
    conditions: [ready('False', reason, message, begun)],
  };
}

export function completedStatus(
  begun: Begun,
  { etcd, snapshot, stored }: BackupManifest,
  place: string,
  nowMs: number,
): EtcdBackupStatus {
  const storagePath = `${place}${stored.name}`;
  const message = `The backup was stored as ${storagePath}, and came back from there as it was sent.`;
  return {
    ...begun,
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
    conditions: [ready('True', 'Completed', message, begun, timestampOf(nowMs))],
  };
}

/** Until it is complete, it is not ready since it has begun. */
function ready(
  status: 'True' | 'False',
  reason: string,
  message: string,
  { observedGeneration, startTime }: Begun,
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
