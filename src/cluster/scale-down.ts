/** The rule for removing members safely, which the operator, the etcd chart and the playground share. */

import { quorumOf } from '../model/member.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import type { Problem } from '../model/problem-reason-and-message.ts';
import { missingVoters } from '../model/voters-without-pods.ts';
import type { ObservedCluster, ObservedPod } from '../resources/read/observed-cluster.ts';
import { formatHealthGaps, hasQuorum, healthGapAt } from './members/find-unhealthy-members.ts';
import { type ListedMember, mayVote, membershipOf } from './members/last-known-member-list.ts';
import {
  agentReportsServing,
  freshStatus,
  isAnyMemberServing,
  isHealthyVoter,
  mayServe,
  msInDecision,
} from './members/member-health.ts';

/** The replica count for the StatefulSet, and the reason if it differs from the spec. */
export type SizePlan = {
  readonly replicas: number;
  readonly blocked?: Problem<SizeReason>;
  /** When a timeout changes this plan. */
  readonly againAtMs?: number;
};

type SizeReason =
  | 'ScaleInUnsafe'
  | 'ScalingInSteps'
  | 'MembersBusy'
  | 'UpgradeUnderWay'
  | 'ResumingMembers'
  | 'SurveyingVolumes';

/**
 * After a kubelet has stopped a Pod, it sets the end of the grace period to the current time, in whole seconds, and
 * then removes the Pod. This margin covers that interval.
 */
const POD_REMOVAL_MS = 5_000;

/**
 * On a busy node, a serving etcd may respond slowly to its agent. The delay is reported as a problem only after this
 * time.
 */
const SLOW_RESPONSE_MS_MAX = 10_000;

/** etcd rejects a removal until the voters have been connected for this long (`HealthInterval`). */
const CONNECTED_MS_MIN = 5_000;

/**
 * Brings back voters whose Pods have terminated before their removal, if the others have no quorum without them. This
 * happens if a remaining member is down for the entire grace period. The scale-down continues when that member is back.
 */
export function planReturn(observed: ObservedCluster, replicas: number): SizePlan | undefined {
  const withPods = [...ordinalsOf(replicas), ...observed.pods.map(({ ordinal }) => ordinal)];
  const missing = missingVoters(membershipOf(observed).members.filter(mayVote), withPods);
  return replicas === 0 || missing === undefined || isAnyMemberServing(observed, mayServe)
    ? undefined
    : blocked(
        missing.size,
        'ResumingMembers',
        `Starting ${missing.names.join(', ')} again, because the scale-down is incomplete and the other members have no quorum.`,
      );
}

/**
 * Lets stopping voters leave before a scale-up, if the others have no quorum without them. At the larger size, their
 * preStop hooks would keep them in the member list, and writes would fail until their new Pods have started.
 *
 * The etcd chart must not wait. Its scale-down ends only after these voters have left, so a revert finds them only if
 * they cannot leave, and Kubernetes may delete their volumes together with their Pods.
 */
export function planScaleUp(observed: ObservedCluster, current: number, desired: number): SizePlan {
  const { nowMs, pods, statefulSet } = observed;
  const needed = missingVoters(membershipOf(observed).members.filter(mayVote), ordinalsOf(current));
  // Until the StatefulSet controller has observed the smaller size, it may delete a Pod at any time.
  const mayBeDeleted = statefulSet?.updateRevision === null;
  const stopping = pods.filter(
    ({ name, endsByMs }) =>
      needed?.names.includes(name) && (endsByMs === undefined ? mayBeDeleted : endsByMs > nowMs),
  );
  const serving = pods.filter((pod) => mayServe(observed, pod) || agentReportsServing(observed, pod));
  const canLeave = serving.filter(({ ordinal }) => ordinal < current).length === current;
  if (stopping.length === 0 || !canLeave) {
    return { replicas: desired };
  }

  const message = `Waiting for ${stopping.map(({ name }) => name).join(', ')} to leave before scaling from ${current} to ${desired}, because a restart would interrupt the quorum.`;
  const againAtMs = stopping.find(({ deleting }) => deleting)?.endsByMs;
  return { ...blocked(current, 'MembersBusy', message), ...(againAtMs && { againAtMs }) };
}

/**
 * Scales down to a quorum of the listed voters first, and continues from there. If a member that would remain in that
 * step is unhealthy, all departing members leave at once, provided that a quorum exists so that their preStop hooks can
 * remove them.
 */
export function planScaleDown(observed: ObservedCluster, current: number, desired: number): SizePlan {
  const next = stepTo(observed, current, desired);
  const unsafe = whyNotShrink(observed, desired);
  const unsafeStep = next === desired || next === current ? unsafe : whyNotShrink(observed, next);
  if (unsafeStep === undefined) {
    return next === desired
      ? (waitUntilRemovable(observed, current, desired) ?? { replicas: desired })
      : blocked(next, 'ScalingInSteps', stepText(current, next, desired));
  }
  if (unsafe === undefined && hasQuorum(observed)) {
    return { replicas: desired };
  }
  return (
    waitForSlowMembers(observed, current, desired, unsafe === undefined ? next : desired) ??
    blocked(
      current,
      'ScaleInUnsafe',
      `Cannot safely scale down from ${current} to ${desired}: ${unsafe ?? unsafeStep}`,
    )
  );
}

/**
 * Keeps a voter that the quorum needs while etcd would reject its removal, because a short grace period could end
 * first. An interruption of the quorum changes the decision of every agent, so the oldest decision dates the connection.
 */
function waitUntilRemovable(
  observed: ObservedCluster,
  current: number,
  desired: number,
): SizePlan | undefined {
  const needed = missingVoters(membershipOf(observed).members.filter(mayVote), ordinalsOf(desired));
  const servingSinceMs = observed.pods.flatMap((pod) =>
    pod.agent.kind === 'heard' && isHealthyVoter(observed, pod)
      ? [pod.agent.reportedAtMs - msInDecision(pod.agent.status)]
      : [],
  );
  const againAtMs = Math.min(...servingSinceMs) + CONNECTED_MS_MIN;
  if (needed === undefined || servingSinceMs.length === 0 || againAtMs <= observed.nowMs) {
    return undefined;
  }

  const message = `Waiting until the voters have been connected for ${CONNECTED_MS_MIN / 1_000} s, so that etcd accepts the removal of ${needed.names.join(', ')}.`;
  return { ...blocked(current, 'MembersBusy', message), againAtMs };
}

/** Returns a plan that waits, if slow responses are the only problem of the members that remain at `size`. */
function waitForSlowMembers(
  observed: ObservedCluster,
  current: number,
  desired: number,
  size: number,
): SizePlan | undefined {
  const gaps = ordinalsOf(size).flatMap((ordinal) => healthGapAt(observed, ordinal));
  const untilMs = gaps.map(({ pod }) => (pod === undefined ? 0 : slowUntilMs(observed, pod)));
  return gaps.length > 0 && untilMs.every((ms) => ms > observed.nowMs)
    ? {
        ...blocked(
          current,
          'MembersBusy',
          `Waiting for ${formatHealthGaps(gaps)} to respond before scaling down from ${current} to ${desired}.`,
        ),
        againAtMs: Math.min(...untilMs),
      }
    : undefined;
}

/**
 * Returns until when an etcd that passes its readiness probe, but does not respond to its agent, counts as merely slow.
 * Returns 0 if the Pod has any other problem.
 */
function slowUntilMs(observed: ObservedCluster, pod: ObservedPod): number {
  const status = freshStatus(observed, pod);
  const isUnresponsive = status?.etcd.state === 'unresponsive' || status?.etcd.state === 'absent';
  return isUnresponsive && pod.ready && !pod.deleting
    ? Date.parse(status.decision.since) + SLOW_RESPONSE_MS_MAX
    : 0;
}

/** Returns the smallest size that leaves a quorum of the listed voters. Two voters have no intermediate step. */
function stepTo(observed: ObservedCluster, current: number, desired: number): number {
  const ordinals = membershipOf(observed)
    .members.filter(mayVote)
    .map(({ ordinal }) => ordinal ?? Number.POSITIVE_INFINITY);
  const needed = ordinals.length <= 2 ? 0 : quorumOf(ordinals.length);
  const isEnough = (size: number): boolean => ordinals.filter((ordinal) => ordinal < size).length >= needed;
  return ordinalsOf(current).slice(desired).find(isEnough) ?? current;
}

function stepText(current: number, next: number, desired: number): string {
  return next < current
    ? `Scaling down from ${current} to ${desired} in steps, first to ${next}, so that the remaining members always form a quorum of the member list.`
    : `Waiting for the departed members to be removed from the member list before scaling down from ${current} to ${desired}.`;
}

/** Returns why a smaller size is not safe now, as text that follows a colon. */
function whyNotShrink(observed: ObservedCluster, desired: number): string | undefined {
  const { record } = observed;
  if (record.kind === 'present' && record.record.phase === 'Unformed') {
    return undefined;
  }
  if (record.kind === 'present' && record.record.phase === 'Forming') {
    const { ordinal } = record.record.seed;
    return ordinal < desired
      ? undefined
      : `${podNameOf(observed.cluster.metadata.name, ordinal)} would be removed while it is bootstrapping the cluster.`;
  }
  const { members, source } = membershipOf(observed);
  const leaving = members.filter((member) => mayVote(member) && (member.ordinal ?? desired) >= desired);
  if (source === 'voter' && leaving.length === 0 && !anyVoterFrom(observed, desired)) {
    return undefined;
  }
  const unhealthy = ordinalsOf(desired).flatMap((ordinal) => healthGapAt(observed, ordinal));
  if (unhealthy.length > 0) {
    return `all remaining members must be healthy voters, but ${formatHealthGaps(unhealthy)} ${unhealthy.length === 1 ? 'is' : 'are'} not.`;
  }
  const lingering = leaving.filter((member) => mayKeepVote(observed, member)).map(({ name }) => name);
  return lingering.length < desired
    ? undefined
    : `${lingering.join(', ')} would stay in the member list because the agent is not responding, so the remaining members would not have quorum. After you confirm that the node is powered off, force-delete the Pod.`;
}

/** Returns whether the agent of any Pod at or above this ordinal reports that its etcd is a voter. */
function anyVoterFrom(observed: ObservedCluster, ordinal: number): boolean {
  return observed.pods.some((pod) => {
    const etcd = freshStatus(observed, pod)?.etcd;
    return pod.ordinal >= ordinal && etcd?.state === 'running' && !etcd.isLearner;
  });
}

/**
 * Returns whether a departing member might keep its vote. Normally the leader's agent removes the member after its Pod
 * is gone. But a Pod on a lost node can stay indefinitely, which is assumed if its agent does not respond after the
 * grace period. No agent removes a member that is not a Pod of this StatefulSet.
 */
function mayKeepVote(observed: ObservedCluster, member: ListedMember): boolean {
  const pod = observed.pods.find((each) => each.ordinal === member.ordinal);
  if (pod === undefined) {
    return member.ordinal === undefined;
  }
  const isTerminating = (pod.endsByMs ?? 0) + POD_REMOVAL_MS >= observed.nowMs;
  return pod.nodeName !== undefined && freshStatus(observed, pod) === undefined && !isTerminating;
}

export function blocked(replicas: number, reason: SizeReason, message: string): SizePlan {
  return { replicas, blocked: { reason, message } };
}
