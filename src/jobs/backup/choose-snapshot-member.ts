import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import type { Member } from '../../model/member.ts';

/** A voter and its etcd status. The status is undefined if the voter does not respond. */
export type Candidate = { readonly member: Member; readonly status: EtcdStatus | undefined };

export type ChosenMember = { readonly member: Member; readonly status: EtcdStatus };

/**
 * How many raft entries a voter can lag behind. A healthy voter lags by a few, and the backup lacks what the voter
 * lacks.
 */
const LAG_ENTRIES_MAX = 1_000n;

/** etcd's alarm for data that differs from the other voters' data (3.5–3.7). */
const CORRUPT = 'CORRUPT';

/**
 * Chooses the voter to take a snapshot from, or explains why no voter is suitable. Prefers the most up-to-date
 * follower, because a snapshot halves the throughput of the leader's clients (measured). Falls back to the leader.
 */
export function chooseMember(candidates: readonly Candidate[]): ChosenMember | { readonly problem: string } {
  const responding = candidates.filter(
    (candidate): candidate is ChosenMember => candidate.status !== undefined,
  );
  const newest = responding.reduce((most, { status }) => max(most, status.raftIndex), 0n);
  const reasons = responding.map((candidate) => [candidate, whyUnsuitable(candidate, newest)] as const);
  const [best] = reasons
    .flatMap(([candidate, why]) => (why === undefined ? [candidate] : []))
    .toSorted(
      (a, b) => rankOf(a) - rankOf(b) || Number(b.status.raftAppliedIndex - a.status.raftAppliedIndex),
    );
  if (best !== undefined) {
    return best;
  }
  const unresponsive = candidates.length - responding.length;
  const why = reasons.map(([{ member }, reason]) => `${member.name} ${reason}`);
  return {
    problem: [
      ...why,
      ...(unresponsive === 0 ? [] : [`${unresponsive} of ${candidates.length} voters did not respond`]),
    ].join('; '),
  };
}

function whyUnsuitable({ status }: ChosenMember, newest: bigint): string | undefined {
  if (status.errors.some((error) => error.includes(CORRUPT))) {
    return 'reports corrupted data';
  }
  if (status.leaderId === null) {
    return 'has no leader';
  }
  const lag = newest - status.raftAppliedIndex;
  return lag > LAG_ENTRIES_MAX ? `is ${lag} raft entries behind` : undefined;
}

function rankOf({ status }: ChosenMember): number {
  return status.leaderId === status.memberId ? 1 : 0;
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
