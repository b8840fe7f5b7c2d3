import type { WatchedEvent } from '../../adapters/etcd/watch-changes-api.ts';

/**
 * Everything that changed in one etcd revision. Revisions are consecutive, so a missing revision breaks the history.
 */
export type Change = {
  readonly revision: bigint;
  /** When the archive received the change, in milliseconds since the Unix epoch on the archive's clock. */
  readonly seenAtMs: number;
  /** In the order in which etcd applied them, because etcd's hash depends on that order. */
  readonly events: readonly WatchedEvent[];
  /** The leases that this change mentions for the first time. */
  readonly leases: readonly Lease[];
};

export type Lease = { readonly id: bigint; readonly ttlSeconds: bigint };
