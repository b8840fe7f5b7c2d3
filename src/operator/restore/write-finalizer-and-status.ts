/** Writes the finalizer and the status of EtcdRestores, and cleans up after finished ones. */

import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { KubeMetadata } from '../../adapters/kube/kubernetes-models.ts';
import { RESTORE_ANNOTATION, RESTORE_FINALIZER } from '../../api/annotations.ts';
import { ETCD_CLUSTER, ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { type CachedRestore, hasFinalizer, isFinished } from '../../resources/read/parse-restore-resource.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import { deleteOrRetry } from '../objects/ownership.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { stopJob } from './restore-jobs.ts';
import { type DesiredRestoreStatus, isReported, statusOf } from './restore-status.ts';

/** Returns whether a restore still has to run, or to be cleaned up. */
export function isOpen(restore: CachedRestore): boolean {
  return hasFinalizer(restore) || !(isFinished(restore) || restore.isDeleted);
}

/**
 * Adds the finalizer to new restores, so that a cancellation is always recorded. Returns whether any finalizer was
 * missing.
 */
export async function addFinalizers(
  { writer }: RestoreDeps,
  open: readonly CachedRestore[],
  signal: AbortSignal,
): Promise<boolean> {
  const unprotected = open.filter((restore) => !hasFinalizer(restore));
  for (const { name, namespace, uid } of unprotected) {
    const metadata: KubeMetadata = { name, namespace, uid, finalizers: [RESTORE_FINALIZER] };
    valueOrRetry(
      `the finalizer of EtcdRestore ${name}`,
      await writer.apply(ETCD_RESTORE, { metadata }, signal),
    );
  }
  return unprotected.length > 0;
}

/**
 * Writes the status. Once the cache shows a final status, this removes the Job and the finalizer. `observed` must have
 * the current formation record.
 */
export async function reportRestore(
  deps: RestoreDeps,
  restore: CachedRestore,
  desired: DesiredRestoreStatus | undefined,
  observed: ClusterObservation | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (isFinished(restore)) {
    await stopJob(deps, restore, signal);
    await removeEmptyCluster(deps, restore, observed, signal);
    const outcome = await deps.writer.removeFinalizer(ETCD_RESTORE, restore, RESTORE_FINALIZER, signal);
    valueOrRetry(`the finalizer of EtcdRestore ${restore.name}`, outcome);
  } else {
    await writeStatus(deps, restore, desired, signal);
  }
}

export async function writeStatus(
  { writer, clock }: RestoreDeps,
  restore: CachedRestore,
  desired: DesiredRestoreStatus | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid } = restore;
  if (desired !== undefined && !isReported(restore, desired)) {
    const status = statusOf(restore, desired, Date.parse(clock.timestamp()));
    const outcome = await writer.applyStatus(
      ETCD_RESTORE,
      { metadata: { name, namespace, uid }, status },
      signal,
    );
    valueOrRetry(`the status of EtcdRestore ${name}`, outcome);
  }
}

/**
 * Deletes the cluster that a failed restore created. Such a cluster gets its StatefulSet only after data was offered
 * to it, so a cluster without either has no volumes of its own and has never served.
 */
async function removeEmptyCluster(
  deps: RestoreDeps,
  { name: restore, spec, status }: CachedRestore,
  observed: ClusterObservation | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (observed === undefined || spec.restoreType === 'Replace' || status.phase !== 'Failed') {
    return;
  }
  const { cluster, record, statefulSet } = observed;
  const wasNeverOffered =
    record.kind === 'present'
      ? record.restore === undefined &&
        record.restores?.active === undefined &&
        record.record.phase !== 'Formed'
      : record.kind === 'absent';
  if (
    cluster.metadata.annotations?.[RESTORE_ANNOTATION] === restore &&
    statefulSet === undefined &&
    wasNeverOffered
  ) {
    await deleteOrRetry(deps, ETCD_CLUSTER, observed, signal);
  }
}
