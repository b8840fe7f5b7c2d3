import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { mayVote, membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import type { SizePlan } from '../../../cluster/scale-down.ts';
import { blocked, planReturn, planScaleDown, planScaleUp } from '../../../cluster/scale-down.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../../model/etcd-version.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * Plans the replica count. The StatefulSet normally gets the desired size immediately, and the agents join and leave
 * one at a time. The exceptions are:
 * - No scale-down while a remaining voter is unhealthy, because each departure could lose quorum, or while a departing
 *   member might not be removed from the member list and so would keep its vote.
 * - No single step below a quorum of the listed voters. If the preStop hooks fail to remove their members, the
 *   remaining members must be able to remove them.
 * - A voter that was not removed gets its Pod back if the quorum needs its vote.
 * - No scale-up while a voter that the quorum needs is leaving.
 * - No scale-down that would complete a reverted upgrade, by removing the last members of the older version.
 * - After hibernation, all members start again before a smaller size takes effect.
 * - Until the user has decided what to do with old data, every volume has a Pod that reports its contents.
 *
 * Size 0 is hibernation. It removes no member, so it is always safe.
 */
export function planReplicaCount(observed: ObservedCluster, version: EtcdVersion): SizePlan {
  const desired = desiredSizeOf(observed);
  const current = observed.statefulSet?.replicas ?? 0;
  if (desired > 0 && formationOf(observed) === 'Blocked') {
    return planSurvey(observed, desired);
  }

  const returning = desired > 0 && current > 0 && planReturn(observed, Math.max(current, desired));
  if (returning) {
    return returning;
  }

  if (desired === 0 || desired === current) {
    return { replicas: desired };
  }
  if (current === 0) {
    return planStart(observed, desired);
  }

  if (desired > current) {
    return planScaleUp(observed, current, desired);
  }

  const remaining = observed.pods.filter(({ ordinal }) => ordinal < desired);
  const areAllNewer =
    remaining.length > 0 && remaining.every((pod) => (pod.version?.minor ?? 0) > version.minor);
  const message = `Waiting for a remaining member to return to etcd ${formatEtcdVersion(version)} before scaling from ${current} to ${desired}.`;
  return areAllNewer && formationOf(observed) === 'Formed'
    ? blocked(current, 'UpgradeUnderWay', message)
    : planScaleDown(observed, current, desired);
}

/**
 * Gives every old volume a Pod. The user must know all old data to decide about it, and only a Pod can read a volume.
 */
function planSurvey(observed: ObservedCluster, desired: number): SizePlan {
  const claimed = sizeOfClaims(observed);
  return claimed > desired
    ? blocked(
        claimed,
        'SurveyingVolumes',
        `Checking the existing volumes for old etcd data, up to the volume of ${observed.cluster.metadata.name}-${claimed - 1}. Each volume gets a Pod whose agent reads it without starting etcd.`,
      )
    : { replicas: desired };
}

function sizeOfClaims({ claims }: ObservedCluster): number {
  return Math.max(-1, ...claims.filter(({ deleting }) => !deleting).map(({ ordinal }) => ordinal)) + 1;
}

/** Plans a first start, or the end of hibernation, when too few Pods would never reach a quorum. */
function planStart(observed: ObservedCluster, desired: number): SizePlan {
  const before = formationOf(observed) === 'Formed' ? sizeBefore(observed) : 0;
  return before > desired
    ? blocked(
        before,
        'ResumingMembers',
        `Resuming all existing members, up to ${observed.cluster.metadata.name}-${before - 1}, before scaling down to ${desired}.`,
      )
    : { replicas: desired };
}

/** Returns the size at which every voter has a Pod. Without a member list, the PVCs determine the size. */
function sizeBefore(observed: ObservedCluster): number {
  const { members, source } = membershipOf(observed);
  return source === 'none'
    ? sizeOfClaims(observed)
    : Math.max(-1, ...members.filter(mayVote).map(({ ordinal }) => ordinal ?? -1)) + 1;
}
