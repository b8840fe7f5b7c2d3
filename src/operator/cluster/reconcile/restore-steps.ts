/** The steps that start a recovery, and that make other changes wait for a restore. */

import type { KubeMetadata } from '../../../adapters/kube/kubernetes-models.ts';
import { RESTORE_ANNOTATION, RESTORE_FINALIZER } from '../../../api/annotations.ts';
import type { CustomObject } from '../../../api/custom-resource-kinds.ts';
import { ETCD_RESTORE } from '../../../api/custom-resource-kinds.ts';
import type { RecoverySpec } from '../../../api/types/etcd-cluster.ts';
import type { EtcdRestore, EtcdRestoreSpec } from '../../../api/types/etcd-restore.ts';
import { adoptionOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { survivorsOf } from '../../../cluster/members/detect-quorum-loss.ts';
import { chooseSurvivor } from '../../../model/surviving-member.ts';
import { ownerReferenceOf } from '../../../resources/object-metadata.ts';
import {
  hasFinished,
  isFrozenForRestore,
  recoveryNameOf,
  restoreInEffect,
} from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { blockedBy, CONTINUE, failed, type ReconcileStep, waitFor } from './run-reconcile-steps.ts';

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

/** Defers the work on volumes and on the formation record while a restore has stopped the members. */
export const freezeForRestore: ReconcileStep = async ({ observed }) => {
  if (!isFrozenForRestore(observed)) {
    return CONTINUE;
  }
  const message = `EtcdRestore ${restoreInEffect(observed)?.name} is running. Changes to the spec are applied after it finishes.`;
  return waitFor('RestoreUnderWay', message, RESTORE_POLL_MS);
};

/**
 * Starts the recovery that `spec.recovery` requests, with which the user accepts the loss of writes that only the lost
 * members had. An EtcdRestore performs the recovery.
 */
export const beginRecovery: ReconcileStep = async ({ observed, records }, signal) => {
  const { namespace, name, uid, record, schedules = [] } = observed;
  const formed = record.kind === 'present' && record.record.phase === 'Formed' ? record.record : undefined;
  const recovery = recoveryToRun(observed, formed?.generation);
  if (recovery === undefined || formed === undefined || recovery.generation !== formed.generation + 1) {
    return CONTINUE;
  }

  const restore = recoveryNameOf(name, recovery.generation, recovery.attempt);
  if (hasFinished(observed, restore)) {
    return CONTINUE;
  }

  const spec = restoreSpecOf(
    { clusterName: name, clusterID: formed.clusterId },
    recovery,
    schedules[0]?.name,
  );
  if (spec === undefined) {
    const message = `Cannot recover from a backup: ${name} has no backup schedule, and spec.recovery.backupName is not set. Set it to the name of an EtcdBackup, or set spec.recovery.from to Survivor.`;
    return blockedBy({ reason: 'SpecInvalid', message });
  }

  const { apiVersion, kind } = ETCD_RESTORE;
  const metadata: KubeMetadata = {
    ...observed.cluster.spec.commonMetadata,
    name: restore,
    namespace,
    // The finalizer is set at creation, so that every deletion is recorded as a cancellation.
    finalizers: [RESTORE_FINALIZER],
    // The restore is deleted with the cluster, because a later cluster of this name starts counting generations
    // again.
    ownerReferences: [ownerReferenceOf(name, uid)],
  };
  const object: CustomObject<EtcdRestore> = { apiVersion, kind, metadata, spec };

  const created = await records.create(ETCD_RESTORE, object, signal);
  return created.kind === 'done' || created.kind === 'conflict'
    ? CONTINUE
    : failed(`EtcdRestore ${metadata.name}`, created);
};

/** Returns the recovery that the user requested, or the one that completes an adoption. */
function recoveryToRun(observed: ObservedCluster, generation = 0): RecoverySpec | undefined {
  const { recovery } = observed.cluster.spec;
  const adoption = adoptionOfCluster(observed);
  const survivor = adoption?.rebuildFrom;
  if (survivor === undefined) {
    return recovery;
  }
  if (recovery?.generation === generation + 1) {
    return { survivor, ...recovery };
  }
  const isReady =
    adoption?.generation === generation && chooseSurvivor(survivor, survivorsOf(observed)) !== undefined;
  return isReady ? { generation: generation + 1, from: 'Survivor', survivor } : undefined;
}

function restoreSpecOf(
  target: Pick<EtcdRestoreSpec, 'clusterName' | 'clusterID'>,
  { from, survivor = 'Newest', backupName, pointInTime, history }: RecoverySpec,
  /** The name of a scheduled EtcdBackup of this cluster. */
  schedule: string | undefined,
): EtcdRestoreSpec | undefined {
  const common = { ...target, restoreType: 'Replace', requireQuorumLoss: true } as const;
  if (from === 'Survivor') {
    return { ...common, survivor };
  }
  const named = backupName ?? schedule;
  return named === undefined
    ? undefined
    : {
        ...common,
        backupName: named,
        ...(pointInTime === undefined ? {} : { pointInTime }),
        ...(history === undefined ? {} : { history }),
      };
}
