/**
 * Elections and leadership checks. Pre-vote and vote are one atomic exchange (pre-vote is enabled since etcd 3.5), so a
 * failed campaign does not raise the term.
 */
import { type EtcdId, quorumOf } from '../../src/model/member.ts';
import { schedule, writeTrace } from './base-world.ts';
import { exitEtcd } from './etcd-exit.ts';
import type { Entry } from './etcd-log.ts';
import { appendEmpty, armReplication, replicateTo, stepDown } from './etcd-replication.ts';
import { canExchange, disturb, type EtcdProc, type EtcdWorld, isVoter, procOf } from './etcd-state.ts';

/** etcd's default election timeout. A random delay of up to the same length is added. */
const ELECTION_MS = 1_000;

/** Arms the election timer of every member, after a step that may require an election. */
export function armTimers(world: EtcdWorld): void {
  world.etcd.isDisturbed = false;
  for (const proc of world.etcd.procs) {
    armTimer(world, proc);
  }
}

function armTimer(world: EtcdWorld, proc: EtcdProc): void {
  if (proc.isTimerArmed) {
    return;
  }
  proc.isTimerArmed = true;
  const delayMs = world.random.between(ELECTION_MS, 2 * ELECTION_MS);
  schedule(world, delayMs, `timer m${proc.ordinal}`, () => {
    proc.isTimerArmed = false;
    if (proc.isAlive && !proc.isPaused) {
      onTimer(world, proc);
    }
  });
}

/** Arms a short timer for a new seed. etcd fast-forwards its first ticks, so a seed leads after about 0.1 s. */
export function startSoon(world: EtcdWorld, proc: EtcdProc): void {
  proc.isTimerArmed = true;
  schedule(world, world.random.between(100, 900), `timer m${proc.ordinal}`, () => {
    proc.isTimerArmed = false;
    if (proc.isAlive && !proc.isPaused) {
      onTimer(world, proc);
    }
  });
}

function onTimer(world: EtcdWorld, proc: EtcdProc): void {
  if (learnsOfRemoval(world, proc)) {
    exitEtcd(world, proc, 0, 'a peer reported its removal');
    return;
  }
  if (proc.isLeader) {
    if (confirmsLeadership(world, proc)) {
      armReplication(world, proc, 1);
    } else {
      writeTrace(world, () => `m${proc.ordinal} no longer leads a majority`);
      stepDown(world, proc, proc.dir.term);
    }
    return;
  }
  const leader = reachableLeaderOf(world, proc);
  if (leader !== undefined) {
    proc.leaderId = leader.id;
    armReplication(world, leader, 1);
    return;
  }
  proc.leaderId = null;
  if (!isVoter(proc.dir.membership, proc.id) || !campaign(world, proc, false)) {
    armTimer(world, proc);
  }
}

/** Returns whether a reachable peer knows of the member's removal. Such a peer responds with 410 Gone (rafthttp). */
function learnsOfRemoval(world: EtcdWorld, proc: EtcdProc): boolean {
  return world.etcd.procs.some(
    (peer) =>
      peer.dir.clusterId === proc.dir.clusterId &&
      peer.dir.membership.removed.has(proc.id) &&
      canExchange(world, proc, peer),
  );
}

/**
 * Returns the latest leader that reaches `proc`. The leader must be in the same cluster, list `proc` as a member, and
 * not have an older term.
 */
export function reachableLeaderOf(world: EtcdWorld, proc: EtcdProc): EtcdProc | undefined {
  let latest: EtcdProc | undefined;
  for (const leader of world.etcd.procs) {
    if (
      leader.isLeader &&
      leader.dir.clusterId === proc.dir.clusterId &&
      leader.dir.term >= Math.max(proc.dir.term, latest?.dir.term ?? 0) &&
      (leader === proc ||
        (canExchange(world, leader, proc) &&
          leader.dir.membership.members.some((member) => member.id === proc.id)))
    ) {
      latest = leader;
    }
  }
  return latest;
}

/** Returns whether a majority of the voters still follows this leader, as ReadIndex and check-quorum require. */
export function confirmsLeadership(world: EtcdWorld, leader: EtcdProc): boolean {
  const { voterIds } = leader.dir.membership;
  let votes = 0;
  for (const id of voterIds) {
    const voter = id === leader.id ? leader : procOf(world, leader.dir.clusterId, id);
    if (
      voter !== undefined &&
      (voter === leader || canExchange(world, leader, voter)) &&
      voter.dir.term <= leader.dir.term
    ) {
      votes += 1;
    }
  }
  return votes >= quorumOf(voterIds.length);
}

/**
 * Requests votes, and returns whether `proc` won. With `isTransfer`, voters grant a vote even if they have a leader.
 */
function campaign(world: EtcdWorld, proc: EtcdProc, isTransfer: boolean): boolean {
  const { dir } = proc;
  const { voterIds } = dir.membership;
  const peers = voterIds.map((id) => (id === proc.id ? proc : procOf(world, dir.clusterId, id)));
  const reached = peers.filter(
    (peer) => peer === proc || (peer !== undefined && canExchange(world, proc, peer)),
  );
  const term = dir.term + 1;
  const granting = reached.filter(
    (voter): voter is EtcdProc => voter !== undefined && grants(world, voter, proc, term, isTransfer),
  );
  if (granting.length < quorumOf(voterIds.length)) {
    const highest = Math.max(...reached.map((peer) => peer?.dir.term ?? 0));
    if (highest > dir.term) {
      dir.term = highest;
      dir.votedFor = null;
    }
    return false;
  }
  for (const voter of granting) {
    voter.dir.term = term;
    voter.dir.votedFor = proc.id;
    voter.isLeader = false;
  }
  lead(world, proc);
  return true;
}

function grants(
  world: EtcdWorld,
  voter: EtcdProc,
  candidate: EtcdProc,
  term: number,
  isTransfer: boolean,
): boolean {
  const isFree =
    voter.dir.term < term ||
    (voter.dir.term === term && (voter.dir.votedFor ?? candidate.id) === candidate.id);
  const hasLeader = !isTransfer && voter !== candidate && reachableLeaderOf(world, voter) !== undefined;
  return isFree && !hasLeader && isUpToDate(candidate.dir.log, voter.dir.log);
}

function isUpToDate(candidate: readonly Entry[], voter: readonly Entry[]): boolean {
  const mine = candidate[candidate.length - 1]?.term ?? 0;
  const other = voter[voter.length - 1]?.term ?? 0;
  return mine > other || (mine === other && candidate.length >= voter.length);
}

function lead(world: EtcdWorld, proc: EtcdProc): void {
  writeTrace(world, () => `m${proc.ordinal} (${proc.id}) leads term ${proc.dir.term}`);
  proc.isLeader = true;
  proc.leaderId = proc.id;
  proc.match.clear();
  proc.pendingChange = proc.dir.log.length;
  proc.termStart = proc.dir.log.length + 1;
  world.checkFact({ kind: 'elected', proc });
  appendEmpty(world, proc);
  disturb(world);
}

/** Transfers leadership to a voter that has the complete log. Returns false if that is not possible now. */
export function transferLeadership(world: EtcdWorld, leader: EtcdProc, target: EtcdId): boolean {
  const proc = procOf(world, leader.dir.clusterId, target);
  if (proc === undefined || !isVoter(leader.dir.membership, target) || !canExchange(world, leader, proc)) {
    return false;
  }
  replicateTo(world, leader, proc);
  return proc.isAlive && proc.dir.log.length === leader.dir.log.length && campaign(world, proc, true);
}
