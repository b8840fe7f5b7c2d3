/**
 * Noted beside the formation record by the operator: how far each voter had applied its log. etcd applies only what is on its
 * disk, so a log that ends before that is an old copy (F15). Old agents do not know it, and start such a copy.
 */
import * as v from 'valibot';
import { etcdIdSchema } from './etcd-id-schema.ts';
import type { LogEnd } from './last-entry.ts';
import type { EtcdId } from './member.ts';
import { parseNote } from './parse-note.ts';

export type AppliedNote = {
  readonly clusterId: EtcdId;
  /** RFC 3339, on the operator's clock; only it compares that. */
  readonly notedAt: string;
  /** Raft indexes in decimal, by member ID. */
  readonly indexes: Readonly<Record<string, string>>;
};

type Whose = { readonly clusterId: EtcdId; readonly memberId: EtcdId };

/** The key of the note in the ConfigMap. */
export const APPLIED_KEY = 'applied';

const appliedSchema = v.object({
  clusterId: etcdIdSchema,
  notedAt: v.string(),
  indexes: v.record(v.string(), v.pipe(v.string(), v.regex(/^[0-9]{1,20}$/))),
});

/** The note in `text`. One that does not parse is none: it is written anew, and must not keep members from starting. */
export function appliedNoteIn(text: string | undefined): { readonly applied?: AppliedNote } {
  const applied = text === undefined ? undefined : parseNote(appliedSchema, text);
  return applied === undefined || 'invalid' in applied ? {} : { applied };
}

export function formatAppliedNote(note: AppliedNote): string {
  return JSON.stringify(note);
}

/** The index that this member is known to have applied; undefined where nothing is noted of it. */
export function appliedBy(note: AppliedNote | undefined, { clusterId, memberId }: Whose): bigint | undefined {
  const text = note?.clusterId === clusterId ? note.indexes[memberId] : undefined;
  return text === undefined ? undefined : BigInt(text);
}

/** That index, where the member's log ends before it. A log whose end cannot be told is not taken for an old one. */
export function rolledBackFrom(
  note: AppliedNote | undefined,
  whose: Whose,
  end: LogEnd | undefined,
): bigint | undefined {
  const applied = appliedBy(note, whose);
  return applied !== undefined && end !== undefined && 'index' in end && end.index < applied
    ? applied
    : undefined;
}
