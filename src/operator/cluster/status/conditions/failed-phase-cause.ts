/** Finds the cause of the phase `Failed`: a problem that blocks the cluster until manual intervention. */

import { ADOPT_ANNOTATION } from '../../../../api/annotations.ts';
import type { ConditionReason } from '../../../../api/condition-reasons.ts';
import { desiredSizeOf } from '../../../../cluster/desired-spec.ts';
import { formationOf, migrationOfCluster } from '../../../../cluster/members/cluster-formation-state.ts';
import { mayHaveVoted, membershipOf } from '../../../../cluster/members/last-known-member-list.ts';
import {
  freshStatus,
  isAnyMemberServing,
  mayServe,
  waitsWithoutData,
} from '../../../../cluster/members/member-health.ts';
import { findCondition } from '../../../../cluster/status-conditions.ts';
import { quorumOf } from '../../../../model/member.ts';
import type { Problem } from '../../../../model/problem-reason-and-message.ts';
import { restoreInEffect } from '../../../../resources/read/active-restore.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import type { Reconciled } from '../../plan/cluster-plan.ts';
import { planOldData } from '../../plan/plan-preexisting-data-handling.ts';
import { migrationFailureOf } from '../migration-status.ts';

/** Reasons for a blocked plan that are not failures, because the user requested them. */
const USER_REQUESTED: ReadonlySet<string> = new Set<ConditionReason>(['Deleting', 'Paused']);

/** Problems that a retry often solves. They fail a new cluster only if they last. */
export const OFTEN_TEMPORARY: ReadonlySet<string> = new Set<ConditionReason>([
  'CertificatesDelayed',
  'IssuerPending',
  'IssuerUnavailable',
]);

/**
 * Returns the cause of the failure, or undefined if the cluster has not failed. Without access to its certificates, the
 * operator applies nothing, so the remedy for any other cause has no effect until that access is granted.
 */
export function failureOf(observed: ObservedCluster, plan: Reconciled): Problem<ConditionReason> | undefined {
  const failure = firstFailureOf(observed, plan);
  const problem = plan.blocked === undefined ? plan.certificates?.problem : undefined;
  return failure !== undefined && problem?.reason === 'SecretsForbidden' ? problem : failure;
}

function firstFailureOf(
  observed: ObservedCluster,
  { blocked, problem, awaited, isLasting }: Reconciled,
): Problem<ConditionReason> | undefined {
  if (blocked !== undefined && !USER_REQUESTED.has(blocked.reason)) {
    return blocked;
  }
  if (problem !== undefined && observed.statefulSet === undefined) {
    if (!OFTEN_TEMPORARY.has(problem.reason) || isLasting === true || hadLasted(observed)) {
      return problem;
    }
  }
  if (awaited?.reason === 'SimilarVolumesFound') {
    return awaited;
  }
  return blocked?.reason === 'Deleting'
    ? undefined
    : (blockedFormation(observed) ??
        migrationFailureOf(observed, { ...(awaited && { awaited }) }) ??
        failedRestore(observed) ??
        unhandledLoss(observed) ??
        lostRecord(observed));
}

/** Returns whether the stored status reports a lasting problem, because a restarted operator does not know its age. */
function hadLasted(observed: ObservedCluster): boolean {
  const ready = findCondition(observed.cluster.status, 'Ready');
  return observed.cluster.status?.phase === 'Failed' && OFTEN_TEMPORARY.has(ready?.reason ?? '');
}

/** Returns a data loss unless a recovery is running, in which case no manual intervention is needed. */
function unhandledLoss(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const isSourceResponsible = (migrationOfCluster(observed)?.state ?? 'Retiring') !== 'Retiring';
  return restoreInEffect(observed) === undefined && !isSourceResponsible ? lossOfData(observed) : undefined;
}

/** Returns a problem if the restore of a new cluster finished before the seed received the data. */
function failedRestore({ record }: ObservedCluster): Problem<ConditionReason> | undefined {
  const present = record.kind === 'present' && record.record.phase !== 'Formed' ? record : undefined;
  const restore = present?.restores?.history.find(({ uid }) => uid === present.restore?.by);
  return restore === undefined
    ? undefined
    : {
        reason: 'RestoreFailed',
        message: `EtcdRestore ${restore.name} stopped with reason ${restore.reason} before this cluster received its data. Delete this cluster, and then restore again.`,
      };
}

function blockedFormation(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const { record } = observed;
  const plan = planOldData(observed);
  if (record.kind !== 'present' || record.record.phase !== 'Blocked' || plan.kind !== 'waiting') {
    return undefined;
  }
  // After the user has decided to adopt the data, the message starts with what blocks the adoption.
  const isAdopting = observed.cluster.metadata.annotations?.[ADOPT_ANNOTATION] !== undefined;
  return {
    reason: 'FormationBlocked',
    message: isAdopting ? plan.message : `${record.record.message} ${plan.message}`,
  };
}

/**
 * Returns a problem if no member is serving and so many voters have empty volumes that no quorum is possible. Only
 * voters count, because the volumes of members that have not joined yet are also empty.
 */
export function lossOfData(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const { pods } = observed;
  if (formationOf(observed) !== 'Formed' || desiredSizeOf(observed) === 0) {
    return undefined;
  }
  if (isAnyMemberServing(observed, mayServe) || restoreInEffect(observed)?.cutover !== undefined) {
    return undefined;
  }
  const empty = pods.filter((pod) => isEmpty(observed, pod)).map(({ name }) => name);
  const voters = votersKnown(observed, empty);
  const lost = empty.filter((name) => voters.includes(name));
  const remaining = voters.length - lost.length;
  const quorum = quorumOf(voters.length);
  return lost.length === 0 || remaining >= quorum
    ? undefined
    : {
        reason: 'TooManyVolumesEmpty',
        message: `The volume${lost.length === 1 ? '' : 's'} of ${lost.join(', ')} ${lost.length === 1 ? 'is' : 'are'} empty, so at most ${remaining} of ${voters.length} voting members can still have data, and quorum requires ${quorum}. The operator does not recover automatically. Bring back the original volumes, or see the QuorumLost condition for other recovery options.`,
      };
}

/** Returns whether the agent found the volume empty. An unreadable volume does not count as empty. */
function isEmpty(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return (
    status !== undefined &&
    waitsWithoutData(observed, status) &&
    status.decision.reason !== 'VolumeUnreadable'
  );
}

/**
 * Returns the names of the voters. Without a member list, the Pods count as voters only if all their volumes are empty.
 */
function votersKnown(observed: ObservedCluster, empty: readonly string[]): readonly string[] {
  const { members, source } = membershipOf(observed);
  if (source !== 'none') {
    return members.filter(mayHaveVoted).map(({ name }) => name);
  }
  return empty.length > 0 && empty.length === observed.statefulSet?.replicas ? empty : [];
}

/**
 * Returns a problem if the formation record is missing or unreadable and no member is serving. While members serve,
 * this is only a warning. A missing record is not a failure if the cluster ID is known or if there are no Pods yet,
 * because the operator is then about to create the record.
 */
function lostRecord(observed: ObservedCluster): Problem<ConditionReason> | undefined {
  const { record, pods } = observed;
  const isLost =
    record.kind === 'unreadable' ||
    (record.kind === 'absent' && pods.length > 0 && formationOf(observed) === 'unknown');
  return isLost && desiredSizeOf(observed) > 0 && !pods.some((pod) => mayServe(observed, pod))
    ? { reason: 'FormationUnknown', message: recordRemedy(observed) }
    : undefined;
}

/** Returns the message for a missing or unreadable formation record, including what to do. */
export function recordRemedy({ cluster, record }: ObservedCluster): string {
  const { clusterID } = cluster.status ?? {};
  const isMissing = record.kind !== 'unreadable';
  const state = isMissing ? 'is missing' : `cannot be read (${record.why})`;
  const effect = isMissing
    ? 'cannot start'
    : 'may be unable to start, and the operator changes only certificates and users';
  // Deleting the ConfigMap would also discard its valid entries, such as the history of restores.
  const remedy =
    !isMissing && record.valid !== undefined
      ? 'Correct that entry. If a later release wrote it, upgrade the operator again'
      : remedyFor(clusterID, isMissing);
  return `The formation record (ConfigMap ${cluster.metadata.name}-formation) ${state}, so members without data ${effect}. ${remedy}.`;
}

function remedyFor(clusterID: string | undefined, isMissing: boolean): string {
  if (clusterID !== undefined) {
    return isMissing
      ? `The operator re-creates the ConfigMap for cluster ID ${clusterID}`
      : `Correct the ConfigMap, or delete it; the operator then re-creates it for cluster ID ${clusterID}`;
  }
  return isMissing
    ? 'Re-create the ConfigMap manually. If the cluster has data, use phase Formed and the cluster ID. Use phase Unformed only if the cluster never had data'
    : 'Correct the ConfigMap. If the cluster never had data, you can instead delete both the ConfigMap and the StatefulSet';
}
