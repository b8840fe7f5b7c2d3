/** What `kubectl etcd usage` reports, and the messages with which its Pod sends that report. */

import * as v from 'valibot';

const count = v.number();

/** `liveBytes` are the current revisions of existing keys. `historyBytes` are all other revisions, and deletions. */
const totals = { keys: count, liveBytes: count, historyBytes: count };

export type PrefixUsage = {
  readonly prefix: string;
  readonly keys: number;
  readonly liveBytes: number;
  readonly historyBytes: number;
  /** The largest prefixes below this one, largest first. */
  readonly children: readonly PrefixUsage[];
};

const prefixSchema: v.GenericSchema<PrefixUsage> = v.object({
  prefix: v.string(),
  ...totals,
  children: v.array(v.lazy(() => prefixSchema)),
});

const reportSchema = v.object({
  /** The member whose snapshot was read. */
  member: v.exactOptional(v.string()),
  revision: count,
  databaseBytes: count,
  inUseBytes: count,
  ...totals,
  freedByDefragmentationBytes: count,
  /** What a defragmentation frees in addition if all history is compacted first. */
  freedByCompactionBytes: count,
  prefixes: v.array(prefixSchema),
  largestKeys: v.array(v.object({ key: v.string(), bytes: count })),
  mostRewrittenKeys: v.array(v.object({ key: v.string(), revisions: count })),
});

/** Keys and prefixes are escaped. */
export type UsageReport = v.InferOutput<typeof reportSchema>;

/** The Pod writes one message per line. */
export const usageMessageSchema = v.union([
  v.object({ progress: v.string() }),
  v.object({ report: reportSchema }),
]);

export type UsageOptions = {
  /** The number of levels of the tree. */
  readonly depth: number;
  /** The byte that ends a prefix. */
  readonly separator: number;
};

/** The environment variable that holds the job config. */
export const USAGE_CONFIG_VARIABLE = 'QUORATE_USAGE';
