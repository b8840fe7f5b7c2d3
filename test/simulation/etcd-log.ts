/** etcd's raft log and the resulting membership, as pure functions that follow the `membership` package of 3.5–3.7. */
import type { Refusal } from '../../src/adapters/etcd/member-api.ts';
import { type EtcdId, etcdIdOfHex, type Member } from '../../src/model/member.ts';

/** A membership change in one log entry. */
export type ConfChange =
  | { readonly kind: 'add'; readonly member: Member }
  | { readonly kind: 'promote'; readonly id: EtcdId }
  | { readonly kind: 'remove'; readonly id: EtcdId }
  /** `promotes` models the etcd bug that lists a learner as a voter after this change. */
  | {
      readonly kind: 'update-url';
      readonly id: EtcdId;
      readonly peerUrl: string;
      readonly promotes: boolean;
    }
  | { readonly kind: 'publish'; readonly id: EtcdId; readonly name: string; readonly clientUrl: string };

/** The basis of an action: the actor, its reason, and the time from which its observation dates. */
export type Evidence = {
  readonly who: string;
  readonly ordinal: number;
  readonly podUid: string;
  readonly sinceMs: number;
  /** The time from which the desired size dates, if the preStop hook had to use an earlier API response. */
  readonly sizeSinceMs?: number;
  /** The sequence number of the observation. */
  readonly observation: number;
  readonly reason: string;
  /** How many raft entries the acting member was behind the leader at the observation. */
  readonly lag: number;
};

/** The current members and all removed members. */
export type Membership = {
  /** Ordered by ID, as etcd lists them. */
  readonly members: readonly Member[];
  readonly voterIds: readonly EtcdId[];
  /** Members that a bug lists as voters (F33), although raft does not count their votes. */
  readonly phantoms: ReadonlySet<EtcdId>;
  readonly removed: ReadonlySet<EtcdId>;
};

export type Entry = {
  readonly term: number;
  /** The raft index. One write may represent many entries, so positions and indexes differ. */
  readonly index: number;
  readonly change: ConfChange | null;
  readonly isWrite: boolean;
  readonly evidence: Evidence | null;
  /** The membership after this entry. The first member that applies the entry sets it. */
  after: Membership | undefined;
  /** The reason why the change was rejected when it was applied. */
  refusal: Refusal | undefined;
  /** Called when the member that received the request has applied the entry. */
  answer: { readonly at: number; readonly respond: (refusal: Refusal | undefined) => void } | undefined;
};

/** The content of a data directory. Appended entries are durable; the commit index is persisted lazily. */
export type DataDir = {
  readonly key: number;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  readonly log: Entry[];
  term: number;
  votedFor: EtcdId | null;
  /** The number of entries that are known to be committed, and are applied. */
  commit: number;
  /** The value of `commit` that survives a kill. */
  durableCommit: number;
  membership: Membership;
  /** Why etcd cannot run on this data, such as torn records, or a 3.5 WAL under 3.7. */
  damage: 'none' | 'etcd-fails' | 'unreadable' | 'too-old' | 'rolled-back';
};

export const NO_MEMBERS: Membership = {
  members: [],
  voterIds: [],
  phantoms: new Set(),
  removed: new Set(),
};

/**
 * Derives a member ID from the URL and a salt: the token at bootstrap, or the second of the add (`computeMemberID`).
 */
export function memberIdOf(peerUrl: string, salt: string): EtcdId {
  return idOf(`${peerUrl}|${salt}`);
}

/** Derives a cluster ID from the first member's ID, and so from its URL and the token (`RaftCluster.genID`). */
export function clusterIdOf(memberId: EtcdId): EtcdId {
  return idOf(`cluster|${memberId}`);
}

/** Returns the membership after `change`, or the reason why etcd rejects the change (`ValidateConfigurationChange`). */
export function applyChange(
  before: Membership,
  change: ConfChange,
  maxLearners: number,
): Membership | Refusal {
  switch (change.kind) {
    case 'publish':
      return publish(before, change);
    case 'add':
      return add(before, change.member, maxLearners);
    case 'promote':
      return promote(before, change.id);
    case 'remove':
      return remove(before, change.id);
    case 'update-url':
      return updateUrl(before, change);
  }
}

export function memberOf(membership: Membership, id: EtcdId): Member | undefined {
  return membership.members.find((member) => member.id === id);
}

function publish(before: Membership, change: Extract<ConfChange, { kind: 'publish' }>): Membership {
  return withMembers(
    before,
    before.members.map((member) =>
      member.id === change.id ? { ...member, name: change.name, clientUrls: [change.clientUrl] } : member,
    ),
  );
}

function add(before: Membership, member: Member, maxLearners: number): Membership | Refusal {
  if (before.removed.has(member.id)) {
    return 'not-found';
  }
  if (before.members.some((other) => other.id === member.id || other.peerUrls[0] === member.peerUrls[0])) {
    return 'already-listed';
  }
  const learners = before.members.length - before.voterIds.length;
  if (member.isLearner && learners + 1 > maxLearners) {
    return 'too-many-learners';
  }
  return withMembers(before, [...before.members, member]);
}

function promote(before: Membership, id: EtcdId): Membership | Refusal {
  const member = memberOf(before, id);
  if (member === undefined) {
    return 'not-found';
  }
  if (!member.isLearner) {
    return 'not-a-learner';
  }
  return withMembers(
    before,
    before.members.map((other) => (other.id === id ? { ...other, isLearner: false } : other)),
  );
}

function updateUrl(
  before: Membership,
  { id, peerUrl, promotes }: Extract<ConfChange, { kind: 'update-url' }>,
): Membership | Refusal {
  const self = memberOf(before, id);
  if (self === undefined) {
    return 'not-found';
  }
  if (before.members.some((other) => other.id !== id && other.peerUrls.includes(peerUrl))) {
    return 'already-listed';
  }
  const isLearner = self.isLearner && !promotes;
  const phantoms = isLearner === self.isLearner ? before.phantoms : new Set([...before.phantoms, id]);
  return withMembers(
    { ...before, phantoms },
    before.members.map((member) =>
      member.id === id ? { ...member, peerUrls: [peerUrl], isLearner } : member,
    ),
  );
}

function remove(before: Membership, id: EtcdId): Membership | Refusal {
  if (memberOf(before, id) === undefined) {
    return 'not-found';
  }
  const rest = before.members.filter((member) => member.id !== id);
  return withMembers({ ...before, removed: new Set([...before.removed, id]) }, rest);
}

function withMembers(before: Membership, members: readonly Member[]): Membership {
  const ordered = members.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return {
    members: ordered,
    voterIds: ordered
      .filter((member) => !member.isLearner && !before.phantoms.has(member.id))
      .map((member) => member.id),
    phantoms: before.phantoms,
    removed: before.removed,
  };
}

/**
 * Returns an ID of 16 hexadecimal digits. The first digit is never zero, so IDs sort the same as text and as numbers.
 */
function idOf(text: string): EtcdId {
  const high = ((fnv1a(text, 0x811c9dc5) >>> 0) % 0xf0000000) + 0x10000000;
  const low = fnv1a(text, 0x2f0b4a5d) >>> 0;
  const id = etcdIdOfHex(`${high.toString(16)}${low.toString(16).padStart(8, '0')}`);
  if (id === undefined) {
    throw new Error(`failed to derive an ID from ${text}`);
  }
  return id;
}

function fnv1a(text: string, basis: number): number {
  let hash = basis;
  for (let position = 0; position < text.length; position++) {
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x01000193);
  }
  return hash;
}
