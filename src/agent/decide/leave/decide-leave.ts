/**
 * What the preStop hook of the etcd container does. Kubernetes gives no reason for a stop, so only one
 * combination of facts means "leave for good", and everything else means "stay a member":
 *
 *     the Pod is being deleted  and  its ordinal ≥ the wanted size, freshly read
 *     and  the wanted size > 0  and  the StatefulSet is not being deleted
 */
import type { LocalEtcd } from '../../../model/local-etcd.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Intent, Self } from '../../../model/member-view.ts';
import type { Volume, Wal } from '../../../model/volume.ts';
import { isNotedAsRemoved } from '../data/removed-data.ts';
import { findQuorum } from '../membership/quorum.ts';
import { decideDeparture, successor } from './departure.ts';
import { type LeaveBecause, type LeaveVerdict, type LeaveView, lookAgain } from './leave-verdict.ts';

/** How long an etcd of which nothing is seen is waited for, in ms: in a Pod that ends it is not started again. */
export const LEAVE_UNSEEN_MAX_MS = 3_000;

/** What is left to etcd to stop in order, in ms. One that is killed loses nothing: all it confirmed is on disk. */
const ETCD_STOPS_MS = 2_000;

/**
 * How long a preStop hook may take: a Pod that is scaled away ends with the grace period, whether the others can do
 * without its member or not, so all of it is used but what etcd needs, or half of a very short one.
 */
export function leaveBudgetMs(graceMs: number): number {
  return Math.max(graceMs / 2, graceMs - ETCD_STOPS_MS);
}

/** The next step of the preStop hook. */
export function decideLeave(view: LeaveView): LeaveVerdict {
  // First, because past the deadline nobody is asked any more, and a running etcd looks like none.
  if (view.nowMs >= view.deadlineMs) {
    return {
      kind: 'stay',
      reason: 'DeadlineReached',
      message: `The time is up and etcd has to stop; this member stays listed. The janitor beside the leader removes it, unless the others are no quorum without it: then only size ${view.self.ordinal + 1} or more brings it back.`,
    };
  }
  const wanted = view.intent.known ? whyStillWanted(view.self, view.intent.value) : undefined;
  if (view.etcd.kind !== 'running') {
    return decideWithoutEtcd(view, view.etcd, wanted !== undefined);
  }
  if (!view.intent.known) {
    return lookAgain(
      'IntentUnknown',
      `The API does not say whether this member is still wanted (${view.intent.why}); asking on.`,
    );
  }
  const { replicas } = view.intent.value;
  if (wanted !== undefined) {
    return wanted.hands
      ? handOver(view, view.etcd.status.memberId, wanted, replicas)
      : { kind: 'stay', reason: wanted.reason, message: wanted.message };
  }
  return decideDeparture(view, replicas, view.etcd.status.memberId);
}

/**
 * etcd does not answer. Where nobody is to leave there is nothing to wait for; but a Pod that is scaled away ends
 * whatever is said here, so as long as its etcd may yet answer it is waited for.
 */
function decideWithoutEtcd(
  view: LeaveView,
  etcd: Exclude<LocalEtcd, { kind: 'running' }>,
  isWanted: boolean,
): LeaveVerdict {
  const own = ownDataOn(view.volume);
  if (own !== undefined && view.leavingSinceMs !== null && view.intent.known && !isWanted) {
    // A removed member ends by itself, so that whether it was removed only the others can say.
    return decideDeparture(view, view.intent.value.replicas, own.memberId);
  }
  const lives = etcd.kind === 'unresponsive' || (etcd.kind === 'starting' && etcd.alive);
  const because: LeaveBecause = lives
    ? { reason: 'EtcdUnresponsive', message: 'etcd lives and does not answer.' }
    : { reason: 'EtcdNotRunning', message: 'etcd does not run; there is nothing to leave with.' };
  return !isWanted && (lives || mayYetRun(view, etcd))
    ? lookAgain(because.reason, because.message)
    : { kind: 'stay', ...because };
}

/** A member's own data is started in a Pod that ends, too, for else its vote would be missing. */
function mayYetRun({ volume, nowMs, calledAtMs }: LeaveView, { kind }: LocalEtcd): boolean {
  const isUnseenForShort = nowMs - calledAtMs < LEAVE_UNSEEN_MAX_MS;
  const hasMember = ownDataOn(volume) !== undefined;
  switch (kind) {
    case 'at-gate':
      return hasMember;
    case 'starting':
      return hasMember || isUnseenForShort;
    case 'absent':
      return isUnseenForShort;
    default:
      return false;
  }
}

/** The data of a member that may still be listed. */
function ownDataOn(volume: Volume): Extract<Wal, { kind: 'present' }> | undefined {
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present') {
    return undefined;
  }
  const marker = volume.marker.kind === 'present' ? volume.marker.marker : undefined;
  return isNotedAsRemoved(marker, volume.wal.memberId) ? undefined : volume.wal;
}

type Wanted = LeaveBecause & { readonly hands: boolean };

/** Why this is not a scale-in; undefined when it is one. */
function whyStillWanted(self: Self, intent: Intent): Wanted | undefined {
  if (intent.statefulSetDeleting) {
    return {
      hands: false,
      reason: 'SetDeleted',
      message: 'The whole set is being deleted; its members keep their places.',
    };
  }
  if (intent.replicas === 0) {
    return {
      hands: false,
      reason: 'Hibernation',
      message: 'Size 0 is hibernation; its members keep their places.',
    };
  }
  if (self.ordinal < intent.replicas) {
    return {
      hands: true,
      reason: 'StillWanted',
      message: `Ordinal ${self.ordinal} is below the wanted ${intent.replicas}; this is a restart.`,
    };
  }
  if (intent.ownPod === null || intent.ownPod.uid !== self.podUid || !intent.ownPod.deleting) {
    return {
      hands: true,
      reason: 'PodNotDeleted',
      message: 'The API does not say that this Pod is being deleted; staying.',
    };
  }
  return undefined;
}

/**
 * A restart: the leader hands over first, because a stop may be sudden; everybody stays a member. Once is
 * enough: two Pods that stop at the same time would hand leadership to and fro until their time is up.
 */
function handOver(view: LeaveView, self: EtcdId, because: Wanted, replicas: number): LeaveVerdict {
  const stay: LeaveVerdict = { kind: 'stay', reason: because.reason, message: because.message };
  const finding = findQuorum(view.voters);
  if (view.handedOver || !finding.found || finding.quorum.leader.id !== self) {
    return stay;
  }
  const target = successor(view, finding.quorum, self, (ordinal) => ordinal < replicas);
  return target === undefined
    ? stay
    : {
        kind: 'move-leader',
        reason: because.reason,
        message: `${because.message} Handing leadership to ${target.id} first.`,
        target: target.id,
        leaderUrl: finding.quorum.leader.clientUrl,
      };
}
