/** The state of the modeled etcd processes and clusters. */
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { BaseWorld } from './base-world.ts';
import type { ConfChange, DataDir, Entry, Evidence, Membership } from './etcd-log.ts';
import { NO_MEMBERS } from './etcd-log.ts';
import { canTalk } from './network.ts';

/** The location of a data directory: `data/` on a volume. */
export type Disk = { data: DataDir | null };

/** An etcd process that takes part in raft. */
export type EtcdProc = {
  readonly key: number;
  readonly ordinal: number;
  /** Unique to the Pod, unlike the ordinal. */
  readonly address: number;
  readonly node: number;
  readonly dir: DataDir;
  readonly id: EtcdId;
  readonly maxLearners: number;
  /** The earliest start of its connections: the time at which it began to serve, or continued after a pause. */
  linkedSinceMs: number;
  /** When each peer, by process key, was last marked inactive. A newer connection makes the peer active again. */
  readonly inactiveSinceMs: Map<number, number>;
  isAlive: boolean;
  isPaused: boolean;
  /** The client port opens once the member has published its name through raft. */
  isClientOpen: boolean;
  isLeader: boolean;
  leaderId: EtcdId | null;
  /** The number of entries that each member is known to have. Only a leader maintains this. */
  readonly match: Map<EtcdId, number>;
  /** No membership change is proposed before this many entries are applied. */
  pendingChange: number;
  /** Position of the leader's first entry of its term. */
  termStart: number;
  isTimerArmed: boolean;
  isReplicationArmed: boolean;
  /** Whether its data arrived as a snapshot, after which the client port may stay closed for 7 s (measured). */
  isSnapshotFed: boolean;
  /** Whether it has applied its own removal, and so stops soon. */
  isLeaving: boolean;
  readonly onExit: (code: number, why: string) => void;
};

/** An etcd process that does not serve its peer port yet: it accepts connections but does not respond. */
export type EtcdBoot = {
  readonly address: number;
  readonly node: number;
  isAlive: boolean;
  isPaused: boolean;
};

/** The ground truth about one cluster ID, which no simulated process can see. */
export type ClusterTruth = {
  readonly id: EtcdId;
  readonly token: string;
  /** Every entry that ever counted as committed, in order. */
  readonly committed: Entry[];
  membership: Membership;
  /** Which data directory each member ID first ran on. */
  readonly ranOn: Map<EtcdId, number>;
  readonly lastAliveMs: Map<EtcdId, number>;
  quorumSeenMs: number;
  acknowledged: number;
};

/** An etcd event that is checked against the invariants. */
export type EtcdFact =
  | { readonly kind: 'elected'; readonly proc: EtcdProc }
  | { readonly kind: 'applied-elsewhere'; readonly proc: EtcdProc; readonly position: number }
  | {
      readonly kind: 'changed';
      readonly cluster: ClusterTruth;
      readonly change: ConfChange;
      readonly before: Membership;
      readonly after: Membership;
      readonly evidence: Evidence | null;
      readonly leader: EtcdProc;
    };

export type EtcdModel = {
  readonly procs: EtcdProc[];
  readonly boots: EtcdBoot[];
  readonly clusters: Map<EtcdId, ClusterTruth>;
  readonly minor: number;
  /** MemberUpdate lists a learner as a voter: before 3.5.31 and 3.6.12 (F33, etcd-io/etcd#21736). */
  readonly updatePromotes: boolean;
  /** The number of raft entries that one client write represents. */
  readonly writeWeight: number;
  nextKey: number;
  /** The number of changes that raft dropped silently. */
  dropped: number;
  /** Whether leaders, members or connections changed in this step, so that all election timers must be armed. */
  isDisturbed: boolean;
};

export type EtcdWorld = BaseWorld & {
  readonly etcd: EtcdModel;
  /** Returns the address that the peer and client URLs of `ordinal` resolve to on `node`. */
  readonly addressOf: (node: number, ordinal: number) => number | undefined;
  readonly checkFact: (fact: EtcdFact) => void;
};

export function createEtcdModel({ minor, patch }: EtcdVersion, writeWeight: number): EtcdModel {
  return {
    procs: [],
    boots: [],
    clusters: new Map(),
    minor,
    updatePromotes: (minor === 5 && patch < 31) || (minor === 6 && patch < 12),
    writeWeight,
    nextKey: 1,
    dropped: 0,
    isDisturbed: false,
  };
}

/** Creates the empty data directory of a member that has just received its ID. */
export function createDataDir(world: EtcdWorld, clusterId: EtcdId, memberId: EtcdId): DataDir {
  return {
    key: world.etcd.nextKey++,
    clusterId,
    memberId,
    log: [],
    term: 0,
    votedFor: null,
    commit: 0,
    durableCommit: 0,
    membership: NO_MEMBERS,
    damage: 'none',
  };
}

export function truthOf(world: EtcdWorld, clusterId: EtcdId, token = ''): ClusterTruth {
  const known = world.etcd.clusters.get(clusterId);
  if (known !== undefined) {
    return known;
  }
  const cluster: ClusterTruth = {
    id: clusterId,
    token,
    committed: [],
    membership: NO_MEMBERS,
    ranOn: new Map(),
    lastAliveMs: new Map(),
    quorumSeenMs: 0,
    acknowledged: 0,
  };
  world.etcd.clusters.set(clusterId, cluster);
  return cluster;
}

/** Returns the running process of a member, or the newer one if there are two. */
export function procOf(world: EtcdWorld, clusterId: EtcdId, id: EtcdId): EtcdProc | undefined {
  const { procs } = world.etcd;
  for (let position = procs.length - 1; position >= 0; position--) {
    const proc = procs[position];
    if (proc !== undefined && proc.id === id && proc.dir.clusterId === clusterId) {
      return proc;
    }
  }
  return undefined;
}

/** Returns the process that listens at `address`. */
export function procAt(world: EtcdWorld, address: number): EtcdProc | undefined {
  return world.etcd.procs.find((proc) => proc.address === address);
}

/** Returns whether raft messages can pass between two live processes. */
export function canExchange(world: EtcdWorld, a: EtcdProc, b: EtcdProc): boolean {
  return !a.isPaused && !b.isPaused && canTalk(world.network, a.node, b.node);
}

export function isVoter(membership: Membership, id: EtcdId): boolean {
  return membership.voterIds.includes(id);
}

/** Returns the raft index of the entry before position `count`. */
export function indexAt(log: readonly Entry[], count: number): number {
  return count === 0 ? 0 : (log[count - 1]?.index ?? 0);
}

/** Records that an election may be due. The timers are armed after the step. */
export function disturb(world: EtcdWorld): void {
  world.etcd.isDisturbed = true;
}
