/** Decides whether a cluster must wait for its turn before it gets the Pod template of this operator (ADR 0022). */

import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck, whyPodsAreMissing } from '../../../cluster/members/describe-pod-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import { freshStatus, isAgentUnresponsive, isHealthyVoter } from '../../../cluster/members/member-health.ts';
import type { AppliedBy } from '../../../resources/applied-by-annotation.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { isMigrating } from './plan-migration.ts';
import { isRollingOut, isTooSmallToRoll } from './plan-rollout.ts';
import { volumesToDelete } from './volumes-to-delete-after-scale-down.ts';

export type UpgradeNeed =
  /** The StatefulSet is applied without a turn. */
  | 'none'
  /** The cluster has a turn, and keeps it until every member serves with the current template. */
  | 'rolling'
  /** The cluster has a turn, and one of its members does not become healthy. */
  | 'failing'
  /** The cluster is healthy and needs a turn. */
  | 'ready'
  /** A member has been failing for a while, and the new template may be the fix. */
  | 'broken'
  /** The cluster needs a turn, but could not use it now. */
  | 'unhealthy';

export type UpgradeFacts = {
  readonly desired: Omit<AppliedBy, 'hasTurn'>;
  /** What the StatefulSet was built from. A field is undefined if it is unknown. */
  readonly applied: { readonly [field in keyof AppliedBy]?: AppliedBy[field] | undefined };
};

/** An eviction, a restart or a volume that moves to another node takes less time than this. */
const BROKEN_AFTER_MS = 120_000;
/** A replaced member normally serves within seconds. Defragmenting a large database at startup takes minutes. */
const FAILING_AFTER_MS = 600_000;

export function planOperatorUpgrade(
  observed: ObservedCluster,
  plan: ClusterPlan,
  { desired, applied }: UpgradeFacts,
): UpgradeNeed {
  const isCurrent = applied.template === desired.template;
  if (observed.statefulSet === undefined || plan.size.replicas === 0) {
    return 'none';
  }
  if (applied.hasTurn === true) {
    // A corrected or rolled-back operator continues with the same turn.
    if (isCurrent && isSettled(observed)) {
      return 'none';
    }
    return isFailing(observed) ? 'failing' : 'rolling';
  }
  if (isCurrent || applied.inputs !== desired.inputs || hasOtherWork(observed, plan)) {
    return 'none';
  }
  if (isSettled(observed)) {
    return 'ready';
  }
  return isBroken(observed) ? 'broken' : 'unhealthy';
}

function isFailing(observed: ObservedCluster): boolean {
  const { pods, statefulSet, nowMs } = observed;
  const isLate = (pod: ObservedPod): boolean =>
    pod.revision === statefulSet?.updateRevision &&
    nowMs - pod.createdAtMs > FAILING_AFTER_MS &&
    (!pod.ready || isFailingOnItsNode(observed, pod));
  return (
    whyPodsAreMissing(observed) !== undefined || pods.some((pod) => isStuck(observed, pod) || isLate(pod))
  );
}

/** Returns whether the StatefulSet must change for another operation, or the upgrade would replace no Pod. */
function hasOtherWork(observed: ObservedCluster, { size, rollout }: ClusterPlan): boolean {
  const { statefulSet, record } = observed;
  return (
    size.replicas !== statefulSet?.replicas ||
    String(volumesToDelete(observed, size.replicas)) !== String(statefulSet.volumesToDelete) ||
    isRollingOut(rollout) ||
    formationOf(observed) !== 'Formed' ||
    (record.kind === 'present' && record.restores?.active !== undefined) ||
    isMigrating(observed) ||
    isTooSmallToRoll(observed)
  );
}

/** Returns whether a member has been failing for a while, for a reason that a Pod template could fix. */
function isBroken(observed: ObservedCluster): boolean {
  const { cluster, pods, statefulSet, nowMs } = observed;
  const hasLasted = (cluster.status?.conditions ?? []).some(
    ({ type, status, lastTransitionTime }) =>
      status === { Ready: 'False', Degraded: 'True' }[type] &&
      nowMs - Date.parse(lastTransitionTime) > BROKEN_AFTER_MS,
  );
  const isRefused = statefulSet?.problem !== undefined && pods.length < statefulSet.replicas;
  const isBrokenPod = (pod: ObservedPod): boolean =>
    nowMs - pod.createdAtMs > BROKEN_AFTER_MS && isFailingOnItsNode(observed, pod);
  return hasLasted && (isRefused || pods.some(isBrokenPod));
}

/** A Pod on a lost node is neither ready nor stuck, and its agent does not respond. */
function isFailingOnItsNode(observed: ObservedCluster, pod: ObservedPod): boolean {
  if (pod.nodeName === undefined || pod.deleting) {
    return false;
  }
  return freshStatus(observed, pod) === undefined
    ? isStuck(observed, pod) || (pod.ready && isAgentUnresponsive(observed, pod))
    : !isHealthyVoter(observed, pod);
}
