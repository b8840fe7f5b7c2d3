/**
 * Tracks the client's writes: which were acknowledged, which got no response, and the gaps between acknowledgments.
 * Times are in milliseconds on one monotonic clock.
 */

import { NumberRanges } from './number-ranges.ts';
import { DiscardedWrites } from './track-intentionally-removed-writes.ts';

export type WriteTotals = {
  readonly acknowledged: number;
  /** The writes that were neither acknowledged nor rejected. They may or may not have been applied. */
  readonly unanswered: number;
  /** The longest gap between two acknowledgments since the last `beginStep`. `longestGapMs` covers the entire run. */
  readonly longestGapInStepMs: number;
  readonly longestGapMs: number;
  /** The longest time from resuming the writer to the first acknowledgment. */
  readonly longestWakeMs: number;
  /** The length of the ongoing gap. It is 0 while the writer is paused. */
  readonly openGapMs: number;
  readonly writesPerSecond: number;
  /** The number of acknowledgments in each completed `BUCKET_MS` interval, oldest first. */
  readonly history: readonly number[];
};

/** Long enough for a steady count at 200 writes per second, and short enough to show a gap of half a second. */
export const BUCKET_MS = 250;

/** As many buckets as a wide terminal can show. */
const BUCKETS_MAX = 120;

/** The write rate is measured over the last second. */
const RATE_BUCKETS = 1000 / BUCKET_MS;

export class WriteLedger {
  readonly #acknowledged = new NumberRanges();
  /** The writes that the demo deleted, or discarded with a restore. */
  readonly discarded = new DiscardedWrites();
  readonly #clusterIds = new Set<string>();
  readonly #buckets: number[] = [0];
  #bucketEndsAtMs: number;
  #unanswered = 0;
  /** When the last write was acknowledged or the writer was resumed. Undefined while no write is expected. */
  #gapSinceMs: number | undefined;
  #longestGapInStepMs = 0;
  #longestGapMs = 0;
  #longestWakeMs = 0;
  #isWaking = false;

  constructor(nowMs: number) {
    this.#bucketEndsAtMs = nowMs + BUCKET_MS;
  }

  /** The numbers of all acknowledged writes. None may be lost, except those that were discarded on purpose. */
  get acknowledged(): NumberRanges {
    return this.#acknowledged;
  }

  /** Returns the numbers of the writes that must currently exist. */
  expected(): NumberRanges {
    return this.#acknowledged.filter((number) => !this.discarded.has(number));
  }

  /** The cluster IDs in the headers of all acknowledgments. */
  get clusterIds(): ReadonlySet<string> {
    return this.#clusterIds;
  }

  /** Records that write `number` was acknowledged, and returns the length of the gap that it ended. */
  recordAcknowledged(number: number, clusterId: string, nowMs: number): number {
    this.#acknowledged.add(number);
    this.#clusterIds.add(clusterId);
    this.#advanceBuckets(nowMs);
    this.#buckets[this.#buckets.length - 1] = (this.#buckets.at(-1) ?? 0) + 1;
    const gapMs = this.#gapSinceMs === undefined ? 0 : nowMs - this.#gapSinceMs;
    this.#gapSinceMs = nowMs;
    this.#longestGapInStepMs = Math.max(this.#longestGapInStepMs, gapMs);
    if (this.#isWaking) {
      this.#longestWakeMs = Math.max(this.#longestWakeMs, gapMs);
    } else {
      this.#longestGapMs = Math.max(this.#longestGapMs, gapMs);
    }
    this.#isWaking = false;
    return gapMs;
  }

  recordUnanswered(): void {
    this.#unanswered += 1;
  }

  /** Records that the writer was paused on purpose, so that the pause does not count as a gap. */
  recordPaused(): void {
    this.#isWaking = false;
    this.#gapSinceMs = undefined;
  }

  /** Records that the writer was resumed. The gap counts from now, even if no member is running yet. */
  recordResumed(nowMs: number): void {
    this.#isWaking = true;
    this.#gapSinceMs = nowMs;
  }

  beginStep(): void {
    this.#longestGapInStepMs = 0;
  }

  totals(nowMs: number): WriteTotals {
    this.#advanceBuckets(nowMs);
    const history = this.#buckets.slice(0, -1);
    return {
      acknowledged: this.#acknowledged.total,
      unanswered: this.#unanswered,
      longestGapInStepMs: this.#longestGapInStepMs,
      longestGapMs: this.#longestGapMs,
      longestWakeMs: this.#longestWakeMs,
      openGapMs: this.#gapSinceMs === undefined ? 0 : nowMs - this.#gapSinceMs,
      writesPerSecond: history.slice(-RATE_BUCKETS).reduce((sum, count) => sum + count, 0),
      history,
    };
  }

  #advanceBuckets(nowMs: number): void {
    // If the process was suspended for a long time, add at most as many buckets as are kept.
    const missed = Math.floor((nowMs - this.#bucketEndsAtMs) / BUCKET_MS) + 1;
    for (let turn = 0; turn < Math.min(missed, BUCKETS_MAX); turn++) {
      this.#buckets.push(0);
    }
    this.#bucketEndsAtMs += Math.max(0, missed) * BUCKET_MS;
    this.#buckets.splice(0, this.#buckets.length - BUCKETS_MAX - 1);
  }
}
