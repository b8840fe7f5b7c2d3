/** Decides whether a cluster must wait for its turn before it gets the Pod template of this operator (ADR 0022). */

import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck } from '../../../cluster/members/describe-pod-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import type { AppliedBy } from '../../../resources/applied-by-annotation.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { isMigrating } from './plan-migration.ts';
import { isRollingOut, isTooSmallToRoll } from './plan-rollout.ts';
import { volumesToDelete } from './volumes-to-delete-after-scale-down.ts';

export type UpgradeNeed =
  /** The StatefulSet is applied without a turn. */
  | 'none'
  /** The cluster has a turn, and keeps it until every member serves with the current template. */
  | 'rolling'
  /** The cluster has a turn, and one of its members is stuck. */
  | 'failing'
  /** The cluster is healthy and needs a turn. */
  | 'ready'
  /** The cluster needs a turn, but could not use it now. */
  | 'unhealthy';

export type UpgradeFacts = {
  readonly desired: Omit<AppliedBy, 'hasTurn'>;
  /** What the StatefulSet was built from. A field is undefined if it is unknown. */
  readonly applied: { readonly [field in keyof AppliedBy]?: AppliedBy[field] | undefined };
};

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
    return observed.pods.some((pod) => isStuck(observed, pod)) ? 'failing' : 'rolling';
  }
  if (
    isCurrent ||
    applied.inputs !== desired.inputs ||
    hasOtherWork(observed, plan) ||
    needsRepair(observed)
  ) {
    return 'none';
  }
  return isSettled(observed) ? 'ready' : 'unhealthy';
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

/** Returns whether the new template may be the fix. It cannot fix a Pod that has lost its node or finds none. */
function needsRepair(observed: ObservedCluster): boolean {
  const { pods, statefulSet } = observed;
  return (
    statefulSet?.problem !== undefined ||
    !pods.some(({ ready }) => ready) ||
    pods.some((pod) => pod.nodeName !== undefined && !pod.deleting && isStuck(observed, pod))
  );
}
