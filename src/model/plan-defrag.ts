/**
 * Chooses the next member to defragment: followers first, and the leader last. The leader transfers leadership as soon
 * as another member is done, because a member that was down for long receives the leader's entire database, including
 * its free pages.
 *
 * A member does not respond during defragmentation, and its clients have to wait. A member with a large database is
 * therefore restarted instead: its clients switch to other members immediately, and etcd defragments before it serves.
 * The function is pure.
 */
import type { EtcdStatus } from './local-etcd-state.ts';
import type { EtcdId, Member } from './member.ts';

/** A voter and its etcd status. The status is undefined if the voter does not respond. */
export type DefragCandidate = {
  readonly member: Member;
  readonly status: EtcdStatus | undefined;
  /** Defragmentation would block a member until it has finished sending its snapshot. */
  readonly isSendingSnapshot: boolean;
};

export type DefragPolicy = {
  /** The share of a database that must be free before it is defragmented. */
  readonly freeRatio: number;
  /** Whether Pods may be restarted to defragment them. */
  readonly restarts: boolean;
};

/** The steps that were already taken. Defragmenting a member again would not reclaim more space. */
type DefragProgress = {
  readonly defragmented: ReadonlySet<EtcdId>;
  /**
   * Restarted members that are still fragmented are defragmented online. Their agents may be too old for
   * defragmentation at startup, or may not have seen the request in time.
   */
  readonly restarted: ReadonlySet<EtcdId>;
  /**
   * The members whose old addresses can still be in DNS caches. They must not lead yet, because followers forward
   * lease renewals to the leader's peer URL (F57).
   */
  readonly justRestarted?: readonly EtcdId[];
  /** The members that have transferred leadership. */
  readonly led: ReadonlySet<EtcdId>;
};

export type DefragStep =
  | { readonly kind: 'defragment' | 'restart'; readonly member: Member }
  | { readonly kind: 'hand-over'; readonly leader: Member; readonly target: EtcdId }
  /** `why` is a clause. */
  | { readonly kind: 'wait'; readonly why: string }
  | { readonly kind: 'done' };

/** The number of entries by which a voter may lag while another voter is blocked. */
const LAG_ENTRIES_MAX = 1_000n;
/** Defragmentation rewrites the data in use. At 36 s per GB, this size takes 1.2 s, about as long as an election. */
const QUICK_BYTES_MAX = 32 * 1024 ** 2;
/** A smaller cluster has no quorum while one member restarts. */
const VOTERS_MIN = 3;

export function planDefrag(
  voters: readonly DefragCandidate[],
  progress: DefragProgress,
  policy: DefragPolicy,
): DefragStep {
  const fragmented = voters.filter((voter) => isFragmented(voter, progress, policy));
  if (fragmented.length === 0 && voters.every(({ status }) => status !== undefined)) {
    return { kind: 'done' };
  }
  const why = findReasonToWait(voters);
  if (why !== undefined) {
    return { kind: 'wait', why };
  }

  const leader = fragmented.find(({ member, status }) => status?.leaderId === member.id);
  const done = voters.filter((voter) => !fragmented.includes(voter)).map(({ member }) => member);
  const successor = done.find(({ id }) => !progress.justRestarted?.includes(id)) ?? done[0];
  if (leader !== undefined && successor !== undefined) {
    return progress.justRestarted?.includes(successor.id)
      ? { kind: 'wait', why: `DNS caches can still have the old address of ${successor.name}` }
      : { kind: 'hand-over', leader: leader.member, target: successor.id };
  }

  const isLast = (voter: DefragCandidate): boolean => voter === leader || progress.led.has(voter.member.id);
  const next = fragmented.find((voter) => !isLast(voter)) ?? fragmented[0];
  if (next === undefined) {
    return { kind: 'done' };
  }
  if (next.isSendingSnapshot) {
    return { kind: 'wait', why: `${next.member.name} is sending a snapshot` };
  }

  const isQuick = (next.status?.dbSizeInUseBytes ?? 0) <= QUICK_BYTES_MAX;
  const mayRestart =
    policy.restarts && voters.length >= VOTERS_MIN && !progress.restarted.has(next.member.id);
  return { kind: mayRestart && !isQuick ? 'restart' : 'defragment', member: next.member };
}

function isFragmented(
  { member, status }: DefragCandidate,
  { defragmented }: DefragProgress,
  { freeRatio }: DefragPolicy,
): boolean {
  return status !== undefined && !defragmented.has(member.id) && freeShareOf(status) >= freeRatio;
}

/** Returns why no member may be defragmented now. A member may be blocked only while all others serve. */
function findReasonToWait(voters: readonly DefragCandidate[]): string | undefined {
  const unresponsive = voters.find(({ status }) => status === undefined);
  if (unresponsive !== undefined) {
    return `${unresponsive.member.name} does not respond`;
  }
  const statuses = voters.flatMap(({ status }) => status ?? []);
  if (statuses.some(({ leaderId }) => leaderId === null)) {
    return 'there is no leader';
  }
  const newest = statuses.reduce((most, { raftIndex }) => (raftIndex > most ? raftIndex : most), 0n);
  const late = voters.find(({ status }) => newest - (status?.raftAppliedIndex ?? 0n) > LAG_ENTRIES_MAX);
  return late === undefined ? undefined : `${late.member.name} is lagging behind the other members`;
}

function freeShareOf({ dbSizeBytes, dbSizeInUseBytes }: EtcdStatus): number {
  return dbSizeBytes === 0 ? 0 : (dbSizeBytes - dbSizeInUseBytes) / dbSizeBytes;
}
