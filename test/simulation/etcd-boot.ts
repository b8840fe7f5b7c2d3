/** The startup of an etcd process: with a WAL, as the first member of a new cluster, or by joining a cluster. */

import { TEST_START_PORT } from '../../src/model/etcd-termination.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { schedule, writeTrace } from './base-world.ts';
import { startSoon } from './etcd-election.ts';
import { clusterIdOf, type DataDir, type Entry, type Membership, memberIdOf } from './etcd-log.ts';
import { dialPeer, type EtcdPlace, findOwnMember } from './etcd-peers.ts';
import { publishMember } from './etcd-publish.ts';
import { applyUpTo } from './etcd-replication.ts';
import {
  createDataDir,
  disturb,
  type EtcdBoot,
  type EtcdProc,
  type EtcdWorld,
  truthOf,
} from './etcd-state.ts';

/** The start mode in etcd's configuration. etcd ignores it if the disk has a WAL. */
export type EtcdStart =
  | { readonly kind: 'resume' }
  /** A start on another, empty directory, which ends at its invalid metrics port. */
  | { readonly kind: 'test' }
  | { readonly kind: 'seed'; readonly token: string }
  | { readonly kind: 'join'; readonly peerUrls: readonly string[] };

/** The kubelet's termination reason for an etcd that the kernel killed for lack of memory. */
export const OUT_OF_MEMORY = 'OOMKilled';

/** Measured on processes outside containers. */
const START_MS_MIN = 15;
const START_MS_MAX = 120;
/**
 * The time between a seed's creation of its WAL and the first entry. A seed that is killed then never elects itself.
 */
const BLANK_MS_MAX = 25;
/** The timeout of GET /members if the peer accepts the connection but does not respond (3.5–3.7). */
const SILENT_LIST_MS = 10_000;
/** The timeout of GET /version in the same case (3.6 and 3.7; 3.5 waits indefinitely). */
const SILENT_VERSION_MS = 7_000;
/** The timeout for resolving all peer names. */
const UNRESOLVED_MS = 30_000;
const RECHECK_MS = 500;

/** Starts a process, which later serves or exits. */
export function bootEtcd(world: EtcdWorld, place: EtcdPlace, start: EtcdStart): EtcdBoot {
  const boot: EtcdBoot = { address: place.address, node: place.node, isAlive: true, isPaused: false };
  world.etcd.boots.push(boot);
  later(world, boot, world.random.between(START_MS_MIN, START_MS_MAX), () => {
    const { data } = place.disk;
    const setupError = place.setupError?.();
    // A test start ends before the client server runs.
    const error = start.kind === 'test' && setupError?.startsWith('listener') ? undefined : setupError;
    if (error !== undefined || start.kind === 'test') {
      fail(world, place, boot, error ?? `listen tcp: address ${TEST_START_PORT}: invalid port`);
    } else if (data !== null) {
      restart(world, place, boot, data);
    } else if (start.kind === 'seed') {
      bootstrap(world, place, boot, start.token);
    } else {
      fetchMembers(world, place, boot, start.kind === 'join' ? start.peerUrls : []);
    }
  });
  return boot;
}

/** Terminates a process that does not serve yet. */
export function endBoot(world: EtcdWorld, boot: EtcdBoot): void {
  boot.isAlive = false;
  const position = world.etcd.boots.indexOf(boot);
  if (position >= 0) {
    world.etcd.boots.splice(position, 1);
  }
}

function later(world: EtcdWorld, boot: EtcdBoot, delayMs: number, run: () => void): void {
  schedule(world, delayMs, 'etcd boots', () => {
    if (boot.isAlive && boot.isPaused) {
      later(world, boot, RECHECK_MS, run);
    } else if (boot.isAlive) {
      run();
    }
  });
}

function fail(world: EtcdWorld, place: EtcdPlace, boot: EtcdBoot, why: string, code = 1): void {
  writeTrace(world, () => `m${place.ordinal} etcd exits ${code}: ${why}`);
  endBoot(world, boot);
  place.onExit(code, why);
}

function restart(world: EtcdWorld, place: EtcdPlace, boot: EtcdBoot, data: DataDir): void {
  if (place.disk.data !== data) {
    fail(world, place, boot, 'the data is gone');
    return;
  }
  if (place.isStarved()) {
    fail(world, place, boot, OUT_OF_MEMORY, 137);
    return;
  }
  if (data.damage === 'too-old' && world.etcd.minor < 7) {
    data.damage = 'none';
  }
  if (data.damage !== 'none' && data.damage !== 'rolled-back') {
    fail(world, place, boot, 'walpb: crc mismatch');
    return;
  }
  if (data.membership.removed.has(data.memberId)) {
    writeTrace(world, () => `m${place.ordinal} etcd exits 0: permanently removed`);
    endBoot(world, boot);
    place.onExit(0, 'permanently removed');
    return;
  }
  if (world.etcd.procs.some((other) => other.dir === data)) {
    // A second process on the same directory silently waits for the lock (F16).
    later(world, boot, RECHECK_MS, () => restart(world, place, boot, data));
    return;
  }
  serve(world, place, boot, data);
}

function bootstrap(world: EtcdWorld, place: EtcdPlace, boot: EtcdBoot, token: string): void {
  const memberId = memberIdOf(place.peerUrl, token);
  const clusterId = clusterIdOf(memberId);
  world.etcd.clusters.delete(clusterId);
  const dir = createDataDir(world, clusterId, memberId);
  truthOf(world, clusterId, token).ranOn.set(memberId, dir.key);
  place.disk.data = dir;
  later(world, boot, world.random.below(BLANK_MS_MAX), () => writeFirstEntry(world, place, boot, dir));
}

function writeFirstEntry(world: EtcdWorld, place: EtcdPlace, boot: EtcdBoot, dir: DataDir): void {
  if (place.disk.data !== dir) {
    fail(world, place, boot, 'the data is gone');
    return;
  }
  const { memberId } = dir;
  const member = { id: memberId, name: '', peerUrls: [place.peerUrl], clientUrls: [], isLearner: false };
  const first: Entry = {
    term: 1,
    index: 1,
    change: { kind: 'add', member },
    isWrite: false,
    evidence: null,
    after: undefined,
    refusal: undefined,
    answer: undefined,
  };
  dir.log.push(first);
  dir.term = 1;
  const proc = serve(world, place, boot, dir);
  applyUpTo(world, proc, 1);
  dir.durableCommit = 1;
  startSoon(world, proc);
}

/** Sends GET /members to the listed peers in sequence, and trusts the first response. */
function fetchMembers(world: EtcdWorld, place: EtcdPlace, boot: EtcdBoot, peerUrls: readonly string[]): void {
  let waitedMs = 0;
  for (const peerUrl of peerUrls.toSorted()) {
    const peer = peerUrl === place.peerUrl ? 'refuses' : dialPeer(world, place, peerUrl);
    if (typeof peer === 'object') {
      const { dir } = peer;
      const { membership, clusterId } = dir;
      later(world, boot, waitedMs + 5, () => validate(world, place, boot, membership, clusterId, peerUrls));
      return;
    }
    waitedMs += peer === 'silent' ? SILENT_LIST_MS : 0;
  }
  later(world, boot, waitedMs, () => fail(world, place, boot, 'cannot fetch cluster info from peer urls'));
}

/**
 * Models `ValidateClusterAndAssignIDs`: the lists must have the same length and URLs. The own URL determines the ID.
 */
function validate(
  world: EtcdWorld,
  place: EtcdPlace,
  boot: EtcdBoot,
  listed: Membership,
  clusterId: EtcdId,
  peerUrls: readonly string[],
): void {
  const self = findOwnMember(world, place, listed, peerUrls);
  const learners = listed.members.length - listed.voterIds.length;
  if (listed.members.length !== peerUrls.length) {
    fail(world, place, boot, 'error validating peerURLs: member count is unequal');
  } else if (self === 'panic') {
    fail(world, place, boot, 'panic: nil pointer');
  } else if (
    self === undefined ||
    listed.members.some(({ peerUrls: [url = ''] }) => !peerUrls.includes(url))
  ) {
    fail(world, place, boot, 'error validating peerURLs: no match found for existing member');
  } else if (learners > place.maxLearners) {
    fail(world, place, boot, 'membership: too many learner members in cluster');
  } else {
    const others = peerUrls.filter((url) => url !== place.peerUrl);
    fetchVersions(world, place, boot, others, () => {
      const dir = createDataDir(world, clusterId, self.id);
      place.disk.data = dir;
      const { ranOn } = truthOf(world, clusterId);
      ranOn.set(self.id, ranOn.get(self.id) ?? dir.key);
      serve(world, place, boot, dir);
    });
  }
}

/** Sends GET /version to every listed member in sequence. */
function fetchVersions(
  world: EtcdWorld,
  place: EtcdPlace,
  boot: EtcdBoot,
  peerUrls: readonly string[],
  done: () => void,
): void {
  const [first, ...rest] = peerUrls;
  if (first === undefined) {
    done();
    return;
  }
  const peer = dialPeer(world, place, first);
  const next = (): void => fetchVersions(world, place, boot, rest, done);
  if (peer === 'unresolved') {
    later(world, boot, UNRESOLVED_MS, next);
  } else if (peer === 'silent' && world.etcd.minor < 6) {
    later(world, boot, RECHECK_MS, () => fetchVersions(world, place, boot, peerUrls, done));
  } else if (peer === 'silent') {
    later(world, boot, SILENT_VERSION_MS, next);
  } else {
    next();
  }
}

function serve(world: EtcdWorld, place: EtcdPlace, boot: EtcdBoot, dir: DataDir): EtcdProc {
  endBoot(world, boot);
  const proc: EtcdProc = {
    key: world.etcd.nextKey++,
    ordinal: place.ordinal,
    address: place.address,
    node: place.node,
    dir,
    id: dir.memberId,
    maxLearners: place.maxLearners,
    linkedSinceMs: world.nowMs,
    isAlive: true,
    isPaused: false,
    isClientOpen: false,
    isLeader: false,
    leaderId: null,
    match: new Map(),
    inactiveSinceMs: new Map(),
    pendingChange: 0,
    termStart: 0,
    isTimerArmed: false,
    isReplicationArmed: false,
    isSnapshotFed: false,
    isLeaving: false,
    onExit: place.onExit,
  };
  writeTrace(world, () => `m${place.ordinal} etcd serves as ${dir.memberId} of ${dir.clusterId}`);
  world.etcd.procs.push(proc);
  disturb(world);
  place.onServing(proc);
  publishMember(world, proc, place.peerUrl);
  return proc;
}
