/** All changes of one revision, in the order in which etcd applied them. */
export type WatchedChange = { readonly revision: bigint; readonly events: readonly WatchedEvent[] };

export type WatchedEvent =
  | { readonly kind: 'put'; readonly key: Uint8Array; readonly value: Uint8Array; readonly lease: bigint }
  | { readonly kind: 'delete'; readonly key: Uint8Array };

/** etcd has compacted the requested history. Only a snapshot contains the result of those changes. */
export class CompactedError extends Error {
  readonly code = 'HISTORY_COMPACTED';
  readonly compactRevision: bigint;

  constructor(compactRevision: bigint) {
    super(`etcd has compacted its history up to revision ${compactRevision}`);
    this.compactRevision = compactRevision;
  }
}

/** The calls that continuous backup makes to a member. */
export type ChangesApi = {
  /**
   * Yields every complete revision from `first` on, in order and without gaps, until `signal` aborts.
   * @throws CompactedError, or the error that closed the connection
   */
  changes(clientUrl: string, first: bigint, signal: AbortSignal): AsyncIterable<WatchedChange>;
  /** Returns the current revision, confirmed by a quorum. Rejects if the member does not respond or has no quorum. */
  revisionOf(clientUrl: string, signal: AbortSignal): Promise<bigint>;
  /**
   * Returns a lease's granted TTL in seconds, or undefined if the lease is gone. Rejects if the member does not
   * respond.
   */
  ttlOf(clientUrl: string, lease: bigint, signal: AbortSignal): Promise<bigint | undefined>;
  /** Returns the IDs of all leases, which a watch does not show. Rejects if the member does not respond. */
  leasesOf(clientUrl: string, signal: AbortSignal): Promise<readonly bigint[]>;
};
