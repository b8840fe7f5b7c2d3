/** The plan for one reconcile: the desired state of a cluster's objects, and the Pod to replace. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { SizePlan } from '../../../cluster/scale-down.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { isFrozenForRestore } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { isFrozenForMigration, migrationSizeOf } from './plan-migration.ts';
import { planSize } from './plan-replica-count.ts';
import { planRollout, type RolloutPlan } from './plan-rollout.ts';
import { isVersionRolling, planVersion, type VersionPlan, versionToReplace } from './plan-version.ts';
import { whyBlocked } from './why-reconcile-is-blocked.ts';

export type ClusterPlan = {
  /** Why no changes are applied. If set, the rest of the plan only repeats the current state. */
  readonly blocked: Problem<ConditionReason> | undefined;
  readonly size: SizePlan;
  readonly version: VersionPlan;
  readonly rollout: RolloutPlan;
};

/** Plans one reconcile. `unbuildable` is the problem that prevents building objects from the spec, if there is one. */
export function planCluster(observed: ObservedCluster, unbuildable?: Problem<ConditionReason>): ClusterPlan {
  const blocked = whyBlocked(observed, unbuildable);
  const version = planVersion(observed);
  const rollout = planRollout(observed, version.restart);
  if (blocked !== undefined || isFrozenForRestore(observed)) {
    return {
      blocked,
      size: { replicas: observed.statefulSet?.replicas ?? 0 },
      version: unchangedVersion(observed, version),
      rollout: withoutReplacing(rollout, blocked?.message ?? 'Waiting for the restore to finish.'),
    };
  }
  if (isFrozenForMigration(observed)) {
    const size = { replicas: migrationSizeOf(observed) };
    return { blocked, size, version: unchangedVersion(observed, version), rollout };
  }
  const isRevised = versionToReplace(observed, version) !== undefined;
  return {
    blocked,
    size: planSize(observed, isVersionRolling(observed)),
    version,
    // A Pod that is created now could still get the old template.
    rollout: isRevised
      ? withoutReplacing(rollout, 'Waiting for the Pod template to be updated to the new etcd version.')
      : rollout,
  };
}

function withoutReplacing(rollout: RolloutPlan, message: string): RolloutPlan {
  return rollout.kind === 'replace' ? { kind: 'waiting', message } : rollout;
}

function unchangedVersion(
  { statefulSet }: ObservedCluster,
  { version, desiredVersion: desired, running }: VersionPlan,
): VersionPlan {
  return { version: statefulSet?.templateVersion ?? running ?? version, desiredVersion: desired, running };
}
