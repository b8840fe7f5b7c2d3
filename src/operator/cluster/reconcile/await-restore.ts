import { RESTORE_ANNOTATION } from '../../../api/annotations.ts';
import { ETCD_RESTORE } from '../../../api/custom-resource-kinds.ts';
import { isFrozenForRestore, restoreInEffect } from '../../../resources/read/active-restore.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE, failed, waitFor } from './run-reconcile-steps.ts';

/** A change to the formation record triggers a reconcile. Polling is for a restore that is deleted before it starts. */
const RESTORE_POLL_MS = 10_000;

/**
 * Creates no Pods for a cluster that a restore created until the data is available, because the cluster would form
 * empty.
 */
export const awaitRestore: ReconcileStep = async ({ observed, reader }, signal) => {
  const { cluster, record, namespace } = observed;
  const name = cluster.metadata.annotations?.[RESTORE_ANNOTATION];
  const present = record.kind === 'present' ? record : undefined;
  const hasData = present?.record.phase === 'Formed' || present?.restore !== undefined;
  // A record that was created in this reconcile from a known cluster ID is not in the cache yet.
  if (name === undefined || hasData || cluster.status?.clusterID !== undefined) {
    return CONTINUE;
  }
  const found = await reader.read(ETCD_RESTORE, { namespace, name }, signal);
  if (found.kind === 'done') {
    const message = `Waiting for EtcdRestore ${name} to provide the initial data.`;
    return waitFor('RestoreUnderWay', message, RESTORE_POLL_MS);
  }
  if (found.kind !== 'not-found') {
    return failed(`EtcdRestore ${name}`, found);
  }
  // If old volumes exist, the user can still adopt their data.
  return present?.record.phase === 'Blocked'
    ? CONTINUE
    : blockedBy({
        reason: 'RestoreFailed',
        message: `This cluster is waiting for data from EtcdRestore ${name}, which does not exist. Create that restore, or delete this cluster. To start empty instead, remove the annotation ${RESTORE_ANNOTATION}.`,
      });
};

/**
 * Defers scaling, hibernation and rollouts while a restore has stopped the members. They could delete a Pod or a volume
 * that holds the data for the rollback.
 */
export const freezeForRestore: ReconcileStep = async ({ observed }) => {
  if (!isFrozenForRestore(observed)) {
    return CONTINUE;
  }
  const message = `EtcdRestore ${restoreInEffect(observed)?.name} is running. Changes to the spec are applied after it finishes.`;
  return waitFor('RestoreUnderWay', message, RESTORE_POLL_MS);
};
