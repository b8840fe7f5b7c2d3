/** etcd's client API: member lists, status, writes, and membership changes with their rejections. */
import type { ChangeOutcome, Refusal } from '../../src/adapters/etcd/member-api.ts';
import { type EtcdId, isStarted, type Member } from '../../src/model/member.ts';
import { schedule } from './base-world.ts';
import { confirmsLeadership, reachableLeaderOf, transferLeadership } from './etcd-election.ts';
import { type ConfChange, type Evidence, memberIdOf, memberOf } from './etcd-log.ts';
import { appendEmpty, propose, replicateTo } from './etcd-replication.ts';
import {
  canExchange,
  type EtcdProc,
  type EtcdWorld,
  indexAt,
  isVoter,
  procOf,
  truthOf,
} from './etcd-state.ts';
import { linkAgeStartMs } from './network.ts';

/** etcd's `HealthInterval`: newer connections do not count when a member is added or removed. */
const HEALTH_MS = 5_000;
/** etcd's `readyPercentThreshold`. */
const IN_SYNC = 0.9;

export type MembershipCall =
  | { readonly kind: 'add-learner'; readonly peerUrl: string }
  | { readonly kind: 'add-voter'; readonly peerUrl: string }
  | { readonly kind: 'promote'; readonly id: EtcdId }
  | { readonly kind: 'remove'; readonly id: EtcdId }
  | { readonly kind: 'update-url'; readonly id: EtcdId; readonly peerUrl: string }
  | { readonly kind: 'move-leader'; readonly target: EtcdId };

/** Returns the linearizable member list from `proc`, or undefined if no quorum confirms the list. */
export function linearizableList(world: EtcdWorld, proc: EtcdProc): readonly Member[] | undefined {
  if (!isServing(proc) || !isVoter(proc.dir.membership, proc.id)) {
    return undefined;
  }
  const leader = reachableLeaderOf(world, proc);
  if (leader === undefined || leader.dir.commit < leader.termStart || !confirmsLeadership(world, leader)) {
    return undefined;
  }
  if (proc !== leader && !replicateTo(world, leader, proc)) {
    // etcd would wait until it has applied everything that the leader had committed at the request (ReadIndex).
    return undefined;
  }
  truthOf(world, leader.dir.clusterId).quorumSeenMs = world.nowMs;
  return leader.dir.membership.members;
}

/** Returns whether the client port responds. */
export function isServing(proc: EtcdProc): boolean {
  return proc.isAlive && !proc.isPaused && proc.isClientOpen;
}

/**
 * Changes the membership through `proc`. Calls `done` once, or never if raft drops the change or the leader is gone, so
 * callers need their own deadline.
 */
export function changeMembership(
  world: EtcdWorld,
  proc: EtcdProc,
  call: MembershipCall,
  evidence: Evidence | null,
  done: (outcome: ChangeOutcome) => void,
): void {
  const refusal = refusalOf(world, proc, call);
  if (refusal !== undefined) {
    done({ kind: 'refused', refusal, text: refusal });
    return;
  }
  if (call.kind === 'move-leader') {
    if (transferLeadership(world, proc, call.target)) {
      schedule(world, 100, 'leader moved', () => done({ kind: 'done' }));
    }
    return;
  }
  const leader = reachableLeaderOf(world, proc);
  if (leader === undefined) {
    return;
  }
  const respond = (why: Refusal | undefined): void =>
    done(why === undefined ? { kind: 'done' } : { kind: 'refused', refusal: why, text: why });
  propose(world, leader, changeOf(world, call), evidence, { at: proc.key, respond });
}

/** Sends a client write through `proc`. `done` is the acknowledgment. */
export function write(world: EtcdWorld, proc: EtcdProc, done: () => void): void {
  const leader = isServing(proc) ? reachableLeaderOf(world, proc) : undefined;
  if (leader !== undefined) {
    propose(world, leader, null, null, { at: proc.key, respond: done });
  }
}

/** Appends an empty entry, which makes the leader persist its commit index. Returns false if there is no leader. */
export function writeEmptyEntry(world: EtcdWorld, proc: EtcdProc): boolean {
  const leader = isServing(proc) ? reachableLeaderOf(world, proc) : undefined;
  if (leader === undefined || leader.isLeaving) {
    return false;
  }
  appendEmpty(world, leader);
  return true;
}

function changeOf(world: EtcdWorld, call: Exclude<MembershipCall, { kind: 'move-leader' }>): ConfChange {
  switch (call.kind) {
    case 'add-learner':
    case 'add-voter': {
      const id = memberIdOf(call.peerUrl, String(Math.floor(world.nowMs / 1_000)));
      const isLearner = call.kind === 'add-learner';
      return { kind: 'add', member: { id, name: '', peerUrls: [call.peerUrl], clientUrls: [], isLearner } };
    }
    case 'promote':
      return { kind: 'promote', id: call.id };
    case 'remove':
      return { kind: 'remove', id: call.id };
    case 'update-url': {
      const { id, peerUrl } = call;
      return { kind: 'update-url', id, peerUrl, promotes: world.etcd.updatePromotes };
    }
  }
}

function refusalOf(world: EtcdWorld, proc: EtcdProc, call: MembershipCall): Refusal | undefined {
  if (memberOf(proc.dir.membership, proc.id)?.isLearner === true) {
    return 'learner-cannot';
  }
  switch (call.kind) {
    case 'add-learner':
    case 'add-voter':
      return refusalToAdd(world, proc, call.kind === 'add-learner');
    case 'promote':
      return refusalToPromote(world, proc, call.id);
    case 'remove':
      return refusalToRemove(world, proc, call.id);
    case 'update-url':
      // etcd does not check the health of the quorum. `UpdateMember` validates the change only when it is applied.
      return undefined;
    case 'move-leader':
      if (!proc.isLeader) {
        return 'not-leader';
      }
      return isVoter(proc.dir.membership, call.target) ? undefined : 'bad-transferee';
  }
}

/** Models `mayAddMember` with strict-reconfig-check enabled (3.5.30, 3.6.11 and later). */
function refusalToAdd(world: EtcdWorld, proc: EtcdProc, isLearner: boolean): Refusal | undefined {
  const { membership } = proc.dir;
  const voters = membership.voterIds.length;
  if (!isLearner) {
    const started = startedVoters(proc, undefined);
    const isFirstGrowth = started === 1 && voters + 1 === 2;
    if (!isFirstGrowth && started < quorumOfSize(voters + 1)) {
      return 'not-enough-started';
    }
  }
  return voters > 1 && connectedVoters(world, proc) < quorumOfSize(voters + 1)
    ? 'unhealthy-cluster'
    : undefined;
}

/** Models `mayPromoteMember`, which compares log indexes and does not check whether the learner is alive. */
function refusalToPromote(world: EtcdWorld, proc: EtcdProc, id: EtcdId): Refusal | undefined {
  const leader = reachableLeaderOf(world, proc);
  if (leader === undefined) {
    return undefined;
  }
  const { dir } = leader;
  if (memberOf(dir.membership, id) === undefined) {
    return 'not-found';
  }
  const match = indexAt(dir.log, leader.match.get(id) ?? 0);
  const own = indexAt(dir.log, dir.log.length);
  if (id !== leader.id && match / own < IN_SYNC) {
    return 'learner-not-ready';
  }
  const voters = dir.membership.voterIds.length;
  return startedVoters(leader, undefined) + 1 < quorumOfSize(voters + 1) ? 'not-enough-started' : undefined;
}

/** Models `mayRemoveMember`. */
function refusalToRemove(world: EtcdWorld, proc: EtcdProc, id: EtcdId): Refusal | undefined {
  const { membership } = proc.dir;
  if (memberOf(membership, id)?.isLearner === true) {
    return undefined;
  }
  const others = membership.voterIds.filter((voter) => voter !== id).length;
  if (startedVoters(proc, id) < quorumOfSize(others)) {
    return 'not-enough-started';
  }
  if (id !== proc.id && connectedSinceMs(world, proc, id) === undefined) {
    return undefined;
  }
  const active = connectedVoters(world, proc);
  return active - 1 < 1 + Math.floor((membership.voterIds.length - 1) / 2) ? 'unhealthy-cluster' : undefined;
}

function quorumOfSize(size: number): number {
  return Math.floor(size / 2) + 1;
}

function startedVoters(proc: EtcdProc, without: EtcdId | undefined): number {
  return proc.dir.membership.members.filter(
    (member) => !member.isLearner && member.id !== without && isStarted(member),
  ).length;
}

/** Counts the voters that have been connected for the health interval, including this member (`numConnectedSince`). */
function connectedVoters(world: EtcdWorld, proc: EtcdProc): number {
  return proc.dir.membership.voterIds.filter((id) => {
    const sinceMs = id === proc.id ? 0 : connectedSinceMs(world, proc, id);
    return sinceMs !== undefined && (id === proc.id || world.nowMs - sinceMs > HEALTH_MS);
  }).length;
}

/** Returns the time since which two members have been connected, or undefined if they are not connected. */
function connectedSinceMs(world: EtcdWorld, proc: EtcdProc, id: EtcdId): number | undefined {
  const peer = procOf(world, proc.dir.clusterId, id);
  if (peer === undefined || !canExchange(world, proc, peer)) {
    return undefined;
  }
  const linkMs = linkAgeStartMs(world.network, proc.node, peer.node);
  const sinceMs = Math.max(proc.linkedSinceMs, peer.linkedSinceMs, linkMs);
  return sinceMs > (proc.inactiveSinceMs.get(peer.key) ?? 0) ? sinceMs : undefined;
}
