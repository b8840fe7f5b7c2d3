import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import type { AppliedObject } from '../../../resources/applied-object-types.ts';
import { clusterObjects, surplusObjects } from '../../../resources/cluster-objects.ts';
import { appliedKindOf, CRON_JOB, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import { defragCronJob } from '../../../resources/maintenance/defrag-cron-job.ts';
import { isDefragScheduled } from '../../../resources/maintenance/defrag-settings.ts';
import { networkPolicies } from '../../../resources/network-policy.ts';
import { isFrozenForRestore } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { isNameTaken } from '../../objects/applied-objects.ts';
import { ownerUidOf } from '../../objects/ownership.ts';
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
 * Applies every object of the cluster. The StatefulSet is applied last, with the planned size, unless the cluster waits
 * for its turn in an operator upgrade.
 */
export const applyObjects: ReconcileStep = async (context, signal) => {
  const { observed, plan, resolved, upgrade } = context;
  const { replicas } = plan.size;
  const options = {
    replicas,
    claimTemplates: observed.claimTemplates,
    volumesToDelete: volumesToDelete(observed, replicas),
    triedAt: triedAtOf(observed),
    appliedBy: 'appliedBy' in upgrade ? upgrade.appliedBy : undefined,
  };
  const objects = clusterObjects(resolved, options);
  // A RoleBinding is applied only after its Role and its ServiceAccount have turned out to be the cluster's own.
  const stages = [
    objects.filter(({ kind }) => ![CRON_JOB.kind, 'RoleBinding', STATEFUL_SET.kind].includes(kind)),
    objects.filter(({ kind }) => kind === 'RoleBinding'),
    'queued' in upgrade ? [] : objects.slice(-1),
  ];
  return runForEach(stages, async (stage) => {
    const results = await Promise.all(stage.map((object) => applyOne(context, object, signal)));
    return results.find((end) => end.kind !== 'continue') ?? CONTINUE;
  });
};

/** A restore that has stopped the members may be waiting for a connection that only these policies allow. */
export const applyPoliciesForRestore: ReconcileStep = (context, signal) => {
  const { observed, resolved } = context;
  const isDue = isFrozenForRestore(observed) && resolved.spec.security?.networkPolicy === true;
  return runForEach(isDue ? networkPolicies(resolved) : [], (policy) => applyOne(context, policy, signal));
};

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

function triedAtOf({ statefulSet, pods, nowMs }: ObservedCluster): string | undefined {
  return statefulSet?.problem === undefined || pods.length >= statefulSet.replicas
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
