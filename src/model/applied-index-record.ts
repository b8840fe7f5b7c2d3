/**
 * The applied index of each voter, which the operator stores in the formation ConfigMap. etcd applies only entries that
 * are on its disk, so a WAL that ends before this index was rolled back (F15). Older agents ignore this entry and start
 * such data.
 */
import * as v from 'valibot';
import { etcdIdSchema, raftIndexSchema } from './etcd-id-schema.ts';
import type { LogEnd } from './last-wal-entry.ts';
import type { EtcdId } from './member.ts';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export type AppliedIndexRecord = {
  readonly clusterId: EtcdId;
  /** An RFC 3339 timestamp from the operator's clock. Only the operator compares it. */
  readonly notedAt: string;
  /** Raft indexes in decimal, by member ID. */
  readonly indexes: Readonly<Record<string, string>>;
};

type MemberIdentity = { readonly clusterId: EtcdId; readonly memberId: EtcdId };

/** The key of this entry in the ConfigMap. */
export const APPLIED_KEY = 'applied';

const appliedSchema = v.object({
  clusterId: etcdIdSchema,
  notedAt: v.string(),
  indexes: v.record(v.string(), raftIndexSchema),
});

/**
 * Parses the entry in `text`. An invalid entry counts as absent: the operator rewrites it, and it must not keep members
 * from starting.
 */
export function parseAppliedIndexRecord(text: string | undefined): { readonly applied?: AppliedIndexRecord } {
  const applied = text === undefined ? undefined : parseConfigMapEntry(appliedSchema, text);
  return applied === undefined || 'invalid' in applied ? {} : { applied };
}

export function formatAppliedIndexRecord(record: AppliedIndexRecord): string {
  return JSON.stringify(record);
}

/** Returns the index that a member is known to have applied, or undefined if none is recorded. */
export function appliedBy(
  record: AppliedIndexRecord | undefined,
  { clusterId, memberId }: MemberIdentity,
): bigint | undefined {
  const text = record?.clusterId === clusterId ? record.indexes[memberId] : undefined;
  return text === undefined ? undefined : BigInt(text);
}

/**
 * Returns the applied index if the member's WAL ends before it. A WAL whose end is unknown does not count as rolled
 * back.
 */
export function rolledBackFrom(
  record: AppliedIndexRecord | undefined,
  member: MemberIdentity,
  end: LogEnd | undefined,
): bigint | undefined {
  const applied = appliedBy(record, member);
  return applied !== undefined && end !== undefined && 'index' in end && end.index < applied
    ? applied
    : undefined;
}
