/** What the objects of one cluster are to be, and which Pod is to be replaced: all that one reconcile carries out. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem.ts';
import { isFrozenForRestore } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { planRollout, type RolloutPlan } from './plan-rollout.ts';
import { planSize, type SizePlan } from './plan-size.ts';
import { isSameVersion, isVersionRolling, planVersion, type VersionPlan } from './plan-version.ts';
import { whyBlocked } from './why-blocked.ts';

export type ClusterPlan = {
  /** Why nothing is changed. The rest of the plan then only repeats what there is. */
  readonly blocked: Problem<ConditionReason> | undefined;
  readonly size: SizePlan;
  readonly version: VersionPlan;
  readonly rollout: RolloutPlan;
};

/** Plans one reconcile; `unbuildable` is why no object can be built from this spec. */
export function planCluster(observed: ObservedCluster, unbuildable?: Problem<ConditionReason>): ClusterPlan {
  const blocked = whyBlocked(observed, unbuildable);
  const version = planVersion(observed);
  const rollout = planRollout(observed, version.restart);
  if (blocked !== undefined || isFrozenForRestore(observed)) {
    return {
      blocked,
      size: { replicas: observed.statefulSet?.replicas ?? 0 },
      version: asItIs(observed, version),
      rollout: withoutReplacing(rollout, blocked?.message ?? 'Waiting for the restore to finish.'),
    };
  }
  const template = observed.statefulSet?.templateVersion;
  const isRevised = template !== undefined && !isSameVersion(template, version.version);
  return {
    blocked,
    size: planSize(observed, isVersionRolling(observed)),
    version,
    // A Pod that is created now could still get the old template.
    rollout: isRevised ? withoutReplacing(rollout, 'The template gets another version first.') : rollout,
  };
}

function withoutReplacing(rollout: RolloutPlan, message: string): RolloutPlan {
  return rollout.kind === 'replace' ? { kind: 'waiting', message } : rollout;
}

function asItIs({ statefulSet }: ObservedCluster, { version, wanted, running }: VersionPlan): VersionPlan {
  return { version: statefulSet?.templateVersion ?? running ?? version, wanted, running };
}
