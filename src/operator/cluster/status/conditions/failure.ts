/** Why a cluster cannot go on until a human does something. This is the cause of the phase `Failed`. */

import type { ConditionReason } from '../../../../api/condition-reasons.ts';
import { quorumOf } from '../../../../model/member.ts';
import type { Problem } from '../../../../model/problem.ts';
import { restoreInEffect } from '../../../../resources/read/active-restore.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import { formationOf } from '../../members/formation.ts';
import { anybodyServes, freshStatus, mayServe, waitsWithoutData } from '../../members/member-health.ts';
import { mayHaveVoted, membershipOf } from '../../members/membership.ts';
import { planOldData } from '../../plan/old-data.ts';
import { wantedSize } from '../../plan/plan-size.ts';
import type { Reconciled } from '../../plan/reconcile-result.ts';

/** Reasons for a blocked plan that are no failure, since somebody asked for them. */
const ASKED_FOR: ReadonlySet<string> = new Set<ConditionReason>(['Deleting', 'Paused']);

/** The cause; undefined if there is none, or none any more. */
export function failureOf(
  observed: ObservedCluster,
  { blocked, problem }: Reconciled,
): Problem<ConditionReason> | undefined {
  if (blocked !== undefined && !ASKED_FOR.has(blocked.reason)) {
    return blocked;
  }
  if (problem !== undefined && observed.statefulSet === undefined) {
    return problem;
  }
  return blocked?.reason === 'Deleting'
    ? undefined
    : (blockedFormation(observed) ??
        failedRestore(observed) ??
        unhandledLoss(observed) ??
        lostRecord(observed));
}

/** While a recovery is running, no manual intervention is needed. */
function unhandledLoss(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  return restoreInEffect(observed) === undefined ? lossOfData(observed) : undefined;
}

/** The restore of a new cluster has ended before the seed took the data. */
function failedRestore({ record }: ObservedCluster): Problem<ConditionReason> | undefined {
  const present = record.kind === 'present' && record.record.phase !== 'Formed' ? record : undefined;
  const restore = present?.restores?.history.find(({ uid }) => uid === present.restore?.by);
  return restore === undefined
    ? undefined
    : {
        reason: 'RestoreFailed',
        message: `EtcdRestore ${restore.name} ended with ${restore.reason} before this cluster received its data. Delete this cluster, and restore again.`,
      };
}

function blockedFormation(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const { record } = observed;
  const plan = planOldData(observed);
  if (record.kind !== 'present' || record.record.phase !== 'Blocked' || plan.kind !== 'waiting') {
    return undefined;
  }
  return { reason: 'FormationBlocked', message: `${record.record.message} ${plan.message}` };
}

/**
 * So many voters have empty volumes that no quorum is left, and no member serves. Only voters count, since the
 * volumes of members that have yet to join are empty, too.
 */
export function lossOfData(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const { pods } = observed;
  if (formationOf(observed) !== 'Formed' || wantedSize(observed) === 0) {
    return undefined;
  }
  if (anybodyServes(observed, mayServe) || restoreInEffect(observed)?.cutover !== undefined) {
    return undefined;
  }
  const empty = pods.filter((pod) => isEmpty(observed, pod)).map(({ name }) => name);
  const voters = votersKnown(observed, empty);
  const lost = empty.filter((name) => voters.includes(name));
  const kept = voters.length - lost.length;
  const quorum = quorumOf(voters.length);
  return lost.length === 0 || kept >= quorum
    ? undefined
    : {
        reason: 'TooManyVolumesEmpty',
        message: `The volume${lost.length === 1 ? '' : 's'} of ${lost.join(', ')} ${lost.length === 1 ? 'is' : 'are'} empty: ${kept} of ${voters.length} voters can still have data, and ${quorum} are a quorum. Nothing is changed: bring the volumes back, or see the condition QuorumLost for the other ways on.`,
      };
}

/** Whether the agent has found the volume empty. A volume that cannot be read is not empty. */
function isEmpty(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return (
    status !== undefined &&
    waitsWithoutData(observed, status) &&
    status.decision.reason !== 'VolumeUnreadable'
  );
}

/** Without a member list, everything is lost if the volumes of all Pods are empty. */
function votersKnown(observed: ObservedCluster, empty: readonly string[]): readonly string[] {
  const { members, source } = membershipOf(observed);
  if (source !== 'nobody') {
    return members.filter(mayHaveVoted).map(({ name }) => name);
  }
  return empty.length > 0 && empty.length === observed.statefulSet?.replicas ? empty : [];
}

/**
 * The formation record is missing or cannot be read, and no member serves. While members serve, this is only a
 * warning. A missing record is no failure if the cluster ID is known, because it is then created again, nor before
 * there are Pods, because it is then about to be created.
 */
function lostRecord(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const { record, pods } = observed;
  const isLost =
    record.kind === 'unreadable' ||
    (record.kind === 'absent' && pods.length > 0 && formationOf(observed) === 'unknown');
  return isLost && wantedSize(observed) > 0 && !pods.some((pod) => mayServe(observed, pod))
    ? { reason: 'FormationUnknown', message: recordRemedy(observed) }
    : undefined;
}

/** What to do about a formation record that is missing or cannot be read. */
export function recordRemedy({ cluster, record }: ObservedCluster): string {
  const { clusterID } = cluster.status ?? {};
  const isGone = record.kind !== 'unreadable';
  const why = isGone ? 'it is missing' : record.why;
  return `The formation record, ConfigMap ${cluster.metadata.name}-formation, cannot be used (${why}), so no member without data can start: ${remedyFor(clusterID, isGone)}.`;
}

function remedyFor(clusterID: string | undefined, isGone: boolean): string {
  if (clusterID !== undefined) {
    return isGone
      ? `it is created again for cluster ${clusterID}`
      : `delete it, and it is created again for cluster ${clusterID}`;
  }
  return isGone
    ? 'write it again, Formed with the cluster ID where there is data, Unformed only where there never was any'
    : 'correct it, or delete it together with the StatefulSet where there never was any data';
}
