import type { Change } from '../format/change.ts';
import { encodeChange } from '../format/change-codec.ts';

/** What waits is held in memory, and watched again if the Pod is lost; a single revision may be larger. */
const SEGMENT_BYTES_MAX = 8 * 1_024 ** 2;
/** Of the lag that is allowed; the rest is for the way to the store. */
const WAITING_SHARE = 0.5;

/** Whole revisions that were seen and are not stored yet. */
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

  /** `nowMs` is of a clock that never jumps, as it is for `restMs`. */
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

  /** How long it may still wait for more; 0: it has to be stored now. */
  restMs(maxLagMs: number, nowMs: number): number {
    return this.#bytes >= SEGMENT_BYTES_MAX
      ? 0
      : Math.max(0, this.openedAtMs + maxLagMs * WAITING_SHARE - nowMs);
  }
}
