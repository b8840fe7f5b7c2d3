import type { HashKv } from '../../adapters/etcd/member-api.ts';
import type { WatchedEvent } from '../../adapters/etcd/watch-changes-api.ts';

/**
 * Everything that changed in one etcd revision. Revisions are consecutive, so a missing revision breaks the history.
 */
export type Change = ChangeNotes & {
  readonly revision: bigint;
  /** When the archive received the change, in milliseconds since the Unix epoch on the archive's clock. */
  readonly seenAtMs: number;
  /** In the order in which etcd applied them, because etcd's hash depends on that order. */
  readonly events: readonly WatchedEvent[];
};

/** What the archive has learned apart from the watch. */
export type ChangeNotes = {
  /** The leases that this segment mentions for the first time, or that may have been granted again. */
  readonly leases: readonly Lease[];
  /** Leases that were gone when the segment was stored. Later changes of the segment can still use them. */
  readonly endedLeases?: readonly bigint[];
  /** If set, all leases but these were gone when the segment was stored. */
  readonly liveLeases?: readonly bigint[];
  /** etcd's hash of the keys at this or an earlier revision. */
  readonly hash?: HashKv;
};

/** A TTL of 0 is unknown. */
export type Lease = { readonly id: bigint; readonly ttlSeconds: bigint };

/** Returns a key as a string for use in a Map. */
export function keyTextOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
