import type { WatchedEvent } from '../../adapters/etcd/changes-api.ts';

/** All that one revision of etcd has changed. Revisions have no gaps: who misses one has a broken history. */
export type Change = {
  readonly revision: bigint;
  /** When it was seen, in milliseconds since 1970, by the clock of whoever saw it. */
  readonly seenAtMs: number;
  /** In the order in which etcd made them, which its hash depends on. */
  readonly events: readonly WatchedEvent[];
  /** Leases that are named here for the first time. */
  readonly leases: readonly Lease[];
};

export type Lease = { readonly id: bigint; readonly ttlSeconds: bigint };
