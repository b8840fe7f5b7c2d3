import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import type { AppliedBy } from '../../../resources/applied-by-annotation.ts';
import type { AppliedObject } from '../../../resources/applied-object-types.ts';
import { supportingObjects, surplusObjects } from '../../../resources/cluster-objects.ts';
import { appliedKindOf, CRON_JOB } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import { defragCronJob } from '../../../resources/maintenance/defrag-cron-job.ts';
import { isDefragScheduled } from '../../../resources/maintenance/defrag-settings.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { withFamilyPolicy } from '../../../resources/services.ts';
import { statefulSet } from '../../../resources/stateful-set.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { isNameTaken } from '../../objects/applied-objects.ts';
import { ownerUidOf } from '../../objects/ownership.ts';
import { haveSamePods } from '../plan/configuration.ts';
import { volumesToDelete } from '../plan/volumes-to-delete-after-scale-down.ts';
import type { ReconcileContext, ReconcileStep, StepContext } from './run-reconcile-steps.ts';
import {
  blockedBy,
  CONTINUE,
  failed,
  nameTaken,
  type ReconcileStepResult,
  runForEach,
  unlessChanged,
} from './run-reconcile-steps.ts';

/** The cache shows the deletion within this time, which triggers a reconcile anyway. */
const DELETION_SEEN_MS = 5_000;

/**
 * Applies the objects that the members need in order to start. A new cluster needs all objects, so that it does not
 * start under a name that is taken.
 */
export const applyMemberObjects: ReconcileStep = (context, signal) => {
  const isNew = context.observed.statefulSet === undefined && context.observed.pods.length === 0;
  const objects = objectsOf(context).filter((object) => isNew || !isForClients(context, object));
  // A RoleBinding is applied only after its Role and its ServiceAccount have turned out to be the cluster's own.
  const stages = [false, true].map((isLast) =>
    objects.filter(({ kind }) => (kind === 'RoleBinding') === isLast),
  );
  return runForEach(stages, (stage) => applyAll(context, stage, signal));
};

/** Applies the objects on which no member depends, so that a mistake in them holds nothing else back. */
export const applyClientObjects: ReconcileStep = async (context, signal) =>
  context.observed.statefulSet === undefined
    ? CONTINUE
    : applyAll(
        context,
        objectsOf(context).filter((object) => isForClients(context, object)),
        signal,
      );

function isForClients({ resolved: { names } }: ReconcileContext, { kind, metadata }: AppliedObject): boolean {
  return kind === 'PodDisruptionBudget' || (kind === 'Service' && metadata.name === names.clientService);
}

function objectsOf({ observed, resolved, plan }: ReconcileContext): readonly AppliedObject[] {
  return supportingObjects(resolved, plan.size.replicas)
    .filter(({ kind }) => kind !== CRON_JOB.kind)
    .map((object) => (observed.markOf(object)?.hasOwnFamilyPolicy ? withFamilyPolicy(object) : object));
}

async function applyAll(
  context: ReconcileContext,
  objects: readonly AppliedObject[],
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const results = await Promise.all(objects.map((object) => applyOne(context, object, signal)));
  return results.find((end) => end.kind !== 'continue') ?? CONTINUE;
}

/** Applies the StatefulSet with the record of its configuration, unless the cluster waits for its turn in an operator upgrade. */
export const applyStatefulSet: ReconcileStep = async (context, signal) => {
  const { upgrade } = context;
  return upgrade === undefined || 'queued' in upgrade
    ? CONTINUE
    : applyOne(context, statefulSetOf(context, upgrade.appliedBy), signal);
};

/** Fails if Kubernetes would reject the new Pod template. The objects that go with that template must then stay too. */
export async function checkTemplate(
  context: Pick<ReconcileContext, 'observed' | 'plan' | 'resolved' | 'writer'>,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { observed, plan, writer } = context;
  const { configurations, appliedBy } = observed.statefulSet ?? {};
  if (
    appliedBy === undefined ||
    configurations === undefined ||
    haveSamePods(plan.configuration, configurations.applied)
  ) {
    return CONTINUE;
  }
  const set = statefulSetOf(context, appliedBy);
  const outcome = await writer.dryRunApply(appliedKindOf(set), set, signal);
  return outcome.kind === 'refused' ? failed(titleOf(set), outcome) : CONTINUE;
}

function statefulSetOf(
  { observed, plan, resolved }: Pick<ReconcileContext, 'observed' | 'plan' | 'resolved'>,
  appliedBy: AppliedBy,
): AppliedObject {
  const { replicas } = plan.size;
  return statefulSet(resolved, {
    replicas,
    claimTemplates: observed.claimTemplates,
    volumesToDelete: volumesToDelete(observed, replicas),
    triedAt: triedAtOf(observed),
    appliedBy,
    configurations: { applied: plan.configuration, served: plan.served },
  });
}

/** Applies the defragmentation CronJob. This is a separate step so that no other step depends on it. */
export const applyDefragSchedule: ReconcileStep = async (context, signal) => {
  const { observed, resolved, defragSpread } = context;
  return isDefragScheduled(resolved)
    ? applyOne(
        context,
        defragCronJob(resolved, (line) => defragSpread.lineOf(observed.key, line)),
        signal,
      )
    : CONTINUE;
};

/**
 * After a quota is raised, the StatefulSet controller can take 15 minutes to notice, because it retries Pod creation
 * with growing backoff (Kubernetes 1.34). Any change to the StatefulSet triggers an immediate retry, so the operator
 * makes a change at this interval.
 */
const POD_CREATION_RETRY_MS = 60_000;

function triedAtOf({ statefulSet: set, pods, nowMs }: ObservedCluster): string | undefined {
  return set?.problem === undefined || pods.length >= set.replicas
    ? undefined
    : timestampOf(Math.floor(nowMs / POD_CREATION_RETRY_MS) * POD_CREATION_RETRY_MS);
}

async function applyOne(
  context: ReconcileContext,
  object: AppliedObject,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { observed, state } = context;
  const live = observed.markOf(object);
  if (live !== undefined && state.applied.wasEdited(object, live)) {
    const end = await waitIfClusterDeleting(context, signal);
    if (end.kind !== 'continue') {
      return end;
    }
  }
  const outcome = await state.applied.apply(object, live, signal);
  if (outcome.kind === 'done') {
    return CONTINUE;
  }
  return isNameTaken(outcome) ? blockedBy(nameTaken(titleOf(object))) : failed(titleOf(object), outcome);
}

/**
 * Waits if the cluster is being deleted. An orphaning deletion removes the owner references from the child objects, and
 * the operator may see that edit before it sees the deletion. Restoring the references would cause the objects to be
 * garbage-collected with the cluster.
 */
async function waitIfClusterDeleting(
  { observed, reader }: ReconcileContext,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace, name, uid } = observed;
  const query = { namespace, fieldSelector: `metadata.name=${name}`, limit: 1 };
  const found = await reader.list(ETCD_CLUSTER, query, signal);
  if (found.kind !== 'done') {
    return failed('the EtcdCluster', found);
  }
  const [cluster] = found.value.items;
  return cluster?.metadata.uid === uid && cluster.metadata.deletionTimestamp === undefined
    ? CONTINUE
    : { kind: 'wait', why: 'the cluster is being deleted', afterMs: DELETION_SEEN_MS };
}

function titleOf({ kind, metadata }: AppliedObject): string {
  return `${kind} ${metadata.name}`;
}

/** Deletes objects that an earlier spec needed and the current spec does not. */
export const removeSurplus: ReconcileStep = (context, signal) => {
  const existing = surplusObjects(context.resolved).filter(
    (object) => context.observed.markOf(object) !== undefined,
  );
  return runForEach(existing, (object) => remove(context, object, signal));
};

/**
 * Deletes an object after reading it again to check its owner. Labels can be copied, and a user's own object must stay.
 */
async function remove(
  { observed, reader, writer }: StepContext,
  object: AppliedObject,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const place = { namespace: observed.namespace, name: object.metadata.name };
  const found = await reader.read(appliedKindOf(object), place, signal);
  if (found.kind !== 'done') {
    return unlessChanged(titleOf(object), found);
  }
  if (!isManagedForCluster(found.value, observed.name) || ownerUidOf(found.value) !== observed.uid) {
    return CONTINUE;
  }
  const { uid, resourceVersion } = found.value.metadata;
  const outcome = await writer.remove(appliedKindOf(object), place, { uid, resourceVersion }, signal);
  return unlessChanged(titleOf(object), outcome);
}
