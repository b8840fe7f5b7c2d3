import { quorumOf } from '../../../model/member.ts';
import { podNameOf } from '../../../model/naming.ts';
import type { Problem } from '../../../model/problem.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { formationOf } from '../members/formation.ts';
import { hasQuorum } from '../members/has-quorum.ts';
import { freshStatus, isHealthyVoter } from '../members/member-health.ts';
import { type ListedMember, mayVote, membershipOf } from '../members/membership.ts';
import { gapAt, nameGaps, ordinalsOf } from '../members/wholeness.ts';
import { isTooSmallToRoll } from './out-of-turn.ts';

/** How many Pods the StatefulSet shall have, and why not as many as the spec asks for. */
export type SizePlan = {
  readonly replicas: number;
  readonly blocked?: Problem<SizeReason>;
  /** When time alone changes this plan. */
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
 * When a kubelet has stopped a Pod, it sets the end of the grace period to now, in whole seconds, and then removes
 * the Pod.
 */
const LAST_MOMENTS_MS = 5_000;

/** On a busy node an etcd that serves may answer its agent late; only after this time is that a reason for alarm. */
const LATE_MS_MAX = 10_000;

/** The size if the spec does not name one. */
const SIZE_DEFAULT = 3;

/** The size that the spec asks for. */
export function wantedSize({ cluster }: Pick<ObservedCluster, 'cluster'>): number {
  return cluster.spec.size ?? SIZE_DEFAULT;
}

/**
 * The StatefulSet gets the wanted size at once, and the agents join and leave in turn. Exceptions:
 * - It does not shrink while a voter that stays is not healthy, because quorum could be lost with each member that
 *   leaves; nor while a member that leaves might not be removed and so keep its vote.
 * - It does not shrink below a quorum of the listed voters in one step. If no preStop hook could remove its member,
 *   the members that stay must be able to do it.
 * - It does not change while members run two versions, unless the rollout waits for a member that leaves.
 * - After hibernation all members start again before a smaller size takes effect.
 * - While a human has yet to decide about old data, every volume keeps its Pod, so that its content is known.
 *
 * Size 0 is hibernation: no member is removed, so it is always safe.
 */
export function planSize(observed: ObservedCluster, isVersionRolling: boolean): SizePlan {
  const wanted = wantedSize(observed);
  const current = observed.statefulSet?.replicas ?? 0;
  if (wanted > 0 && formationOf(observed) === 'Blocked') {
    return planSurvey(observed, wanted);
  }
  if (wanted === 0 || wanted === current) {
    return { replicas: wanted };
  }
  if (current === 0) {
    return planStart(observed, wanted);
  }
  const shrunk = wanted < current ? planShrink(observed, current, wanted) : { replicas: wanted };
  if (shrunk.blocked !== undefined && shrunk.replicas === current) {
    return shrunk;
  }
  const mixes = isVersionRolling && formationOf(observed) === 'Formed';
  if (mixes && !freesRollout(observed, wanted)) {
    return blocked(
      current,
      'UpgradeUnderWay',
      `Going from ${current} to ${wanted} once all members run the same version.`,
    );
  }
  return shrunk;
}

/**
 * Shrinks to a quorum of the listed voters first, and on from there. If a member that would stay in that step is not
 * healthy, all members leave at once, provided that a quorum is there for their hooks to remove them.
 */
function planShrink(observed: ObservedCluster, current: number, wanted: number): SizePlan {
  const next = stepTo(observed, current, wanted);
  const unsafe = whyNotShrink(observed, wanted);
  const unsafeStep = next === wanted || next === current ? unsafe : whyNotShrink(observed, next);
  if (unsafeStep === undefined) {
    return next === wanted
      ? { replicas: wanted }
      : blocked(next, 'ScalingInSteps', whyStep(current, next, wanted));
  }
  if (unsafe === undefined && hasQuorum(observed)) {
    return { replicas: wanted };
  }
  return (
    waitForLate(observed, current, wanted, unsafe === undefined ? next : wanted) ??
    blocked(current, 'ScaleInUnsafe', `Not going from ${current} to ${wanted}: ${unsafe ?? unsafeStep}`)
  );
}

/** The plan while the members that stay at `size` would all be healthy, had those answered that are late. */
function waitForLate(
  observed: ObservedCluster,
  current: number,
  wanted: number,
  size: number,
): SizePlan | undefined {
  const gaps = ordinalsOf(size).flatMap((ordinal) => gapAt(observed, ordinal));
  const untilMs = gaps.map(({ pod }) => (pod === undefined ? 0 : lateUntilMs(observed, pod)));
  return gaps.length > 0 && untilMs.every((ms) => ms > observed.nowMs)
    ? {
        ...blocked(
          current,
          'MembersBusy',
          `Going from ${current} to ${wanted} once ${nameGaps(gaps)} ${gaps.length === 1 ? 'answers' : 'answer'} again.`,
        ),
        againAtMs: Math.min(...untilMs),
      }
    : undefined;
}

/**
 * Until when an etcd that serves by its kubelet's word, and not by its agent's, may be no more than late; 0 if anything
 * else is wrong.
 */
function lateUntilMs(observed: ObservedCluster, pod: ObservedPod): number {
  const status = freshStatus(observed, pod);
  const isUnheard = status?.etcd.state === 'unresponsive' || status?.etcd.state === 'absent';
  return isUnheard && pod.ready && !pod.deleting ? Date.parse(status.decision.since) + LATE_MS_MAX : 0;
}

/**
 * The smallest size that leaves a quorum of the listed voters. Two voters need each other, so there is no step
 * between.
 */
function stepTo(observed: ObservedCluster, current: number, wanted: number): number {
  const ordinals = membershipOf(observed)
    .members.filter(mayVote)
    .map(({ ordinal }) => ordinal ?? Number.POSITIVE_INFINITY);
  const needed = ordinals.length <= 2 ? 0 : quorumOf(ordinals.length);
  const isEnough = (size: number): boolean => ordinals.filter((ordinal) => ordinal < size).length >= needed;
  return ordinalsOf(current).slice(wanted).find(isEnough) ?? current;
}

function whyStep(current: number, next: number, wanted: number): string {
  return next < current
    ? `Going from ${current} to ${wanted} by way of ${next}, so that the members that stay are always a quorum of those in the member list.`
    : `Going from ${current} to ${wanted} once the members that have left are removed from the member list.`;
}

/** A human who decides about old data has to know all of it, and only a Pod can look at a volume. */
function planSurvey(observed: ObservedCluster, wanted: number): SizePlan {
  const claimed = sizeOfClaims(observed);
  return claimed > wanted
    ? blocked(
        claimed,
        'SurveyingVolumes',
        `There are volumes up to that of ${observed.cluster.metadata.name}-${claimed - 1}. Each gets a Pod whose agent reads it, without starting etcd.`,
      )
    : { replicas: wanted };
}

function sizeOfClaims({ claims }: ObservedCluster): number {
  return Math.max(-1, ...claims.filter(({ deleting }) => !deleting).map(({ ordinal }) => ordinal)) + 1;
}

/** A first start, or the end of hibernation, where too few Pods would never reach a quorum. */
function planStart(observed: ObservedCluster, wanted: number): SizePlan {
  const before = formationOf(observed) === 'Formed' ? sizeBefore(observed) : 0;
  return before > wanted
    ? blocked(
        before,
        'ResumingMembers',
        `The cluster has members up to ${observed.cluster.metadata.name}-${before - 1}: all of them resume, then it shrinks to ${wanted}.`,
      )
    : { replicas: wanted };
}

/** The size at which every voter has its Pod. Without a member list, the volumes tell. */
function sizeBefore(observed: ObservedCluster): number {
  const { members, source } = membershipOf(observed);
  return source === 'nobody'
    ? sizeOfClaims(observed)
    : Math.max(-1, ...members.filter(mayVote).map(({ ordinal }) => ordinal ?? -1)) + 1;
}

/** Why a smaller size is not safe now, in a sentence. */
function whyNotShrink(observed: ObservedCluster, wanted: number): string | undefined {
  const { record } = observed;
  if (record.kind === 'present' && record.record.phase === 'Unformed') {
    return undefined;
  }
  if (record.kind === 'present' && record.record.phase === 'Forming') {
    const { ordinal } = record.record.seed;
    return ordinal < wanted
      ? undefined
      : `${podNameOf(observed.cluster.metadata.name, ordinal)} would be removed, and it is just forming the cluster.`;
  }
  const { members, source } = membershipOf(observed);
  const leaving = members.filter((member) => mayVote(member) && (member.ordinal ?? wanted) >= wanted);
  if (source === 'voter' && leaving.length === 0 && !anyVoterFrom(observed, wanted)) {
    return undefined;
  }
  const sick = ordinalsOf(wanted).flatMap((ordinal) => gapAt(observed, ordinal));
  if (sick.length > 0) {
    return `of the members that stay, ${nameGaps(sick)} ${sick.length === 1 ? 'is' : 'are'} not a healthy voter.`;
  }
  const lingering = leaving.filter((member) => mayLinger(observed, member)).map(({ name }) => name);
  return lingering.length < wanted
    ? undefined
    : `${lingering.join(', ')} would keep its vote, since its agent does not answer, and the ${wanted} that stay would be no quorum. Once its node is certainly off, delete its Pod by force.`;
}

/** Whether the agent of a Pod at this ordinal or above reports that its etcd votes. */
function anyVoterFrom(observed: ObservedCluster, ordinal: number): boolean {
  return observed.pods.some((pod) => {
    const etcd = freshStatus(observed, pod)?.etcd;
    return pod.ordinal >= ordinal && etcd?.state === 'running' && !etcd.isLearner;
  });
}

/**
 * Whether a member that leaves might keep its vote. Normally the leader's agent removes it once its Pod is gone. But
 * a Pod on a lost node may stay for ever; that is assumed if its agent does not answer after the grace period. A
 * member that has no Pod of this StatefulSet is removed by no agent.
 */
function mayLinger(observed: ObservedCluster, member: ListedMember): boolean {
  const pod = observed.pods.find((each) => each.ordinal === member.ordinal);
  if (pod === undefined) {
    return member.ordinal === undefined;
  }
  const isJustEnding = (pod.endsByMs ?? 0) + LAST_MOMENTS_MS >= observed.nowMs;
  return pod.nodeName !== undefined && freshStatus(observed, pod) === undefined && !isJustEnding;
}

/** Whether the rollout waits for a member that is about to leave, or for more members. */
function freesRollout(observed: ObservedCluster, wanted: number): boolean {
  const current = observed.statefulSet?.replicas ?? 0;
  if (wanted > current && isTooSmallToRoll(observed)) {
    return true;
  }
  return ordinalsOf(current)
    .slice(wanted)
    .some((ordinal) => {
      const pod = observed.pods.find((each) => each.ordinal === ordinal);
      return pod === undefined || !isHealthyVoter(observed, pod);
    });
}

function blocked(replicas: number, reason: SizeReason, message: string): SizePlan {
  return { replicas, blocked: { reason, message } };
}
