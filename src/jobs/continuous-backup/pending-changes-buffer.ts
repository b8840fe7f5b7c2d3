import { encodeChange } from '../backup-format/change-segment-codec.ts';
import type { Change } from '../backup-format/revision-change-types.ts';

/**
 * Pending changes are held in memory, and are watched again if the Pod is lost. A single revision can exceed this size.
 */
const SEGMENT_BYTES_MAX = 8 * 1_024 ** 2;
/** The fraction of the maximum lag that is spent collecting changes. The rest is reserved for the upload. */
const WAITING_SHARE = 0.5;

/** Complete revisions that were received but are not stored yet. */
export class OpenSegment {
  readonly first: bigint;
  readonly openedAtMs: number;
  /** See `Segment`. */
  readonly isLate: boolean;
  readonly changes: Uint8Array[] = [];
  /** The leases whose TTLs this segment holds. */
  readonly leases = new Set<bigint>();
  #last: bigint;
  #lastSeenAtMs: number;
  #bytes = 0;

  /** `nowMs` comes from the monotonic clock, as in `remainingMs`. */
  constructor(change: Change, isLate: boolean, nowMs: number) {
    this.isLate = isLate;
    this.first = change.revision;
    this.openedAtMs = nowMs;
    this.#last = change.revision;
    this.#lastSeenAtMs = change.seenAtMs;
    this.add(change);
  }

  get last(): bigint {
    return this.#last;
  }

  get lastSeenAtMs(): number {
    return this.#lastSeenAtMs;
  }

  add(change: Change): void {
    const encoded = encodeChange(change);
    this.changes.push(encoded);
    for (const { id } of change.leases) {
      this.leases.add(id);
    }
    this.#bytes += encoded.length;
    this.#last = change.revision;
    this.#lastSeenAtMs = change.seenAtMs;
  }

  /** Returns how long the segment can wait for more changes, or 0 if it must be stored now. */
  remainingMs(maxLagMs: number, nowMs: number): number {
    return this.#bytes >= SEGMENT_BYTES_MAX
      ? 0
      : Math.max(0, this.openedAtMs + maxLagMs * WAITING_SHARE - nowMs);
  }
}
