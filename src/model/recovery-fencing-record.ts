/**
 * The entry in the formation ConfigMap that fences members during a recovery from quorum loss. Members with data keep
 * etcd stopped, so that their WALs can be compared and do not change while they are read. Older agents ignore this
 * entry and keep running.
 */
import * as v from 'valibot';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export type FenceRecord = {
  /** The generation whose data is fenced. An entry with another generation than the record's is stale. */
  readonly generation: number;
  /** The UID of the EtcdRestore that requested the fence. */
  readonly by: string;
  /** The members that responded when the entry was written. The recovery waits for their WALs. */
  readonly members: readonly string[];
};

/** The key of this entry in the ConfigMap. */
export const HOLD_KEY = 'hold';

const holdSchema = v.object({
  generation: v.pipe(v.number(), v.integer(), v.minValue(1)),
  by: v.string(),
  members: v.array(v.string()),
});

/** Returns the entry in `text`, or a clause that says what is wrong with it. */
export function parseFenceRecord(text: string): FenceRecord | { readonly invalid: string } {
  return parseConfigMapEntry(holdSchema, text);
}

export function formatFenceRecord(record: FenceRecord): string {
  return JSON.stringify(record);
}
