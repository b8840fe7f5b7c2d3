/**
 * Decides what the preStop hook of the etcd container does. Kubernetes gives no reason for a stop, so the member leaves
 * the cluster only if all of these conditions hold. In all other cases, it stays a member.
 *
 * - The Pod is being deleted.
 * - Its ordinal is at least the desired size, which is read again for this decision.
 * - The desired size is greater than 0.
 * - The StatefulSet is not being deleted.
 *
 * A migrating member also leaves if its Pod may never return, because the source would keep counting its vote. So does one
 * of two voters whose data is deleted with its Pod.
 */

import { type Intent, isOwnPodStaying, type Self } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus, LocalEtcd } from '../../../model/local-etcd-state.ts';
import { votersOf } from '../../../model/member.ts';
import { ORDINAL_MAX } from '../../../model/member-names-and-urls.ts';
import type { Volume, Wal } from '../../../model/member-volume-state.ts';
import { isMarkedAsRemoved } from '../data/removed-member-data.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { type LeaveCause, type LeaveVerdict, type LeaveView, retryLeave } from './prestop-decision-types.ts';
import { chooseNextLeader, decideDeparture } from './scale-down.ts';

/**
 * How long the hook waits for an etcd that shows no sign of running, in ms. A terminating Pod does not restart its
 * containers.
 */
export const LEAVE_UNSEEN_MAX_MS = 3_000;

/**
 * The time reserved for a graceful stop of etcd, in ms. A killed etcd loses nothing, because all acknowledged writes
 * are on disk.
 */
const ETCD_STOPS_MS = 2_000;

/** How long a restarting leader searches for a successor, in ms. This allows a second attempt after a timeout. */
const SUCCESSOR_SEARCH_MS = 2_000;

/**
 * Returns how long the preStop hook may take. The Pod terminates at the end of the grace period even if the cluster
 * still needs its member. The hook therefore uses the entire period except the time that etcd needs to stop, or half of
 * a very short period.
 */
export function leaveBudgetMs(graceMs: number): number {
  return Math.max(graceMs / 2, graceMs - ETCD_STOPS_MS);
}

/** Returns the next step of the preStop hook. */
export function decideLeave(view: LeaveView): LeaveVerdict {
  // This check comes first: after the deadline nothing is queried, so a running etcd would look absent.
  if (view.nowMs >= view.deadlineMs) {
    return {
      kind: 'stay',
      reason: 'DeadlineReached',
      message: `The Pod's termination grace period is ending, so etcd must stop although this member has not left the cluster yet. The leader's agent will remove the member. If the other members have no quorum without it, scale the cluster to ${view.self.ordinal + 1} or more to bring it back.`,
    };
  }

  const memberId =
    view.etcd.kind === 'running' ? view.etcd.status.memberId : ownDataOn(view.volume)?.memberId;
  if (memberId !== undefined && mustLeaveSource(view)) {
    const verdict = decideDeparture(view, 0, memberId);
    const message = `This Pod may not return, so member ${memberId} leaves the source of the migration.`;
    return verdict.kind === 'leave' || verdict.kind === 'move-leader'
      ? { ...verdict, reason: 'LeavingSource', message }
      : verdict;
  }

  const stayReason = view.intent.known ? findReasonToStay(view.self, view.intent.value) : undefined;
  if (view.etcd.kind !== 'running') {
    return decideWithoutEtcd(view, view.etcd, stayReason !== undefined);
  }
  if (!view.intent.known) {
    return retryLeave(
      'IntentUnknown',
      `Cannot determine whether this Pod is stopping for a restart or a scale-down (${view.intent.why}). Retrying the Kubernetes API.`,
    );
  }

  const { replicas } = view.intent.value;
  if (stayReason?.reason === 'StillWanted' && wouldTakeQuorumAlong(view, view.intent.value)) {
    const verdict = decideDeparture(view, replicas, view.etcd.status.memberId);
    const message =
      'The data is deleted with this Pod. The member leaves, so that the other voter keeps a quorum.';
    return verdict.kind === 'leave' || verdict.kind === 'move-leader'
      ? { ...verdict, reason: 'StillWanted', message }
      : verdict;
  }
  if (stayReason !== undefined) {
    return stayReason.transfersLeadership
      ? decideRestart(view, view.etcd.status, stayReason, replicas)
      : { kind: 'stay', reason: stayReason.reason, message: stayReason.message };
  }
  return decideDeparture(view, replicas, view.etcd.status.memberId);
}

/** The replacement of an ephemeral member is a new member, which cannot join without a quorum. */
function wouldTakeQuorumAlong({ self, voters }: LeaveView, intent: Intent): boolean {
  const isOneOfTwo = voters.kind === 'linearizable' && votersOf(voters.members).length === 2;
  return self.isEphemeral === true && isOneOfTwo && !isOwnPodStaying(intent, self);
}

/**
 * Before the cutover, leaving costs only a new join, so the member stays only for a known restart. After the cutover,
 * it leaves only with its namespace, in which the operator cannot start Pods again.
 */
function mustLeaveSource({ migration, isNamespaceDeleting, intent, nowMs, calledAtMs }: LeaveView): boolean {
  if (migration === undefined || migration.lost !== undefined) {
    return false;
  }
  const mayNotReturn = intent.known
    ? intent.value.statefulSetDeleting || intent.value.replicas === 0
    : nowMs - calledAtMs >= LEAVE_UNSEEN_MAX_MS;
  return (
    isNamespaceDeleting === true ||
    // Without ordered namespace deletion, the agents' Role can be deleted before their Pods.
    (isNamespaceDeleting === 'denied' && !intent.known && mayNotReturn) ||
    (mayNotReturn && ['Joining', 'Paused', 'Aborting'].includes(migration.state))
  );
}

/**
 * Returns the verdict when etcd does not respond. A member that stays waits only briefly. A Pod that a scale-down
 * removes terminates in any case, so the hook waits as long as etcd may still respond.
 */
function decideWithoutEtcd(
  view: LeaveView,
  etcd: Exclude<LocalEtcd, { kind: 'running' }>,
  isStaying: boolean,
): LeaveVerdict {
  const own = ownDataOn(view.volume);
  if (own !== undefined && view.leavingSinceMs !== null && view.intent.known && !isStaying) {
    // etcd exits when its member is removed, so only the other members can confirm the removal.
    return decideDeparture(view, view.intent.value.replicas, own.memberId);
  }
  const isRunning = etcd.kind === 'unresponsive' || (etcd.kind === 'starting' && etcd.alive);
  const cause: LeaveCause = isRunning
    ? { reason: 'EtcdUnresponsive', message: 'etcd is running, but does not respond.' }
    : { reason: 'EtcdNotRunning', message: 'etcd is not running, so this member cannot leave the cluster.' };
  // One failed request must not keep a leader from transferring its leadership.
  const mayLead = etcd.kind === 'unresponsive' && view.nowMs - view.calledAtMs < LEAVE_UNSEEN_MAX_MS;
  return (isStaying ? mayLead : isRunning || mayYetRun(view, etcd))
    ? retryLeave(cause.reason, cause.message)
    : { kind: 'stay', ...cause };
}

/**
 * Returns whether etcd may still start. The agent starts a member's own data even in a terminating Pod, because the
 * cluster may need its vote.
 */
function mayYetRun({ volume, nowMs, calledAtMs }: LeaveView, { kind }: LocalEtcd): boolean {
  const isWithinWait = nowMs - calledAtMs < LEAVE_UNSEEN_MAX_MS;
  const hasMember = ownDataOn(volume) !== undefined;
  switch (kind) {
    case 'at-gate':
      return hasMember;
    case 'starting':
      return hasMember || isWithinWait;
    case 'absent':
      return isWithinWait;
    default:
      return false;
  }
}

/** Returns the WAL on the volume if its member may still be in the member list. */
function ownDataOn(volume: Volume): Extract<Wal, { kind: 'present' }> | undefined {
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present') {
    return undefined;
  }
  const marker = volume.marker.kind === 'present' ? volume.marker.marker : undefined;
  return isMarkedAsRemoved(marker, volume.wal.memberId) ? undefined : volume.wal;
}

/** Returns whether the Pod is known to stop for another reason than a scale-down. */
export function staysInCluster(self: Self, intent: LeaveView['intent']): boolean {
  return intent.known && findReasonToStay(self, intent.value) !== undefined;
}

type StayReason = LeaveCause & { readonly transfersLeadership: boolean };

/** Returns why the member stays in the cluster, or undefined if this is a scale-down. */
function findReasonToStay(self: Self, intent: Intent): StayReason | undefined {
  if (intent.statefulSetDeleting) {
    return {
      transfersLeadership: false,
      reason: 'SetDeleted',
      message: 'The StatefulSet is being deleted. All members stay in the member list.',
    };
  }
  if (intent.replicas === 0) {
    return {
      transfersLeadership: false,
      reason: 'Hibernation',
      message: 'The cluster is hibernating (size 0). All members stay in the member list.',
    };
  }

  if (self.ordinal < intent.replicas) {
    return {
      transfersLeadership: true,
      reason: 'StillWanted',
      message: `This is a restart: ordinal ${self.ordinal} is within the desired size of ${intent.replicas}. The member stays in the cluster.`,
    };
  }
  if (intent.ownPod === null || intent.ownPod.uid !== self.podUid || !intent.ownPod.deleting) {
    return {
      transfersLeadership: true,
      reason: 'PodNotDeleted',
      message: 'The Kubernetes API does not show this Pod as being deleted. The member stays in the cluster.',
    };
  }
  return undefined;
}

/**
 * Returns the verdict for a restart. A leader transfers leadership first, because the stop may be abrupt. It does so
 * only once: two Pods that stop together would otherwise pass leadership back and forth until their deadlines.
 */
function decideRestart(
  view: LeaveView,
  status: EtcdStatus,
  cause: StayReason,
  replicas: number,
): LeaveVerdict {
  const self = status.memberId;
  const stay: LeaveVerdict = { kind: 'stay', reason: cause.reason, message: cause.message };
  const finding = findQuorum(view.voters);
  const leaderId = finding.found ? finding.quorum.leader.id : status.leaderId;
  if (view.handedOver || leaderId !== self) {
    return stay;
  }
  if (!finding.found) {
    return waitForSuccessor(view, cause, 'no quorum confirms the member list');
  }

  const { quorum } = finding;
  const target = chooseNextLeader(view, quorum, self, (ordinal) => ordinal < replicas);
  if (target === undefined) {
    const mayRespond = quorum.members.some(
      ({ id, isLearner, contact }) =>
        id !== self && !isLearner && (contact.kind === 'silent' || contact.kind === 'unresolved'),
    );
    return mayRespond ? waitForSuccessor(view, cause, 'no voter that can take over responds') : stay;
  }
  return {
    kind: 'move-leader',
    reason: cause.reason,
    message: `${cause.message} Transferring leadership to member ${target.id} before etcd stops.`,
    target: target.id,
    leaderUrl: quorum.leader.clientUrl,
  };
}

/** Delays the restart briefly, because one failed request does not prove that there is no successor. */
function waitForSuccessor(view: LeaveView, { reason, message }: LeaveCause, why: string): LeaveVerdict {
  return view.nowMs - view.calledAtMs < SUCCESSOR_SEARCH_MS
    ? retryLeave(reason, `${message} Waiting to transfer leadership, because ${why}.`)
    : { kind: 'stay', reason, message: `${message} Leadership was not transferred, because ${why}.` };
}

const ALL_ORDINALS: readonly number[] = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => ordinal);

/**
 * Returns the ordinals that a stopping member queries for the member list. This is normally its own etcd. A learner
 * cannot list members (etcd 3.5–3.7), and a member that has requested its removal (`isLeaving`) may already be removed.
 * In these cases all ordinals are queried, because the members that are also leaving may be the only voters.
 */
export function memberListSources(ordinal: number, etcd: LocalEtcd, isLeaving: boolean): readonly number[] {
  if (isLeaving) {
    return ALL_ORDINALS;
  }
  if (etcd.kind !== 'running') {
    return [];
  }
  return etcd.status.isLearner ? ALL_ORDINALS.filter((other) => other !== ordinal) : [ordinal];
}
