/**
 * Deletes a cluster in order: the StatefulSet with its Pods, then the formation record, and the finalizer last. A
 * deletion with `--cascade=orphan` retains all objects and removes only the finalizer.
 */

import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import { CONFIG_MAP, keyOfRecord, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { ownerUidOf } from '../../objects/ownership.ts';
import { FINALIZER } from './ensure-finalizer.ts';
import { awaitFinalBackup, deleteBackedUpVolumes } from './final-backup.ts';
import { leaveSourceBeforeDeletion } from './leave-source-before-deletion.ts';
import { migrationOwnerUidOf, removeMigrationOwner } from './migration-owner.ts';
import type { NamedStep, StepContext, StepsOutcome } from './run-reconcile-steps.ts';
import {
  CONTINUE,
  deleteObject,
  failed,
  type ReconcileStepResult,
  runSteps,
  type Step,
  unlessChanged,
} from './run-reconcile-steps.ts';

/** After this step has run, or may have run, the cluster may no longer exist. */
export const LAST_STEP = 'finalizer';

/** Pods terminate within their grace period, and each removed Pod triggers a reconcile. */
const POD_TERMINATION_MS = 30_000;

const removeSet: Step = async (context, signal) => {
  const { statefulSet, name, pods, cluster } = context.observed;
  if (statefulSet === undefined || statefulSet.deleting) {
    return CONTINUE;
  }

  // Without Pods, Kubernetes does not update the owners of the volumes when the retention policy changes.
  const retainsVolumes =
    statefulSet.replicas === 0 && pods.length === 0 && cluster.spec.backupBeforeDelete !== undefined;
  const propagation = retainsVolumes ? 'Orphan' : 'Foreground';
  return deleteObject(
    context,
    STATEFUL_SET,
    { name, uid: statefulSet.uid, propagation },
    signal,
    'the StatefulSet',
  );
};

const awaitPods: Step = async ({ observed }) => {
  const { pods, statefulSet } = observed;
  return pods.length === 0 && statefulSet === undefined
    ? CONTINUE
    : {
        kind: 'wait',
        why: `waiting for ${pods.map((pod) => pod.name).join(', ') || 'the StatefulSet'} to terminate`,
        afterMs: POD_TERMINATION_MS,
      };
};

/**
 * Deletes the formation record explicitly. A new cluster of the same name must not find this record, and could be
 * created before the garbage collector removes it.
 */
const removeRecord: Step = async (context, signal) => {
  const key = keyOfRecord(context.observed.name);
  const uid = context.observed.markOf(key)?.uid;
  const { name } = key.metadata;
  return uid === undefined
    ? CONTINUE
    : deleteObject(context, CONFIG_MAP, { name, uid }, signal, 'the formation ConfigMap');
};

/**
 * Removes the finalizer. The remaining objects are owned by the cluster and are garbage-collected with it. Volumes are
 * retained or deleted according to the StatefulSet's retention policy.
 */
const removeFinalizer: Step = async ({ observed, writer }, signal) => {
  const { name, namespace, uid, cluster } = observed;
  const { finalizers = [] } = cluster.metadata;
  if (!finalizers.includes(FINALIZER)) {
    return CONTINUE;
  }
  const outcome = await writer.removeFinalizer(
    ETCD_CLUSTER,
    { name, namespace, uid, finalizers },
    FINALIZER,
    signal,
  );
  return unlessChanged('the finalizer', outcome);
};

const TEARDOWN_STEPS: readonly NamedStep[] = [
  ['last-backup', awaitFinalBackup],
  ['migration', leaveSourceBeforeDeletion],
  ['statefulset', removeSet],
  ['pods', awaitPods],
  ['volumes', deleteBackedUpVolumes],
  ['formation-record', removeRecord],
  ['migration-owner', (context, signal) => removeMigrationOwner(context, 'Background', signal)],
  [LAST_STEP, removeFinalizer],
];

/** Runs the teardown steps that are possible now. Returns the name and the result of the step that stopped. */
export async function tearDownCluster(context: StepContext, signal: AbortSignal): Promise<StepsOutcome> {
  const isOrphaned = await checkOrphaned(context, signal);
  return typeof isOrphaned === 'boolean'
    ? runSteps(isOrphaned ? [[LAST_STEP, removeFinalizer]] : TEARDOWN_STEPS, context, signal)
    : { step: 'orphans', end: isOrphaned };
}

/** The garbage collector's finalizer on an object that is being deleted without its dependents. */
const ORPHAN_FINALIZER = 'orphan';
/** The garbage collector removes that finalizer, which triggers a reconcile. */
const ORPHANED_MS = 10_000;

/**
 * Returns whether the cluster's objects were orphaned, in which case the cluster no longer owns the StatefulSet. Waits
 * until the garbage collector has finished, and changes nothing before then.
 */
async function checkOrphaned(
  { observed, reader }: StepContext,
  signal: AbortSignal,
): Promise<boolean | ReconcileStepResult> {
  const { cluster, statefulSet, namespace, name } = observed;
  if (cluster.metadata.finalizers?.includes(ORPHAN_FINALIZER) === true) {
    return {
      kind: 'wait',
      why: 'waiting for the garbage collector to orphan the objects of the cluster',
      afterMs: ORPHANED_MS,
    };
  }
  if (statefulSet === undefined || statefulSet.deleting) {
    return false;
  }
  // A foreground deletion also removes the cluster from the owners of objects that have a second owner.
  const [type, witness] =
    migrationOwnerUidOf(observed) === undefined
      ? [STATEFUL_SET, name]
      : [CONFIG_MAP, objectNamesOf(name).config];
  const found = await reader.read(type, { namespace, name: witness }, signal);
  if (found.kind === 'done') {
    return ownerUidOf(found.value) !== observed.uid;
  }
  return found.kind === 'not-found' ? false : failed(`${type.kind} ${witness}`, found);
}
