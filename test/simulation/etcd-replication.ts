/**
 * Models replication only as far as membership and acknowledged writes need it. One exchange between two members is
 * atomic; any event can occur between exchanges.
 */
import { quorumOf } from '../../src/model/member.ts';
import { schedule, writeTrace } from './base-world.ts';
import { exitEtcd } from './etcd-exit.ts';
import { applyChange, type ConfChange, type Entry, type Evidence, type Membership } from './etcd-log.ts';
import {
  canExchange,
  disturb,
  type EtcdProc,
  type EtcdWorld,
  indexAt,
  procOf,
  truthOf,
} from './etcd-state.ts';
import { canDial } from './network.ts';

/** A leader sends new entries and a new commit index almost immediately. */
const REPLICATION_MS_MAX = 8;
/** A follower that is still behind gets the next entries within this time. */
const CATCHING_UP_MS_MAX = 120;
/** The number of entries that a slow member accepts at a time. */
const SLOW_ENTRIES = 2;
/** A member that is more than this many entries behind receives a snapshot. */
const SNAPSHOT_ENTRIES = 60;

type Answer = Entry['answer'];

/** Appends an entry at the leader. Returns undefined if raft silently drops the change. */
export function propose(
  world: EtcdWorld,
  leader: EtcdProc,
  change: ConfChange | null,
  evidence: Evidence | null,
  answer: Answer,
): Entry | undefined {
  const { dir } = leader;
  if (leader.isLeaving) {
    // A leader that was removed drops proposals (raft.go, MsgProp).
    return undefined;
  }
  const isConf = change !== null && change.kind !== 'publish';
  if (isConf && leader.pendingChange > dir.commit) {
    // "ignoring conf change: possible unapplied conf change" (raft.go, MsgProp): raft appends an empty entry instead.
    world.etcd.dropped += 1;
    appendEmpty(world, leader);
    return undefined;
  }
  if (isConf) {
    leader.pendingChange = dir.log.length + 1;
  }
  return append(world, leader, change, evidence, answer);
}

/** Appends an empty entry, as a new leader does at the start of its term. */
export function appendEmpty(world: EtcdWorld, leader: EtcdProc): void {
  append(world, leader, null, null, undefined);
}

function append(
  world: EtcdWorld,
  leader: EtcdProc,
  change: ConfChange | null,
  evidence: Evidence | null,
  answer: Answer,
): Entry {
  const { dir } = leader;
  const isWrite = change === null && answer !== undefined;
  const entry: Entry = {
    term: dir.term,
    index: indexAt(dir.log, dir.log.length) + (isWrite ? world.etcd.writeWeight : 1),
    change,
    isWrite,
    evidence,
    after: undefined,
    refusal: undefined,
    answer,
  };
  dir.log.push(entry);
  dir.durableCommit = dir.commit;
  armReplication(world, leader, world.random.between(1, REPLICATION_MS_MAX));
  return entry;
}

/** Schedules replication from the leader after `delayMs`, unless it is already scheduled. */
export function armReplication(world: EtcdWorld, leader: EtcdProc, delayMs: number): void {
  if (leader.isReplicationArmed) {
    return;
  }
  leader.isReplicationArmed = true;
  schedule(world, delayMs, 'replicate', () => {
    leader.isReplicationArmed = false;
    if (leader.isAlive && leader.isLeader && !leader.isPaused) {
      replicate(world, leader);
    }
  });
}

function replicate(world: EtcdWorld, leader: EtcdProc): void {
  const { dir } = leader;
  const before = dir.commit;
  let isBehind = false;
  for (const member of dir.membership.members) {
    if (member.id === leader.id) {
      continue;
    }
    const follower = procOf(world, dir.clusterId, member.id);
    if (follower === undefined || !canExchange(world, leader, follower)) {
      continue;
    }
    if (follower.dir.term > dir.term) {
      stepDown(world, leader, follower.dir.term);
      return;
    }
    isBehind = !replicateTo(world, leader, follower) || isBehind;
  }
  advanceCommit(world, leader);
  if (isBehind || leader.dir.commit !== before) {
    armReplication(
      world,
      leader,
      world.random.between(1, isBehind ? CATCHING_UP_MS_MAX : REPLICATION_MS_MAX),
    );
  }
}

/** Performs one append and its response. Returns false while the follower is behind the leader. */
export function replicateTo(world: EtcdWorld, leader: EtcdProc, follower: EtcdProc): boolean {
  const { dir } = leader;
  const { dir: to } = follower;
  const known = leader.match.get(follower.id) ?? 0;
  if (to.log.length < known) {
    // The leader still counts entries that this member has lost: "tocommit is out of range" (F15).
    exitEtcd(world, follower, 2, 'panic: tocommit is out of range');
    return true;
  }
  if (dir.log.length - to.log.length > SNAPSHOT_ENTRIES && to.log.length === 0) {
    if (!canDial(world.network, leader.node, follower.node)) {
      return false;
    }
    follower.isSnapshotFed = true;
  }
  follow(world, follower, leader);
  const common = commonLength(dir.log, to.log);
  if (common < to.commit) {
    exitEtcd(world, follower, 2, 'panic: committed entries conflict');
    return true;
  }
  to.log.length = common;
  const isSlow = world.network.slow[follower.node] === 1;
  const end = isSlow ? Math.min(dir.log.length, common + SLOW_ENTRIES) : dir.log.length;
  for (let position = common; position < end; position++) {
    const entry = dir.log[position];
    if (entry !== undefined) {
      to.log.push(entry);
    }
  }
  const commit = Math.min(dir.commit, to.log.length);
  if (to.log.length > common) {
    to.durableCommit = Math.max(to.durableCommit, Math.min(commit, to.log.length));
  }
  leader.match.set(follower.id, to.log.length);
  applyUpTo(world, follower, commit);
  return to.commit === dir.commit;
}

function follow(world: EtcdWorld, follower: EtcdProc, leader: EtcdProc): void {
  const { dir } = follower;
  if (dir.term < leader.dir.term) {
    dir.term = leader.dir.term;
    dir.votedFor = null;
  }
  if (follower.isLeader) {
    writeTrace(world, () => `m${follower.ordinal} (${follower.id}) steps down for ${leader.id}`);
    follower.isLeader = false;
  }
  follower.leaderId = leader.id;
}

function commonLength(a: readonly Entry[], b: readonly Entry[]): number {
  let length = Math.min(a.length, b.length);
  while (length > 0 && a[length - 1] !== b[length - 1]) {
    length--;
  }
  return length;
}

function advanceCommit(world: EtcdWorld, leader: EtcdProc): void {
  const { dir } = leader;
  const held = dir.membership.voterIds
    .map((id) => (id === leader.id ? dir.log.length : (leader.match.get(id) ?? 0)))
    .sort((a, b) => b - a);
  const agreed = held[quorumOf(held.length) - 1] ?? 0;
  if (agreed > dir.commit && dir.log[agreed - 1]?.term === dir.term) {
    applyUpTo(world, leader, agreed);
  }
}

/** Applies the committed entries. The first member that applies an entry adds it to the cluster's ground truth. */
export function applyUpTo(world: EtcdWorld, proc: EtcdProc, commit: number): void {
  const { dir } = proc;
  const truth = truthOf(world, dir.clusterId);
  let isRemoved = false;
  for (; dir.commit < commit; dir.commit++) {
    const entry = dir.log[dir.commit];
    if (entry === undefined) {
      return;
    }
    const known = truth.committed[dir.commit];
    if (known === undefined) {
      truth.committed.push(entry);
      truth.quorumSeenMs = world.nowMs;
    } else if (known !== entry) {
      world.checkFact({ kind: 'applied-elsewhere', proc, position: dir.commit });
    }
    isRemoved = applyEntry(world, proc, entry, known === undefined) || isRemoved;
  }
  if (isRemoved) {
    leaveCluster(world, proc);
  }
}

function applyEntry(world: EtcdWorld, proc: EtcdProc, entry: Entry, isFirst: boolean): boolean {
  const { dir } = proc;
  if (entry.change !== null) {
    const before = dir.membership;
    const after = entry.after ?? outcomeOf(entry, entry.change, before, proc.maxLearners);
    entry.after = after;
    dir.membership = after;
    if (isFirst && entry.refusal === undefined) {
      publishTruth(world, proc, entry, before, after);
    }
  }
  if (entry.answer !== undefined && entry.answer.at === proc.key) {
    const { respond } = entry.answer;
    entry.answer = undefined;
    respond(entry.refusal);
  }
  return entry.change?.kind === 'remove' && entry.change.id === proc.id && entry.refusal === undefined;
}

function outcomeOf(entry: Entry, change: ConfChange, before: Membership, maxLearners: number): Membership {
  const outcome = applyChange(before, change, maxLearners);
  if (typeof outcome === 'string') {
    entry.refusal = outcome;
    return before;
  }
  return outcome;
}

function publishTruth(
  world: EtcdWorld,
  leader: EtcdProc,
  entry: Entry,
  before: Membership,
  after: Membership,
): void {
  const { change, evidence } = entry;
  const cluster = truthOf(world, leader.dir.clusterId);
  cluster.membership = after;
  if (change !== null && change.kind !== 'publish') {
    writeTrace(world, () => `    membership ${describe(before)} -> ${describe(after)}`);
    disturb(world);
    world.checkFact({ kind: 'changed', cluster, change, before, after, evidence, leader });
  }
}

/** Formats a membership briefly: the ordinals, with `L` for a learner and `?` for an unstarted member. */
export function describe(membership: Membership): string {
  const parts = membership.members.map(
    (member) =>
      `${/m([0-9]+)/.exec(member.peerUrls[0] ?? '')?.[1] ?? '-'}:${member.id.slice(0, 4)}${member.isLearner ? 'L' : ''}${member.name === '' ? '?' : ''}`,
  );
  return `{${parts.sort().join(' ')}}`;
}

/** Stops a removed member after one second (`stopWithDelay`, server.go). Until then, a leader keeps replicating. */
function leaveCluster(world: EtcdWorld, proc: EtcdProc): void {
  if (!proc.isLeaving) {
    proc.isLeaving = true;
    schedule(world, 1_000, 'removed member stops', () =>
      exitEtcd(world, proc, 0, 'removed from the cluster'),
    );
  }
}

/** Makes the leader a follower. `term` is the highest term that it has seen. */
export function stepDown(world: EtcdWorld, proc: EtcdProc, term: number): void {
  proc.isLeader = false;
  proc.leaderId = null;
  if (term > proc.dir.term) {
    proc.dir.term = term;
    proc.dir.votedFor = null;
  }
  disturb(world);
}
