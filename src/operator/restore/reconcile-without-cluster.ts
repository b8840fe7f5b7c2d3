/**
 * Handles the restores that the state machine does not: rehearsals, restores of keys, and those whose cluster has no
 * usable formation record, because it does not exist yet or is being deleted.
 */

import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import { failureOf } from '../../model/restore/accept-or-reject-request.ts';
import type { Objection } from '../../model/restore/preflight-checks.ts';
import { type CachedRestore, isFinished } from '../../resources/read/parse-restore-resource.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { findBackup } from './gather-state-machine-input.ts';
import { prepareNewCluster } from './prepare-new-cluster.ts';
import { reconcileKeysRestore, recordKeysRestore } from './restore-keys.ts';
import { nameConflictOf, requestOf } from './restore-request.ts';
import type { DesiredRestoreStatus } from './restore-status.ts';
import { reportRestore } from './write-finalizer-and-status.ts';

type Target = {
  readonly observed: ClusterObservation | undefined;
  /** Why the ConfigMap cannot be used, if it exists. */
  readonly unreadable: string | undefined;
};

export async function reconcileWithoutRecord(
  deps: RestoreDeps,
  open: readonly CachedRestore[],
  target: Target,
  signal: AbortSignal,
): Promise<void> {
  const { observed, unreadable } = target;
  // Without a readable record, a cluster is not known to be empty.
  const removable = unreadable === undefined && observed?.record.kind === 'absent' ? observed : undefined;
  for (const restore of open) {
    const desired = isFinished(restore)
      ? undefined
      : await statusWithoutRecord(deps, restore, target, signal);
    await recordKeysRestore(deps, restore, signal);
    await reportRestore(deps, restore, desired, removable, signal);
  }
}

async function statusWithoutRecord(
  deps: RestoreDeps,
  restore: CachedRestore,
  target: Target,
  signal: AbortSignal,
): Promise<DesiredRestoreStatus | undefined> {
  const request = requestOf(restore, undefined);
  if (target.unreadable !== undefined && restore.status.state !== undefined && !restore.isDeleted) {
    // The restore is running, and continues when the record is repaired.
    return undefined;
  }
  const objection =
    request.defect ??
    (restore.isDeleted
      ? { reason: 'Cancelled' as const, message: '' }
      : await prepareCluster(deps, restore, target, signal));
  if ('phase' in objection && objection.phase !== 'Pending' && objection.phase !== 'Downloading') {
    return objection;
  }
  if (restore.isDeleted && restore.spec.keys !== undefined) {
    return {
      phase: 'Failed',
      reason: 'Cancelled',
      message: 'The restore was cancelled. Keys that it has written remain.',
    };
  }
  const failure = request.defect ?? failureOf(objection, request, Date.parse(deps.clock.timestamp()));
  return failure === undefined ? { phase: 'Pending', ...objection } : { ...failure, phase: 'Failed' };
}

/** Creates the cluster of a restore of type New. Returns what the restore waits for. */
async function prepareCluster(
  deps: RestoreDeps,
  restore: CachedRestore,
  { observed, unreadable }: Target,
  signal: AbortSignal,
): Promise<Objection | DesiredRestoreStatus> {
  const { clusterName, restoreType, keys } = restore.spec;
  if (keys !== undefined) {
    return reconcileKeysRestore(deps, restore, keys, signal);
  }
  if (unreadable !== undefined) {
    return {
      reason: 'RecordUnreadable',
      message: `The ConfigMap ${clusterName}-formation cannot be read (${unreadable}).`,
    };
  }
  if (observed?.cluster.metadata.deletionTimestamp !== undefined) {
    return { reason: 'ClusterMissing', message: `The EtcdCluster ${clusterName} is being deleted.` };
  }

  if (observed !== undefined) {
    const { metadata, status } = observed.cluster;
    const message =
      `Waiting for the formation record of ${clusterName} (ConfigMap ${clusterName}-formation). ${status?.message ?? ''}`.trim();
    return (
      nameConflictOf(restore, metadata.annotations?.[RESTORE_ANNOTATION], undefined) ?? {
        reason: 'ClusterForming',
        message,
      }
    );
  }
  if (restoreType === 'Replace') {
    const message = `The EtcdCluster ${clusterName} does not exist. Create it, or restore with restoreType New.`;
    return { reason: 'ClusterMissing', message };
  }

  const backup = await findBackup(deps, restore, signal);
  if (backup === undefined) {
    return { reason: 'SpecInvalid', message: 'A new cluster needs a backup.', isFinal: true };
  }
  return 'reason' in backup ? backup : prepareNewCluster({ deps, restore, backup, signal });
}
