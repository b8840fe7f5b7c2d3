import type { EtcdStatus } from '../../model/local-etcd.ts';
import type { Member } from '../../model/member.ts';

/** A voter, and what its etcd says of itself; undefined where it does not answer. */
export type Candidate = { readonly member: Member; readonly status: EtcdStatus | undefined };

export type Chosen = { readonly member: Member; readonly status: EtcdStatus };

/** Entries that a voter may be behind; a healthy one is a few, and what it lacks the backup lacks. */
const LAG_ENTRIES_MAX = 1_000n;

/** etcd's alarm for data that differs from that of the other voters (3.5–3.7). */
const CORRUPT = 'CORRUPT';

/**
 * The voter that a snapshot is taken from: one that follows, since a snapshot costs the leader's clients half of their
 * speed (measured), and of these the one that is furthest; the leader where nobody else will do. Or why none will.
 */
export function chooseMember(candidates: readonly Candidate[]): Chosen | { readonly problem: string } {
  const answering = candidates.filter((candidate): candidate is Chosen => candidate.status !== undefined);
  const newest = answering.reduce((most, { status }) => max(most, status.raftIndex), 0n);
  const reasons = answering.map((candidate) => [candidate, whyUnfit(candidate, newest)] as const);
  const [best] = reasons
    .flatMap(([candidate, why]) => (why === undefined ? [candidate] : []))
    .toSorted(
      (a, b) => rankOf(a) - rankOf(b) || Number(b.status.raftAppliedIndex - a.status.raftAppliedIndex),
    );
  if (best !== undefined) {
    return best;
  }
  const silent = candidates.length - answering.length;
  const why = reasons.map(([{ member }, reason]) => `${member.name} ${reason}`);
  return {
    problem: [...why, ...(silent === 0 ? [] : [`${silent} of ${candidates.length} do not answer`])].join(
      '; ',
    ),
  };
}

function whyUnfit({ status }: Chosen, newest: bigint): string | undefined {
  if (status.errors.some((error) => error.includes(CORRUPT))) {
    return 'reports damaged data';
  }
  if (status.leaderId === null) {
    return 'knows no leader';
  }
  const lag = newest - status.raftAppliedIndex;
  return lag > LAG_ENTRIES_MAX ? `is ${lag} entries behind` : undefined;
}

function rankOf({ status }: Chosen): number {
  return status.leaderId === status.memberId ? 1 : 0;
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
