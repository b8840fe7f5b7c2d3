import type { ObjectReader } from '../../../adapters/kube/object-api.ts';
import { ETCD_CLUSTER } from '../../../api/own-kinds.ts';
import type { AppliedObject } from '../../../resources/applied-object.ts';
import { clusterObjects, surplusObjects } from '../../../resources/cluster-objects.ts';
import { appliedKindOf, CRON_JOB } from '../../../resources/kinds.ts';
import { defragCronJob } from '../../../resources/maintenance/defrag-cron-job.ts';
import { wantsDefrag } from '../../../resources/maintenance/defrag-wish.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { isOurs, ownerUidOf } from '../../objects/is-ours.ts';
import { volumesToDelete } from '../plan/scaled-volumes.ts';
import { nameTaken } from './name-taken.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step.ts';
import { blockedBy, CONTINUE, failed, type StepEnd, unlessChanged } from './step.ts';

/** By then the deletion is seen, which brings a reconcile by itself. */
const SEEN_MS = 5_000;

/** Applies every object of the cluster; the StatefulSet comes last, with the planned size. */
export const applyObjects: ReconcileStep = {
  name: 'objects',
  run: async (context, signal) => {
    const { observed, plan, resolved } = context;
    const { replicas } = plan.size;
    const wish = {
      replicas,
      claimTemplates: observed.claimTemplates,
      volumesToDelete: volumesToDelete(observed, replicas),
      triedAt: triedAtOf(observed),
    };
    const objects = clusterObjects(resolved, wish);
    const needed = objects.slice(0, -1).filter(({ kind }) => kind !== CRON_JOB.kind);
    const ends = await Promise.all(needed.map((object) => applyOne(context, object, signal)));
    const stopped = ends.find((end) => end.kind !== 'continue');
    const set = objects.at(-1);
    return stopped ?? (set === undefined ? CONTINUE : await applyOne(context, set, signal));
  },
};

/** No other step waits for the CronJob that defragments the cluster. */
export const applyDefragSchedule: ReconcileStep = {
  name: 'defrag',
  run: async (context, signal) =>
    wantsDefrag(context.resolved) ? applyOne(context, defragCronJob(context.resolved), signal) : CONTINUE,
};

/**
 * Once a quota is raised, the controller of a StatefulSet could take a quarter of an hour to notice: it tries to create
 * its Pods ever more seldom (Kubernetes 1.34). Every change of the StatefulSet has it try at once.
 */
const TRY_AGAIN_MS = 60_000;

function triedAtOf({ statefulSet, pods, nowMs }: ObservedCluster): string | undefined {
  return statefulSet?.problem === undefined || pods.length >= statefulSet.replicas
    ? undefined
    : timestampOf(Math.floor(nowMs / TRY_AGAIN_MS) * TRY_AGAIN_MS);
}

/** An object that the views do not show may belong to somebody else, and applying it would take it over silently. */
async function applyOne(
  context: ReconcileContext,
  object: AppliedObject,
  signal: AbortSignal,
): Promise<StepEnd> {
  const { observed, applied, reader } = context;
  const live = observed.markOf(object);
  const taken = live === undefined ? await whoseName(reader, observed.name, object, signal) : undefined;
  if (taken !== undefined) {
    return taken;
  }
  if (live !== undefined && applied.wasEdited(observed.key, object, live)) {
    const end = await unlessLeaving(context, signal);
    if (end.kind !== 'continue') {
      return end;
    }
  }
  const outcome = await applied.apply(observed.key, object, live, signal);
  return outcome.kind === 'done' ? CONTINUE : failed(titleOf(object), outcome);
}

/**
 * Who deletes the cluster and keeps its objects has their owner taken out of them, which may be seen before the deletion
 * is. Put in again, it would have them removed after it.
 */
async function unlessLeaving({ observed, reader }: ReconcileContext, signal: AbortSignal): Promise<StepEnd> {
  const { namespace, name, uid } = observed;
  const query = { namespace, fieldSelector: `metadata.name=${name}`, limit: 1 };
  const found = await reader.list(ETCD_CLUSTER, query, signal);
  if (found.kind !== 'done') {
    return failed('the cluster', found);
  }
  const [cluster] = found.value.items;
  return cluster?.metadata.uid === uid && cluster.metadata.deletionTimestamp === undefined
    ? CONTINUE
    : { kind: 'wait', why: 'the cluster is being deleted', afterMs: SEEN_MS };
}

/** Undefined: the name is free, or the object is ours. */
async function whoseName(
  reader: Pick<ObjectReader, 'read'>,
  cluster: string,
  object: AppliedObject,
  signal: AbortSignal,
): Promise<StepEnd | undefined> {
  const { namespace, name } = object.metadata;
  const found = await reader.read(appliedKindOf(object), { namespace, name }, signal);
  switch (found.kind) {
    case 'not-found':
      return undefined;
    case 'done':
      return isOurs(found.value, cluster) ? undefined : blockedBy(nameTaken(titleOf(object)));
    default:
      return failed(titleOf(object), found);
  }
}

function titleOf({ kind, metadata }: AppliedObject): string {
  return `${kind} ${metadata.name}`;
}

/** Removes objects that an earlier spec needed and this one does not. */
export const removeSurplus: ReconcileStep = {
  name: 'surplus',
  run: async (context, signal) => {
    for (const object of surplusObjects(context.resolved)) {
      const end =
        context.observed.markOf(object) === undefined ? CONTINUE : await remove(context, object, signal);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    return CONTINUE;
  },
};

/** Read once more: labels can be copied, and somebody's own object of that name stays. */
async function remove(
  { observed, reader, writer }: Pick<ReconcileContext, 'observed' | 'reader' | 'writer'>,
  object: AppliedObject,
  signal: AbortSignal,
): Promise<StepEnd> {
  const place = { namespace: observed.namespace, name: object.metadata.name };
  const found = await reader.read(appliedKindOf(object), place, signal);
  if (found.kind !== 'done') {
    return unlessChanged(titleOf(object), found);
  }
  if (!isOurs(found.value, observed.name) || ownerUidOf(found.value) !== observed.uid) {
    return CONTINUE;
  }
  const { uid, resourceVersion } = found.value.metadata;
  const outcome = await writer.remove(appliedKindOf(object), place, { uid, resourceVersion }, signal);
  return unlessChanged(titleOf(object), outcome);
}
