/** Removes a member from the cluster during a scale-down, in order and without risking the quorum. */

import type { Self } from '../../../model/agent-observed-state.ts';
import { type EtcdId, quorumOf, votersOf } from '../../../model/member.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import { ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import { chooseVoterForChange, findQuorum } from '../membership/find-quorum-and-leader.ts';
import { type LeaveVerdict, type LeaveView, retryLeave } from './prestop-decision-types.ts';

/**
 * How long a member waits for each higher ordinal that is also leaving, in ms. Of two concurrent removals, one can be
 * dropped, and etcd rejects removals until its connections are 5 s old.
 */
export const LEAVE_TURN_MAX_MS = 7_000;

/** Returns the next step of a member that leaves the cluster permanently. */
export function decideDeparture(view: LeaveView, replicas: number, self: EtcdId): LeaveVerdict {
  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return retryLeave(
      'QuorumLost',
      `This member cannot leave the cluster yet, because no quorum confirms the member list. ${finding.wait.message}`,
    );
  }

  const { quorum } = finding;
  const listed = quorum.members.find((member) => member.id === self);
  if (listed === undefined) {
    return {
      kind: 'already-gone',
      reason: 'AlreadyGone',
      message: `Member ${self} has been removed from the cluster.`,
      memberId: self,
      leaderUrl: quorum.leader.clientUrl,
    };
  }

  const risk = listed.isLearner ? undefined : riskOfLeaving(view, quorum, self, replicas);
  if (risk !== undefined) {
    // The leader's agent removes dead members after a scale-down, so the leader must be a member that stays (F41).
    const passing = transferLeadership(view, quorum, self, replicas);
    return passing?.kind === 'move-leader' ? passing : risk;
  }
  return (
    waitForLeaveTurn(view, quorum, replicas) ??
    transferLeadership(view, quorum, self, replicas) ??
    leave(view, quorum, self, replicas)
  );
}

/**
 * Returns a verdict to wait if the removal would cost the quorum. etcd's own check only counts connections. A member
 * also waits until one of the remaining members is a voter, because otherwise all voters would terminate with their
 * Pods.
 */
function riskOfLeaving(
  view: LeaveView,
  quorum: Quorum,
  self: EtcdId,
  replicas: number,
): LeaveVerdict | undefined {
  const others = votersOf(quorum.members).filter((member) => member.id !== self);
  if (!others.some((member) => staysFor(view, member, replicas))) {
    const missingVoter =
      replicas === 1
        ? 'the remaining member is not a voter'
        : `none of the ${replicas} remaining members is a voter`;
    return retryLeave(
      'LastVoter',
      `This member cannot leave yet, because ${missingVoter}. Leaving now would soon leave the cluster without voters. Waiting for a learner to be promoted to voter.`,
    );
  }
  const healthy = others.filter((member) => member.contact.kind === 'answers');
  const needed = quorumOf(others.length);
  return healthy.length < needed
    ? retryLeave(
        'QuorumAtRisk',
        `This member cannot leave without risking the quorum: ${healthy.length} of the ${others.length} other voters respond, and a quorum needs ${needed}. Waiting for more voters to respond.`,
      )
    : undefined;
}

/**
 * Lets members leave one at a time, highest ordinal first. Raft drops a membership change that follows another too
 * closely.
 */
function waitForLeaveTurn(view: LeaveView, quorum: Quorum, replicas: number): LeaveVerdict | undefined {
  const ahead = quorum.members.filter((member) => {
    const ordinal = ordinalOf(view.self, member);
    return (
      ordinal !== undefined &&
      ordinal >= replicas &&
      ordinal > view.self.ordinal &&
      member.contact.kind === 'answers'
    );
  });
  return ahead.length > 0 && view.nowMs - view.calledAtMs < LEAVE_TURN_MAX_MS * ahead.length
    ? {
        kind: 'look-again',
        reason: 'LeaveTurn',
        message: `Waiting for members with a higher ordinal to leave first: ${ahead.map((member) => member.id).join(', ')}.`,
      }
    : undefined;
}

/** Transfers leadership before the removal, which shortens the write outage from 1–3.6 s to 0.02–0.1 s (measured). */
function transferLeadership(
  view: LeaveView,
  quorum: Quorum,
  self: EtcdId,
  replicas: number,
): LeaveVerdict | undefined {
  if (quorum.leader.id !== self) {
    return undefined;
  }
  const target = chooseNextLeader(view, quorum, self, (ordinal) => ordinal < replicas);
  // A leader cannot remove a member until its client port is open, which can take 7 s after it has joined.
  return target === undefined || !view.raftIndexes.has(target.id)
    ? retryLeave(
        'LeadingStill',
        'This member is the leader, and none of the remaining voters serves clients yet. Waiting for a voter that can take over leadership.',
      )
    : {
        kind: 'move-leader',
        reason: 'LeadingStill',
        message: `This member is the leader, and a scale-down removes it. Transferring leadership to member ${target.id} first.`,
        target: target.id,
        leaderUrl: quorum.leader.clientUrl,
      };
}

function leave(view: LeaveView, quorum: Quorum, self: EtcdId, replicas: number): LeaveVerdict {
  const { id, clientUrl, isPastLeader } = chooseVoterForChange(
    quorum,
    view.nowMs - (view.leavingSinceMs ?? view.nowMs),
    (member) => member.id !== self && staysFor(view, member, replicas),
  );
  const how = isPastLeader
    ? ` The removal request goes to voter ${id}, because leader ${quorum.leader.id} did not accept it in time.`
    : '';
  return {
    kind: 'leave',
    reason: 'ScaledAway',
    message: `The cluster is scaled to ${replicas}. Removing member ${self}.${how}`,
    memberId: self,
    voterUrl: clientUrl,
  };
}

/**
 * Returns the next leader: the most up-to-date voter that responds and stays. The lowest ordinal wins a tie.
 *
 * Voters that the most others can reach come first. A follower forwards lease renewals to the leader's peer URL, so
 * leases expire while its DNS cache has the old address of a leader that has just restarted (F57).
 */
export function chooseNextLeader(
  view: LeaveView,
  quorum: Quorum,
  self: EtcdId,
  stays: (ordinal: number) => boolean,
): ContactedMember | undefined {
  const candidates = quorum.members.filter((member) => {
    const ordinal = ordinalOf(view.self, member);
    return (
      !member.isLearner &&
      member.id !== self &&
      member.contact.kind === 'answers' &&
      (ordinal === undefined || stays(ordinal))
    );
  });

  const progress = (member: ContactedMember): bigint => view.raftIndexes.get(member.id) ?? -1n;
  const failures = (member: ContactedMember): number =>
    view.raftIndexes.has(member.id)
      ? (view.failedCallers?.get(ordinalOf(view.self, member) ?? -1) ?? 0)
      : quorum.members.length;
  return candidates.toSorted(
    (a, b) =>
      failures(a) - failures(b) ||
      Number(progress(b) - progress(a)) ||
      (ordinalOf(view.self, a) ?? 99) - (ordinalOf(view.self, b) ?? 99),
  )[0];
}

/**
 * Returns whether a member stays in a cluster of size `replicas`. A scale-down never removes a member that has no
 * ordinal.
 */
function staysFor({ self }: LeaveView, member: ContactedMember, replicas: number): boolean {
  const ordinal = ordinalOf(self, member);
  return ordinal === undefined || ordinal < replicas;
}

function ordinalOf(self: Self, member: ContactedMember): number | undefined {
  return ordinalOfMember(self.names, member);
}
