import type { Answer, HashKv } from './member-api.ts';

/** A snapshot that is being streamed. */
type RunningSnapshot = {
  /** The member's revision just before the snapshot. The snapshot contains at least all changes up to this revision. */
  readonly revision: bigint;
  /** The database, followed by its 32-byte SHA-256 digest. Rejects if the member stops sending. */
  readonly bytes: AsyncIterable<Uint8Array>;
};

/** The calls that a backup makes to its source member. */
export type SnapshotApi = {
  /**
   * Starts a snapshot. The member pins its database pages until the last byte is read or `signal` aborts, and must not
   * be defragmented during that time.
   */
  snapshot(clientUrl: string, signal: AbortSignal): Promise<Answer<RunningSnapshot>>;
  /** Returns the hash of all keys at `revision`. */
  hashKv(clientUrl: string, revision: bigint, signal: AbortSignal): Promise<Answer<HashKv>>;
};
