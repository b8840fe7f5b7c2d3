/** Single-member etcd clusters that the simulated agents did not create, but which may use the same names. */
import {
  clusterIdOf,
  type DataDir,
  type Entry,
  type Membership,
  memberIdOf,
  NO_MEMBERS,
} from './etcd-log.ts';
import { createDataDir, type EtcdProc, truthOf } from './etcd-state.ts';
import { peerUrl, type World } from './world.ts';

/** The node of the foreign member. No Pod of the simulated cluster runs there. */
const FOREIGN_NODE = 29;

/** Creates the data directory of another cluster, whose member has the URL of `ordinal`. */
export function createForeignData(world: World, ordinal: number): DataDir {
  return createSingleMemberData(world, peerUrl(ordinal), `sim-${ordinal}`, 0);
}

/** Creates the data directory of a standalone, unmanaged etcd with the default advertised URL. */
export function createUnmanagedData(world: World): DataDir {
  return createSingleMemberData(world, 'http://localhost:2380', 'default', UNMANAGED_WRITES);
}

/** The writes that the unmanaged etcd acknowledged before the adoption. */
const UNMANAGED_WRITES = 20;

/** Creates the data directory that `etcdutl snapshot restore` produces for the member of `ordinal`. */
export function createRestoredData(world: World, ordinal: number, token: string): DataDir {
  return createSingleMemberData(world, peerUrl(ordinal), `sim-${ordinal}`, RESTORED_WRITES, token);
}

const RESTORED_WRITES = 10;

function createSingleMemberData(
  world: World,
  url: string,
  name: string,
  writes: number,
  token = `foreign-${world.kube.nextKey++}`,
): DataDir {
  const id = memberIdOf(url, token);
  const clientUrls = [url.replace('2380', '2379')];
  const member = { id, name, peerUrls: [url], clientUrls, isLearner: false };
  const membership: Membership = { ...NO_MEMBERS, members: [member], voterIds: [id] };
  const dir = createDataDir(world, clusterIdOf(id), id);
  dir.log.push({ ...entryAt(1), change: { kind: 'add', member }, after: membership });
  for (let index = 2; index <= writes + 1; index++) {
    dir.log.push({ ...entryAt(index), isWrite: true });
  }
  dir.term = 1;
  dir.commit = dir.log.length;
  dir.durableCommit = dir.log.length;
  dir.membership = membership;
  const truth = truthOf(world, dir.clusterId, 'foreign');
  truth.committed.push(...dir.log);
  truth.membership = membership;
  truth.ranOn.set(id, dir.key);
  return dir;
}

export function entryAt(index: number): Entry {
  return {
    term: 1,
    index,
    change: null,
    isWrite: false,
    evidence: null,
    after: undefined,
    refusal: undefined,
    answer: undefined,
  };
}

/** Adds the running leader of a foreign cluster, at an address that a wrong DNS record can point to. */
export function addForeignMember(world: World, ordinal: number): EtcdProc {
  const dir = createForeignData(world, ordinal);
  const proc: EtcdProc = {
    key: world.etcd.nextKey++,
    ordinal,
    address: world.kube.nextKey++,
    node: FOREIGN_NODE,
    dir,
    id: dir.memberId,
    maxLearners: 8,
    linkedSinceMs: world.nowMs,
    isAlive: true,
    isPaused: false,
    isClientOpen: true,
    isLeader: true,
    leaderId: dir.memberId,
    match: new Map(),
    inactiveSinceMs: new Map(),
    pendingChange: 0,
    termStart: 0,
    isTimerArmed: false,
    isReplicationArmed: false,
    isSnapshotFed: false,
    isLeaving: false,
    onExit: () => {},
  };
  world.etcd.procs.push(proc);
  return proc;
}
