/** All that one revision has changed, in the order in which etcd made it. */
export type WatchedChange = { readonly revision: bigint; readonly events: readonly WatchedEvent[] };

export type WatchedEvent =
  | { readonly kind: 'put'; readonly key: Uint8Array; readonly value: Uint8Array; readonly lease: bigint }
  | { readonly kind: 'delete'; readonly key: Uint8Array };

/** etcd has given up the history that was asked for: only a snapshot knows what became of it. */
export class CompactedError extends Error {
  readonly code = 'HISTORY_COMPACTED';
  readonly compactRevision: bigint;

  constructor(compactRevision: bigint) {
    super(`etcd has compacted its history up to revision ${compactRevision}`);
    this.compactRevision = compactRevision;
  }
}

/** What an archive asks of a member. */
export type ChangesApi = {
  /**
   * Every revision from `first` on, whole, in order and without a gap, until `signal` fires.
   * @throws CompactedError, or whatever ended the connection
   */
  changes(clientUrl: string, first: bigint, signal: AbortSignal): AsyncIterable<WatchedChange>;
  /** Returns the current revision as a quorum confirms it. Rejects if the member does not answer, or has no quorum. */
  revisionOf(clientUrl: string, signal: AbortSignal): Promise<bigint>;
  /** The whole time of a lease in seconds; undefined where it is gone. Rejects where the member does not answer. */
  ttlOf(clientUrl: string, lease: bigint, signal: AbortSignal): Promise<bigint | undefined>;
};
