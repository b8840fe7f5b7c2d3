import type { Answer, HashKv } from './member-api.ts';

/** A snapshot that is on its way. */
type RunningSnapshot = {
  /** The member's revision just before: the snapshot holds at least all changes up to it. */
  readonly revision: bigint;
  /** The database, and its SHA-256 in the last 32 bytes. Rejects when the member stops sending. */
  readonly bytes: AsyncIterable<Uint8Array>;
};

/** What a backup asks of the one member that it is taken from. */
export type SnapshotApi = {
  /** The member keeps its pages until the last byte is read, or `signal` fires; it must not be defragmented meanwhile. */
  snapshot(clientUrl: string, signal: AbortSignal): Promise<Answer<RunningSnapshot>>;
  /** The hash of all keys at `revision`. */
  hashKv(clientUrl: string, revision: bigint, signal: AbortSignal): Promise<Answer<HashKv>>;
};
