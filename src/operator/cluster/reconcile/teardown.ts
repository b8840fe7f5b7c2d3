/**
 * Deletes a cluster in order: the StatefulSet with its Pods, then the formation record, and the finalizer last. A
 * deletion with `--cascade=orphan` retains all objects and removes only the finalizer.
 */

import { failureText } from '../../../adapters/kube/api-call-outcome.ts';
import { POD } from '../../../adapters/kube/resource-type.ts';
import { ETCD_BACKUP, ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import { isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { safetyBackupName } from '../../../resources/backup/one-off-backup.ts';
import {
  CLAIM,
  CONFIG_MAP,
  keyOfRecord,
  STATEFUL_SET,
} from '../../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { readBackup } from '../../../resources/read/parse-backup-resource.ts';
import { errorText } from '../../../runtime/error-text.ts';
import { sentenceOf } from '../../backup/diagnose-stuck-backup-pods.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import {
  operationIdOf,
  SAFETY_BACKUP_MS_MAX,
  type SafetyBackupStatus,
  safetyBackupStatusOf,
} from '../../backup/safety-backup-status.ts';
import { ownerUidOf } from '../../objects/ownership.ts';
import { FINALIZER } from './initialize-cluster.ts';
import {
  leaveSourceBeforeDeletion,
  migrationOwnerUidOf,
  removeMigrationOwner,
} from './reconcile-migration.ts';
import type { NamedStep, Step } from './run-reconcile-steps.ts';
import {
  CONTINUE,
  deleteObject,
  failed,
  type ReconcileStepResult,
  runForEach,
  runSteps,
  type StepContext,
  type StepsOutcome,
  unlessChanged,
} from './run-reconcile-steps.ts';

// Takes the final backup that `spec.backupBeforeDelete` requests, and deletes the volumes only after it has completed.

const POLL_MS = 2_000;

/** Waits for the final backup. If it fails or cannot be taken, the deletion continues with a Warning. */
const awaitFinalBackup: Step = failOnError(async (context, signal) => {
  const { observed, announce } = context;
  const { cluster, name, nowMs } = observed;
  const backup = await finalBackup(context, signal);
  if (backup === undefined || backup.kind === 'complete') {
    return CONTINUE;
  }
  const deletedAtMs = Date.parse(cluster.metadata.deletionTimestamp ?? '');
  if (backup.kind === 'under-way' && nowMs - deletedAtMs < SAFETY_BACKUP_MS_MAX) {
    return { kind: 'wait', why: 'waiting for the final backup', afterMs: POLL_MS };
  }
  const why =
    backup.kind === 'given-up'
      ? backup.why
      : `the backup did not complete in time${backup.problem ? `: ${backup.problem}` : ''}`;
  const volumes = isEphemeral(observed) ? '' : ' The volumes are retained.';
  announce('WithoutBackup', `Deleting ${name} without a final backup: ${sentenceOf(why)}${volumes}`);
  return CONTINUE;
});

/** With a final backup, the StatefulSet retains the volumes, and they are deleted here only if that backup has completed. */
const deleteBackedUpVolumes: Step = failOnError(async (context, signal) => {
  const { cluster, claims } = context.observed;
  if (
    cluster.spec.storage?.retentionPolicy?.whenDeleted !== 'Delete' ||
    (await finalBackup(context, signal))?.kind !== 'complete'
  ) {
    return CONTINUE;
  }
  return runForEach(
    claims.filter(({ deleting }) => !deleting),
    ({ name, uid }) => deleteObject(context, CLAIM, { name, uid }, signal, `PersistentVolumeClaim ${name}`),
  );
});

/** Turns a failed request for the backup into a failed step, so that the deletion is reported and retried. */
function failOnError(run: Step): Step {
  return (context, signal) =>
    run(context, signal).catch((error: unknown) => ({ kind: 'failed', why: errorText(error) }));
}

/** Returns the state of the final backup, or undefined if the spec requests none or the cluster never had data. */
async function finalBackup(
  context: StepContext,
  signal: AbortSignal,
): Promise<SafetyBackupStatus | undefined> {
  const { statefulSet, cluster, namespace, name, uid, nowMs } = context.observed;
  const templateName = cluster.spec.backupBeforeDelete?.backupName;
  if (
    templateName === undefined ||
    (formationOf(context.observed) !== 'Formed' && cluster.status?.clusterID === undefined)
  ) {
    return undefined;
  }

  const request = { namespace, cluster: name, operationId: operationIdOf('end', uid), templateName, nowMs };
  if (statefulSet !== undefined && !statefulSet.deleting && statefulSet.replicas !== 0) {
    return ensureSafetyBackup(context, request, signal);
  }

  const found = await context.reader.read(
    ETCD_BACKUP,
    { namespace, name: safetyBackupName(name, request.operationId) },
    signal,
  );
  if (found.kind !== 'done' && found.kind !== 'not-found') {
    throw new Error(`failed to read the final backup of ${name}: ${failureText(found)}`);
  }
  // Later passes of the deletion report the same cause as the first one, so that they repeat one Event.
  const backup = found.kind === 'done' ? readBackup(found.value) : undefined;
  const result = backup && safetyBackupStatusOf(backup.status, backup.createdAtMs, nowMs);
  if (result !== undefined && result.kind !== 'under-way') {
    return result;
  }

  const isHibernated = cluster.spec.size === 0 || statefulSet?.replicas === 0;
  const why = isHibernated
    ? 'the cluster is hibernated, so no member is running to take a backup from'
    : 'the members have already stopped';
  return { kind: 'given-up', why };
}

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

/** Pods outlive a StatefulSet that was deleted without them, as in a replacement of volumes. */
const removeOrphanedPods: Step = (context, signal) => {
  const { pods, statefulSet } = context.observed;
  const orphans = statefulSet === undefined ? pods.filter(({ deleting }) => !deleting) : [];
  return runForEach(orphans, ({ name, uid }) => deleteObject(context, POD, { name, uid }, signal));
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
  ['orphaned-pods', removeOrphanedPods],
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
