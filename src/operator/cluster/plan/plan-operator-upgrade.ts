/** Decides whether a cluster must wait for its turn before it gets the Pod template of this operator (ADR 0022). */

import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck, whyPodsAreMissing } from '../../../cluster/members/describe-pod-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import {
  freshStatus,
  isAgentUnresponsive,
  isHealthyVoter,
  msInDecision,
} from '../../../cluster/members/member-health.ts';
import { findCondition } from '../../../cluster/status-conditions.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from '../../../model/member.ts';
import type { AppliedBy } from '../../../resources/applied-by-annotation.ts';
import { isOwnPodWaitReason } from '../../../resources/diagnosis/classify-agent-reasons.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { haveSamePods } from './configuration.ts';
import { isMigrating } from './plan-migration.ts';
import { isIdle, isRollingOut, isTooSmallToRoll } from './plan-rollout.ts';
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
  /** A member has been unable to run for a while, and the new template may be the fix. */
  | 'broken'
  /** The cluster needs a turn, but could not use it now. */
  | 'unhealthy';

export type UpgradeFacts = {
  readonly desired: Omit<AppliedBy, 'hasTurn'>;
  /** What the StatefulSet was built from. A field is undefined if it is unknown. */
  readonly applied: { readonly [field in keyof AppliedBy]?: AppliedBy[field] | undefined };
  /** For how long this operator process has known the cluster's turn. */
  readonly msInTurn: number;
};

/** An eviction, a restart or a volume that moves to another node takes less time than this. */
const BROKEN_AFTER_MS = 120_000;
/** A replaced member normally serves within seconds. Defragmenting a large database at startup takes minutes. */
const FAILING_AFTER_MS = 600_000;

export function planOperatorUpgrade(
  observed: ObservedCluster,
  plan: ClusterPlan,
  { desired, applied, msInTurn }: UpgradeFacts,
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
    return isFailing(observed, msInTurn) ? 'failing' : 'rolling';
  }
  if (isCurrent || applied.inputs !== desired.inputs || hasOtherWork(observed, plan)) {
    return 'none';
  }
  if (isSettled(observed)) {
    return 'ready';
  }
  return isBroken(observed) ? 'broken' : 'unhealthy';
}

function isFailing(observed: ObservedCluster, msInTurn: number): boolean {
  const { pods, statefulSet, nowMs } = observed;
  const isUnhealthy = (pod: ObservedPod): boolean =>
    freshStatus(observed, pod) === undefined
      ? isAgentUnresponsive(observed, pod)
      : !isHealthyVoter(observed, pod);
  const isLate = (pod: ObservedPod): boolean =>
    pod.revision === statefulSet?.updateRevision &&
    nowMs - pod.createdAtMs > FAILING_AFTER_MS &&
    (!pod.ready || isUnhealthy(pod));
  const staysTerminating = (pod: ObservedPod): boolean => nowMs - (pod.endsByMs ?? nowMs) > FAILING_AFTER_MS;
  // The condition alone can be older than the turn, or span the replacement of several Pods.
  const stalledMs = Math.min(
    msInCondition(observed, 'Degraded', 'True'),
    msInTurn,
    ...pods.map((pod) => nowMs - pod.createdAtMs),
  );
  return (
    whyPodsAreMissing(observed) !== undefined ||
    stalledMs > FAILING_AFTER_MS ||
    pods.some((pod) => isStuck(observed, pod) || isLate(pod) || staysTerminating(pod))
  );
}

/** Returns whether the StatefulSet must change for another operation, or the upgrade would replace no Pod. */
function hasOtherWork(observed: ObservedCluster, { size, rollout, configuration }: ClusterPlan): boolean {
  const { statefulSet } = observed;
  const applied = statefulSet?.configurations?.applied;
  return (
    size.replicas !== statefulSet?.replicas ||
    (applied !== undefined && !haveSamePods(configuration, applied)) ||
    String(volumesToDelete(observed, size.replicas)) !== String(statefulSet.volumesToDelete) ||
    isRollingOut(rollout) ||
    formationOf(observed) !== 'Formed' ||
    isMigrating(observed) ||
    // A larger cluster has too few voters only while a member rejoins.
    (isTooSmallToRoll(observed) && size.replicas < FAULT_TOLERANT_VOTERS_MIN)
  );
}

/**
 * Returns whether a member has been unable to run for a while, for a reason that a Pod template could fix. A member
 * that waits for other members or catches up does not count, and neither does an agent that is only unreachable.
 */
function isBroken(observed: ObservedCluster): boolean {
  const { pods, statefulSet, nowMs } = observed;
  const lastedMs = Math.max(
    msInCondition(observed, 'Ready', 'False'),
    msInCondition(observed, 'Degraded', 'True'),
  );
  const isRefused = statefulSet?.problem !== undefined && pods.length < statefulSet.replicas;
  const cannotStart = (pod: ObservedPod): boolean => {
    const status = freshStatus(observed, pod);
    const staysWaiting =
      status !== undefined &&
      isOwnPodWaitReason(status.decision.reason) &&
      msInDecision(status) > BROKEN_AFTER_MS;
    return isIdle(observed, pod) && (staysWaiting || isStuck(observed, pod));
  };
  const isBrokenPod = (pod: ObservedPod): boolean =>
    pod.nodeName !== undefined &&
    !pod.deleting &&
    nowMs - pod.createdAtMs > BROKEN_AFTER_MS &&
    // A Pod on a lost node has neither a problem nor a fresh status.
    (pod.problem !== undefined || cannotStart(pod));
  return lastedMs > BROKEN_AFTER_MS && (isRefused || pods.some(isBrokenPod));
}

/** Returns for how long a condition has had this status, or 0 if it has another status. */
function msInCondition(
  { cluster, nowMs }: ObservedCluster,
  type: 'Ready' | 'Degraded',
  status: 'True' | 'False',
): number {
  const condition = findCondition(cluster.status, type);
  return condition?.status === status ? nowMs - Date.parse(condition.lastTransitionTime) : 0;
}
