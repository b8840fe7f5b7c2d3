import type { Answer, HashKv } from './member-api.ts';

/** The member broke off its snapshot, or stopped sending it. Another member might work. */
export class SnapshotInterruptedError extends Error {
  readonly code = 'BACKUP_NO_MEMBER';
}

/** A snapshot that is being streamed. */
type RunningSnapshot = {
  /** The member's revision just before the snapshot. The snapshot contains at least all changes up to this revision. */
  readonly revision: bigint;
  /** The database, followed by its 32-byte SHA-256 digest. Rejects with SnapshotInterruptedError if the member stops sending. */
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
