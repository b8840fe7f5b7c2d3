import { encodeEvents, withNotes } from '../backup-format/change-segment-codec.ts';
import type { Change, ChangeNotes, Lease } from '../backup-format/revision-change-types.ts';

/**
 * Pending changes are held in memory, and are watched again if the Pod is lost. A single revision can exceed this size.
 */
const SEGMENT_BYTES_MAX = 8 * 1_024 ** 2;
/** The memory of a pending change in addition to its content. */
const CHANGE_OVERHEAD_BYTES = 200;
/** The fraction of the maximum lag that is spent collecting changes. The rest is reserved for the upload. */
const WAITING_SHARE = 0.5;
/** A backlog is overdue already, and its segments take longer to complete. */
const LATE_WAITING_SHARE = 0.25;

type OpenNotes = {
  leases: Lease[];
  endedLeases: bigint[];
  liveLeases?: readonly bigint[];
  hash?: NonNullable<Change['hash']>;
};

type ReceivedChange = Omit<Change, keyof ChangeNotes>;

/** Complete revisions that were received but are not stored yet. */
export class OpenSegment {
  readonly first: bigint;
  readonly openedAtMs: number;
  /** See `Segment`. */
  readonly isLate: boolean;
  /** The leases that this segment mentions. A TTL is outdated if the lease may have been granted again. */
  readonly leases = new Map<bigint, 'current' | 'outdated'>();
  /** The requests to etcd whose results become notes. */
  readonly lookups: Promise<unknown>[] = [];
  readonly #changes: Uint8Array[] = [];
  readonly #notes = new Map<bigint, OpenNotes>();
  /** Set when the notes are final. */
  isComplete = false;
  #lastSeenAtMs = 0;
  #bytes = 0;

  /** `nowMs` comes from the monotonic clock, as in `remainingMs`. */
  constructor(first: bigint, isLate: boolean, nowMs: number) {
    this.isLate = isLate;
    this.first = first;
    this.openedAtMs = nowMs;
  }

  get last(): bigint {
    return this.first + BigInt(this.#changes.length - 1);
  }

  get lastSeenAtMs(): number {
    return this.#lastSeenAtMs;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(change: ReceivedChange): void {
    const encoded = encodeEvents(change);
    this.#changes.push(encoded);
    this.#bytes += encoded.length;
    this.#lastSeenAtMs = change.seenAtMs;
  }

  notesOf(revision: bigint): OpenNotes {
    const notes = this.#notes.get(revision) ?? { leases: [], endedLeases: [] };
    this.#notes.set(revision, notes);
    return notes;
  }

  *encoded(): Generator<Uint8Array> {
    for (const [index, events] of this.#changes.entries()) {
      yield withNotes(events, this.#notes.get(this.first + BigInt(index)));
    }
  }

  /** Returns how long the segment can wait for more changes, or 0 if it must be stored now. */
  remainingMs(maxLagMs: number, nowMs: number): number {
    return this.#bytes + this.#changes.length * CHANGE_OVERHEAD_BYTES >= SEGMENT_BYTES_MAX
      ? 0
      : Math.max(0, this.openedAtMs + maxLagMs * (this.isLate ? LATE_WAITING_SHARE : WAITING_SHARE) - nowMs);
  }
}
