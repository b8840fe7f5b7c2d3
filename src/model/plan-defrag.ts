/**
 * Which member is defragmented next: followers first, the leader last. It hands over as soon as another one is done: a member
 * that was away for long is sent a whole database by whoever leads, with all the free space in it.
 *
 * A member answers nobody while it is defragmented, and clients that are connected to it wait. So one with a large database is
 * restarted for it: its clients go to the others at once, and etcd writes the database anew before it serves. Pure.
 */
import type { EtcdStatus } from './local-etcd.ts';
import type { EtcdId, Member } from './member.ts';

/** A voter, and what its etcd says of itself; undefined where it does not answer. */
export type AskedVoter = {
  readonly member: Member;
  readonly status: EtcdStatus | undefined;
  /** Defragmenting one that sends a snapshot would have it stand still until that is sent. */
  readonly isSendingSnapshot: boolean;
};

export type DefragWish = {
  /** The share of a database that has to be free before it is written anew. */
  readonly freeRatio: number;
  /** Whether Pods may be replaced for it. */
  readonly restarts: boolean;
};

/** What was done so far; what is still free then does not get less by another time. */
type DefragProgress = {
  readonly defragmented: ReadonlySet<EtcdId>;
  /**
   * Those that have still too much free are defragmented while they serve: their agents may be older than this, or may not
   * have heard in time that it was wanted.
   */
  readonly restarted: ReadonlySet<EtcdId>;
  /** Those that have handed over. */
  readonly led: ReadonlySet<EtcdId>;
};

export type DefragStep =
  | { readonly kind: 'defragment' | 'restart'; readonly member: Member }
  | { readonly kind: 'hand-over'; readonly leader: Member; readonly target: EtcdId }
  /** `why`: a clause. */
  | { readonly kind: 'wait'; readonly why: string }
  | { readonly kind: 'done' };

/** Entries that a voter may be behind before another one may stand still. */
const LAG_ENTRIES_MAX = 1_000n;
/** What is in use is written anew: on a disk that takes 36 s for each GB, this within 1.2 s, as long as an election. */
const QUICK_BYTES_MAX = 32 * 1024 ** 2;
/** Fewer have no quorum while one of them restarts. */
const VOTERS_MIN = 3;

export function planDefrag(
  voters: readonly AskedVoter[],
  progress: DefragProgress,
  wish: DefragWish,
): DefragStep {
  const wasteful = voters.filter((voter) => isWasteful(voter, progress, wish));
  if (wasteful.length === 0 && voters.every(({ status }) => status !== undefined)) {
    return { kind: 'done' };
  }
  const why = whyNotNow(voters);
  if (why !== undefined) {
    return { kind: 'wait', why };
  }
  const leader = wasteful.find(({ member, status }) => status?.leaderId === member.id);
  const successor = voters.find((voter) => !wasteful.includes(voter));
  if (leader !== undefined && successor !== undefined) {
    return { kind: 'hand-over', leader: leader.member, target: successor.member.id };
  }
  const isLast = (voter: AskedVoter): boolean => voter === leader || progress.led.has(voter.member.id);
  const next = wasteful.find((voter) => !isLast(voter)) ?? wasteful[0];
  if (next === undefined) {
    return { kind: 'done' };
  }
  if (next.isSendingSnapshot) {
    return { kind: 'wait', why: `${next.member.name} sends a snapshot` };
  }
  const isQuick = (next.status?.dbSizeInUseBytes ?? 0) <= QUICK_BYTES_MAX;
  const mayRestart = wish.restarts && voters.length >= VOTERS_MIN && !progress.restarted.has(next.member.id);
  return { kind: mayRestart && !isQuick ? 'restart' : 'defragment', member: next.member };
}

function isWasteful(
  { member, status }: AskedVoter,
  { defragmented }: DefragProgress,
  { freeRatio }: DefragWish,
): boolean {
  return status !== undefined && !defragmented.has(member.id) && freeShareOf(status) >= freeRatio;
}

/** One may stand still only while all others serve. */
function whyNotNow(voters: readonly AskedVoter[]): string | undefined {
  const silent = voters.find(({ status }) => status === undefined);
  if (silent !== undefined) {
    return `${silent.member.name} does not answer`;
  }
  const statuses = voters.flatMap(({ status }) => status ?? []);
  if (statuses.some(({ leaderId }) => leaderId === null)) {
    return 'there is no leader';
  }
  const newest = statuses.reduce((most, { raftIndex }) => (raftIndex > most ? raftIndex : most), 0n);
  const late = voters.find(({ status }) => newest - (status?.raftAppliedIndex ?? 0n) > LAG_ENTRIES_MAX);
  return late === undefined ? undefined : `${late.member.name} is behind the others`;
}

function freeShareOf({ dbSizeBytes, dbSizeInUseBytes }: EtcdStatus): number {
  return dbSizeBytes === 0 ? 0 : (dbSizeBytes - dbSizeInUseBytes) / dbSizeBytes;
}
