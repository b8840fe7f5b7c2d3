/**
 * Deletes a cluster in order: the StatefulSet with its Pods, then the formation record, and the finalizer last. Who
 * deletes with `--cascade=orphan` keeps all of it, and only the finalizer goes.
 */

import type { ObjectWriter } from '../../../adapters/kube/object-api.ts';
import { ETCD_CLUSTER } from '../../../api/own-kinds.ts';
import { CONFIG_MAP, keyOfRecord, STATEFUL_SET } from '../../../resources/kinds.ts';
import type { LastBackupDeps } from '../../backup/make-last-backup.ts';
import { ownerUidOf } from '../../objects/is-ours.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { Announce } from '../plan/reconcile-result.ts';
import { FINALIZER } from './claim-cluster.ts';
import { awaitFinalBackup, deleteBackedUpVolumes } from './final-backup.ts';
import { CONTINUE, failed, runSteps, type Step, type StepEnd, unlessChanged } from './step.ts';

type TakeDownContext = LastBackupDeps & {
  readonly observed: ClusterObservation;
  readonly writer: ObjectWriter;
  readonly announce: Announce;
};

/** Once this step has run, or may have run, the cluster may be gone. */
export const LAST_STEP = 'finalizer';

/** Pods end within their grace period, and each that is gone brings a reconcile. */
const PODS_END_MS = 30_000;

const removeSet: Step<TakeDownContext> = {
  name: 'statefulset',
  run: async ({ observed, writer }, signal) => {
    const { statefulSet } = observed;
    if (statefulSet === undefined || statefulSet.deleting) {
      return CONTINUE;
    }
    const place = { namespace: observed.namespace, name: observed.name };
    // Without Pods, Kubernetes does not update the owners of the volumes when the retention policy changes.
    const keepsVolumes =
      statefulSet.replicas === 0 &&
      observed.pods.length === 0 &&
      observed.cluster.spec.backupBeforeDelete !== undefined;
    const options = { uid: statefulSet.uid, propagation: keepsVolumes ? 'Orphan' : 'Foreground' } as const;
    const outcome = await writer.remove(STATEFUL_SET, place, options, signal);
    return unlessChanged('the StatefulSet', outcome);
  },
};

const awaitPods: Step<TakeDownContext> = {
  name: 'pods',
  run: async ({ observed }) => {
    const { pods, statefulSet } = observed;
    return pods.length === 0 && statefulSet === undefined
      ? CONTINUE
      : {
          kind: 'wait',
          why: `waiting for ${pods.map((pod) => pod.name).join(', ') || 'the StatefulSet'} to end`,
          afterMs: PODS_END_MS,
        };
  },
};

/**
 * The garbage collector may be slower than somebody who creates a cluster of the same name, which must not find this
 * record.
 */
const removeRecord: Step<TakeDownContext> = {
  name: 'formation-record',
  run: async ({ observed, writer }, signal) => {
    const key = keyOfRecord(observed.name);
    const live = observed.markOf(key);
    if (live === undefined) {
      return CONTINUE;
    }
    const place = { namespace: observed.namespace, name: key.metadata.name };
    const outcome = await writer.remove(CONFIG_MAP, place, { uid: live.uid }, signal);
    return unlessChanged('the formation record', outcome);
  },
};

/**
 * The remaining objects are owned by the cluster and are removed with it. Volumes are kept or removed as the
 * StatefulSet's retention policy says.
 */
const letGo: Step<TakeDownContext> = {
  name: LAST_STEP,
  run: async ({ observed, writer }, signal) => {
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
  },
};

const TAKE_DOWN: readonly Step<TakeDownContext>[] = [
  awaitFinalBackup,
  removeSet,
  awaitPods,
  deleteBackedUpVolumes,
  removeRecord,
  letGo,
];

/** Does what can be done now; returns the step that ended it, and how. */
export async function takeDown(
  context: TakeDownContext,
  signal: AbortSignal,
): Promise<{ readonly step: string; readonly end: StepEnd }> {
  const isOrphaned = await whetherOrphaned(context, signal);
  return typeof isOrphaned === 'boolean'
    ? runSteps(isOrphaned ? [letGo] : TAKE_DOWN, context, signal)
    : { step: 'orphans', end: isOrphaned };
}

/** The finalizer of Kubernetes' garbage collector on an object that goes while what it owns stays. */
const ORPHAN_FINALIZER = 'orphan';
/** The garbage collector takes the finalizer away, which brings a reconcile. */
const ORPHANED_MS = 10_000;

/**
 * Once the garbage collector has done its part, the StatefulSet has no owner any more. Before that, nothing is changed.
 */
async function whetherOrphaned(
  { observed, reader }: TakeDownContext,
  signal: AbortSignal,
): Promise<boolean | StepEnd> {
  const { cluster, statefulSet, namespace, name } = observed;
  if (cluster.metadata.finalizers?.includes(ORPHAN_FINALIZER) === true) {
    return { kind: 'wait', why: 'its objects are about to be let go', afterMs: ORPHANED_MS };
  }
  if (statefulSet === undefined || statefulSet.deleting) {
    return false;
  }
  const found = await reader.read(STATEFUL_SET, { namespace, name }, signal);
  if (found.kind === 'done') {
    return ownerUidOf(found.value) !== observed.uid;
  }
  return found.kind === 'not-found' ? false : failed('the StatefulSet', found);
}
