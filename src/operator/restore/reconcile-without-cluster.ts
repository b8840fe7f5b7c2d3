/** Handles restores whose cluster has no usable formation record: it does not exist yet, or is being deleted. */

import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import { failureOf } from '../../model/restore/accept-or-reject-request.ts';
import type { Objection } from '../../model/restore/preflight-checks.ts';
import { type CachedRestore, isFinished } from '../../resources/read/parse-restore-resource.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { findBackup } from './gather-state-machine-input.ts';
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
  const failure = request.defect ?? failureOf(objection, request, Date.parse(deps.clock.timestamp()));
  return { ...(failure ?? objection), phase: failure === undefined ? 'Pending' : 'Failed' };
}

/** Creates the cluster of a restore of type New. Returns what the restore waits for. */
async function prepareCluster(
  deps: RestoreDeps,
  restore: CachedRestore,
  { observed, unreadable }: Target,
  signal: AbortSignal,
): Promise<Objection> {
  const { clusterName, restoreType } = restore.spec;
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
  return backup !== undefined && 'reason' in backup ? backup : createCluster(deps, restore, signal);
}

/** The status codes with which the API server rejects an object that it can never accept. */
const INVALID_STATUSES = [400, 422];

async function createCluster(
  { records }: RestoreDeps,
  { namespace, name, spec }: CachedRestore,
  signal: AbortSignal,
): Promise<Objection> {
  const metadata = { name: spec.clusterName, namespace, annotations: { [RESTORE_ANNOTATION]: name } };
  const outcome = await records.create(ETCD_CLUSTER, { metadata, spec: spec.clusterTemplate ?? {} }, signal);
  if (outcome.kind === 'done' || outcome.kind === 'conflict') {
    return { reason: 'ClusterForming', message: `Creating the EtcdCluster ${spec.clusterName}.` };
  }
  const message = `Failed to create the EtcdCluster ${spec.clusterName}: ${failureText(outcome)}.`;
  return outcome.kind === 'refused' && INVALID_STATUSES.includes(outcome.status)
    ? { reason: 'SpecInvalid', message: `${message} Correct spec.clusterTemplate.`, isFinal: true }
    : { reason: 'ClusterMissing', message: `${message} Retrying.` };
}
