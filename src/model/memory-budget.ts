/**
 * Fits etcd's raft log into its memory limit. etcd keeps up to `snapshot-count` plus `snapshot-catchup-entries` entries
 * in memory, whatever their size, so its memory follows the size of the writes and not the size of the database.
 */

import { CATCH_UP_ENTRIES_DEFAULT, LOG_SEGMENT_BYTES, snapshotCountOf } from './disk-space-budget.ts';
import { EXTRA_ARGS } from './etcd-extra-args.ts';
import type { EtcdOptions } from './etcd-options.ts';
import type { EtcdVersion } from './etcd-version.ts';

/** Each of the two settings gets this share of the limit. The rest is for the key index, requests and garbage. */
const LOG_SHARE = 1 / 5;

/** The entry size that the settings allow for. For larger entries, the agent triggers snapshots early. */
const ENTRY_BYTES = 100 * 1024;

/** With fewer entries, every short delay of a follower would make the leader send its entire database. */
const ENTRIES_MIN = 500;

/** Returns `options` with lower defaults if etcd's own would not fit. A value that the user has set is kept. */
export function fitOptionsToMemory(
  memoryBytes: number | undefined,
  options: EtcdOptions,
  { minor, patch }: EtcdVersion,
): EtcdOptions {
  const entries = Math.max(ENTRIES_MIN, Math.floor(logBytesOf(memoryBytes) / ENTRY_BYTES));
  const lowersCount = options.snapshotCount === undefined && entries < snapshotCountOf(options, minor);
  const isSupported = minor > 5 || patch >= (EXTRA_ARGS.get('snapshot-catchup-entries')?.patchOfMinor5 ?? 0);

  return {
    ...options,
    ...(lowersCount && { snapshotCount: entries }),
    extraArgs: {
      ...(isSupported &&
        entries < CATCH_UP_ENTRIES_DEFAULT && { 'snapshot-catchup-entries': String(entries) }),
      ...options.extraArgs,
    },
  };
}

/** Returns how many WAL segments etcd can start after a snapshot until their entries no longer fit. At least 2. */
export function logSegmentsInMemory(memoryBytes: number | undefined): number {
  return Math.max(2, Math.floor(logBytesOf(memoryBytes) / LOG_SEGMENT_BYTES));
}

function logBytesOf(memoryBytes = Number.POSITIVE_INFINITY): number {
  return memoryBytes * LOG_SHARE;
}
