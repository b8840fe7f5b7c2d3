import { isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck } from '../../../cluster/members/describe-pod-state.ts';
import {
  DOWN_MS,
  formatHealthGaps,
  type HealthGap,
  hasStalePeerUrl,
  healthGapsOf,
  outageDeadlineMs,
  serviceOf,
} from '../../../cluster/members/find-unhealthy-members.ts';
import {
  isListedVoter,
  mayHaveVoted,
  membershipOf,
} from '../../../cluster/members/last-known-member-list.ts';
import {
  agentReportsServing,
  freshStatus,
  freshStatuses,
  isMember,
  lastStatus,
  leaderIdOf,
  msInDecision,
  noReportSinceMs,
  reportsServing,
} from '../../../cluster/members/member-health.ts';
import type { Reason } from '../../../model/agent-decision-reasons.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from '../../../model/member.ts';
import { isDataMismatchReason } from '../../../resources/diagnosis/classify-agent-reasons.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { isFrozenForMigration, whyMigrationKeepsPod } from './plan-migration.ts';

/** The Pod to replace next so that it gets the current template. */
export type RolloutPlan =
  | { readonly kind: 'complete' }
  /** Kubernetes has not reported the revision of the current template yet. */
  | { readonly kind: 'unseen' }
  | { readonly kind: 'replace'; readonly pod: ObservedPod; readonly message: string }
  | {
      readonly kind: 'waiting';
      readonly message: string;
      /** When a timeout may change this plan. */
      readonly againAtMs?: number;
    };

/**
 * Replaces one Pod at a time: followers first and the leader last, each only when the cluster is fully healthy again. A
 * corrected template does not wait for the Pods that the previous template broke (see `findEarlyReplacement`), or for
 * members that cannot join until the others are replaced.
 *
 * @param restart Pods to replace although they have the current template
 */
export function planRollout(observed: ObservedCluster, restart: readonly ObservedPod[] = []): RolloutPlan {
  const { statefulSet, pods } = observed;
  if (statefulSet === undefined || statefulSet.replicas === 0) {
    return { kind: 'complete' };
  }
  const { updateRevision, replicas } = statefulSet;
  if (updateRevision === null || statefulSet.deleting) {
    return { kind: 'unseen' };
  }

  const outdated = pods.filter((pod) => pod.ordinal < replicas && pod.revision !== updateRevision);
  const broken = findEarlyReplacement(observed, outdated);
  if (broken !== undefined) {
    return replace(
      broken,
      OUTDATED,
      'The Pod is unhealthy, so the rollout does not wait for the other members',
    );
  }

  const [due, why] = outdated.length > 0 ? [outdated, OUTDATED] : [restart, TOO_OLD];
  const next = followersFirst(observed, due)[0];
  if (next === undefined) {
    return { kind: 'complete' };
  }

  const waits = isFrozenForMigration(observed)
    ? whyMigrationKeepsPod(observed, next)
    : whyNotNext(observed, due);
  if (waits === undefined) {
    return replace(next, why, whyIsNext(observed, next));
  }
  const againAtMs = nextEarlyReplacementMs(observed, due);
  const again = againAtMs === undefined ? {} : { againAtMs };
  return { kind: 'waiting', message: `${pendingText(due)} to be replaced; ${waits}.`, ...again };
}

/** Returns the rollout without a replacement, for this reason. With `except`, an unusable Pod is still replaced. */
export function holdRollout(
  rollout: RolloutPlan,
  message: string,
  except?: (pod: ObservedPod) => boolean,
): RolloutPlan {
  return rollout.kind === 'replace' && except?.(rollout.pod) !== true
    ? { kind: 'waiting', message }
    : rollout;
}

/**
 * Plans the rollout while a restore has stopped the members. Only a Pod that Kubernetes cannot run is replaced, and
 * never one that may have ephemeral data.
 */
export function planRolloutDuringRestore(observed: ObservedCluster): RolloutPlan {
  const rollout = planRollout(observed);
  const stuck = observed.pods.find(
    ({ revision, problem, deleting, nodeName }) =>
      revision !== observed.statefulSet?.updateRevision &&
      problem !== undefined &&
      !deleting &&
      (nodeName === undefined || !isEphemeral(observed)),
  );
  return stuck !== undefined && isRollingOut(rollout)
    ? replace(stuck, OUTDATED, 'The Pod cannot run, and the restore waits for it')
    : holdRollout(rollout, 'Waiting for the restore to finish.');
}

/** The purpose of a replacement, as a phrase that follows the Pod name. */
const OUTDATED = 'to apply the current Pod template';
const TOO_OLD = 'to convert the etcd 3.5 entries in its WAL';

/** Returns whether some Pods still have to be replaced. */
export function isRollingOut({ kind }: RolloutPlan): boolean {
  return kind === 'replace' || kind === 'waiting';
}

/** Returns why no voter may be restarted now, as a clause. */
function whyNotNext(observed: ObservedCluster, due: readonly ObservedPod[]): string | undefined {
  const gaps = healthGapsOf(observed).filter((gap) => !cannotJoinYet(observed, gap, due));
  if (gaps.length > 0) {
    return `waiting for ${formatHealthGaps(gaps)}`;
  }
  if (isTooSmallToRoll(observed)) {
    return `the rollout is blocked because a cluster this small would lose its ephemeral data when a Pod is replaced. Set spec.size to ${FAULT_TOLERANT_VOTERS_MIN} first`;
  }
  const statuses = freshStatuses(observed);
  const differs = statuses.find(({ decision }) => isDataMismatchReason(decision.reason))?.decision;
  if (differs !== undefined) {
    return `the rollout is blocked because the members have inconsistent data (${differs.reason})`;
  }
  const leaders = new Set(statuses.flatMap(({ etcd }) => etcd.leaderId ?? []));
  return leaders.size > 1 ? 'waiting for the members to agree on a leader' : undefined;
}

/**
 * Returns whether a new member can join only after the `due` Pods are replaced, because those Pods use DNS names in
 * another domain that does not resolve. The new member's own names are valid, because an agent registers its member
 * only after they are published.
 */
function cannotJoinYet(
  observed: ObservedCluster,
  { name, pod }: HealthGap,
  due: readonly ObservedPod[],
): boolean {
  const status = pod === undefined || due.includes(pod) ? undefined : freshStatus(observed, pod);
  if (
    status === undefined ||
    isListedVoter(observed, name) ||
    !REGISTERING_REASONS.has(status.decision.reason)
  ) {
    return false;
  }
  const services = due.flatMap((each) => lastStatus(each)?.peerUrl ?? []).map(serviceOf);
  return services.some((service) => service !== serviceOf(status.peerUrl));
}

/** The reasons that an agent reports when its member is about to register with a leader. */
const REGISTERING_REASONS: ReadonlySet<string> = new Set<Reason>([
  'PeerUrlDiffers',
  'NotListed',
  'LeaderDisagrees',
]);

/** Sorts followers by descending ordinal, with the leader last. */
function followersFirst(observed: ObservedCluster, pods: readonly ObservedPod[]): readonly ObservedPod[] {
  const leader = leaderIdOf(observed);
  const rank = (pod: ObservedPod): number => (isMember(observed, pod, leader) ? -1 : pod.ordinal);
  return pods.toSorted((a, b) => rank(b) - rank(a));
}

function whyIsNext(observed: ObservedCluster, pod: ObservedPod): string {
  if (observed.pods.length < FAULT_TOLERANT_VOTERS_MIN) {
    return 'With so few members, the cluster has no quorum until the Pod is back';
  }
  return isMember(observed, pod, leaderIdOf(observed))
    ? 'This member is the leader, which is replaced last'
    : 'Followers are replaced before the leader';
}

function replace(pod: ObservedPod, purpose: string, whyNow: string): RolloutPlan {
  return { kind: 'replace', pod, message: `Replacing Pod ${pod.name} ${purpose}. ${whyNow}.` };
}

function pendingText({ length }: readonly ObservedPod[]): string {
  return length === 1 ? '1 Pod still needs' : `${length} Pods still need`;
}

// Selects Pods that a rollout may replace although the cluster is not fully healthy. A corrected template must not wait
// for the Pods that only the correction can fix. A broken template must not take down more than the first member that
// receives it.

/** Scheduling, attaching volumes and pulling images take less time than this. */
const START_MS_MAX = 600_000;
/** Only the agent's next report can show that it has made no progress, so checking more often is useless. */
const REPORT_CHECK_MS = 5_000;

/**
 * Returns the first of the `outdated` Pods that may be replaced now:
 * - a joining member that is not running, because nothing is lost;
 * - the only unhealthy Pod in the cluster;
 * - a voter that is stuck or has been down for a long time, unless an already replaced Pod is also stuck.
 *
 * The last case does not apply to ephemeral storage, because the volume may hold the last copy of a voter's data.
 */
function findEarlyReplacement(
  observed: ObservedCluster,
  outdated: readonly ObservedPod[],
): ObservedPod | undefined {
  const candidates = outdated.filter((pod) => !pod.deleting).toReversed();
  const newcomer = candidates.find(
    (pod) => (newcomerDeadlineMs(observed, pod) ?? Number.POSITIVE_INFINITY) <= observed.nowMs,
  );
  if (newcomer !== undefined) {
    return newcomer;
  }
  const gaps = healthGapsOf(observed);
  const only = gaps.length === 1 ? candidates.find((pod) => pod === gaps[0]?.pod) : undefined;
  if (only !== undefined && isBroken(observed, only) && !isTooSmallToRoll(observed)) {
    return only;
  }
  const replaced = observed.pods.filter((pod) => !outdated.includes(pod));
  return isEphemeral(observed) || replaced.some((pod) => isStuck(observed, pod))
    ? undefined
    : candidates.find(
        (pod) => (recoveryDeadlineMs(observed, pod) ?? Number.POSITIVE_INFINITY) <= observed.nowMs,
      );
}

/**
 * Returns when a Pod without a running member may be replaced. The member may have become a voter since the last report.
 * A small ephemeral cluster could then lose its quorum permanently, so the Pod must be known to make no
 * progress. The window that remains is the time between the agent's next step and the arrival of its report.
 */
function newcomerDeadlineMs(observed: ObservedCluster, pod: ObservedPod): number | undefined {
  if (!isNewcomer(observed, pod) || !isIdle(observed, pod)) {
    return undefined;
  }
  const keepsQuorum = voterCountOf(observed) > 1 && healthGapsOf(observed).length === 1;
  if (!isTooSmallToRoll(observed) || keepsQuorum || isStuck(observed, pod)) {
    return observed.nowMs;
  }
  const status = freshStatus(observed, pod);
  if (status === undefined) {
    const sinceMs = pod.podIP === undefined ? pod.createdAtMs : noReportSinceMs(pod);
    return sinceMs === undefined
      ? undefined
      : sinceMs + (pod.nodeName === undefined ? DOWN_MS : START_MS_MAX);
  }
  const leftMs = DOWN_MS - msInDecision(status);
  return observed.nowMs + (leftMs <= 0 ? 0 : Math.max(leftMs, REPORT_CHECK_MS));
}

/**
 * Returns whether the Pod has no voter. An ephemeral volume is deleted with its Pod, so a member list that is missing or
 * may be outdated is not enough.
 */
function isNewcomer(observed: ObservedCluster, pod: ObservedPod): boolean {
  const { source } = membershipOf(observed);
  const isProven = source === 'voter' || (source !== 'none' && freshStatus(observed, pod)?.hasData === false);
  const losesNothing = isProven || !isEphemeral(observed) || formationOf(observed) !== 'Formed';
  return losesNothing && !isListedVoter(observed, pod.name);
}

/** Returns when a timeout next allows one of the `outdated` Pods to be replaced early. */
function nextEarlyReplacementMs(
  observed: ObservedCluster,
  outdated: readonly ObservedPod[],
): number | undefined {
  const laterMs = outdated
    .flatMap((pod) => newcomerDeadlineMs(observed, pod) ?? recoveryDeadlineMs(observed, pod) ?? [])
    .filter((ms) => ms > observed.nowMs);
  return laterMs.length === 0 ? undefined : Math.min(...laterMs);
}

/** Returns the time after which a member that is not serving is no longer expected to recover on its own. */
function recoveryDeadlineMs(observed: ObservedCluster, pod: ObservedPod): number | undefined {
  if (isIdle(observed, pod) && isStuck(observed, pod)) {
    return observed.nowMs;
  }
  const status = freshStatus(observed, pod);
  // A newly started agent reports `absent` until it has checked etcd.
  if (
    pod.ready ||
    status === undefined ||
    status.etcd.state === 'absent' ||
    reportsServing(observed, status)
  ) {
    return undefined;
  }
  // While members cannot elect a leader, their decisions keep changing, so prefer the time of the Available condition.
  return outageDeadlineMs(observed) ?? Date.parse(status.decision.since) + DOWN_MS;
}

/**
 * Returns whether etcd is not running or is waiting for its configuration, so that replacing the Pod interrupts
 * nothing.
 */
export function isIdle(observed: ObservedCluster, pod: ObservedPod): boolean {
  const state = freshStatus(observed, pod)?.etcd.state;
  return !pod.ready && (!pod.etcdRuns || state === 'at-gate' || state === 'gate-unusable');
}

/**
 * Returns whether the Pod is unhealthy. A single failed probe or a restarting agent does not justify an early
 * replacement.
 */
function isBroken(observed: ObservedCluster, pod: ObservedPod): boolean {
  const seemsToServe = pod.ready || agentReportsServing(observed, pod);
  return pod.problem !== undefined || !seemsToServe || hasStalePeerUrl(observed, pod);
}

/** Returns whether replacing a voter's Pod would delete data that no remaining quorum could restore. */
export function isTooSmallToRoll(observed: ObservedCluster): boolean {
  return (
    isEphemeral(observed) &&
    formationOf(observed) === 'Formed' &&
    voterCountOf(observed) < FAULT_TOLERANT_VOTERS_MIN
  );
}

function voterCountOf(observed: ObservedCluster): number {
  return membershipOf(observed).members.filter(mayHaveVoted).length;
}
