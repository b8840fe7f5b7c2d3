/**
 * The proof that no write is lost: it records which writes were acknowledged and the gaps between them, and compares them
 * with the stored keys. The demo, the benchmarks and all tests use it. It also runs in test Pods, so it has no imports.
 */

/** The keys of one client: one key per write, which sort in the order of the writes. Write numbers start at 1. */
export type KeyFormat = {
  readonly prefix: string;
  /** The first key after the range of the prefix. */
  readonly end: string;
  readonly keyOf: (number: number) => string;
  /** Returns the value of a write. It identifies the write, so that a value under the wrong key is detected. */
  readonly textOf: (number: number) => string;
  /** Returns the number of the write that `key` belongs to, or undefined if it is not a key of this format. */
  readonly numberOf: (key: string) => number | undefined;
};

/** Enough for one write per millisecond for more than a day. Keys of equal length sort in numeric order. */
const DIGITS = 9;

/** Returns the format of the keys below `directory`. By default, a value repeats its key. */
export function keysBelow(directory: string, textOf?: KeyFormat['textOf']): KeyFormat {
  const prefix = `${directory}/`;
  const keyOf = (number: number): string => prefix + String(number).padStart(DIGITS, '0');
  return {
    prefix,
    // `0` follows `/`.
    end: `${directory}0`,
    keyOf,
    textOf: textOf ?? ((number) => `value of ${keyOf(number)}`),
    numberOf: (key) => {
      const number = Number(key.slice(prefix.length));
      return Number.isSafeInteger(number) && keyOf(number) === key ? number : undefined;
    },
  };
}

/** The keys of the demo's client. The prefix separates them from a user's keys. */
export const DEMO_KEYS = keysBelow('quorate-demo', (number) => `write ${number}`);

/**
 * A set of positive integers that are added in ascending order. It stores ranges, so its memory use depends on the
 * number of gaps and not on the number of elements.
 */
export class NumberRanges {
  readonly #ranges: { first: number; last: number }[] = [];
  #total = 0;

  /** The number of elements. */
  get total(): number {
    return this.#total;
  }

  /** The largest element, or 0 if the set is empty. */
  get largest(): number {
    return this.#ranges.at(-1)?.last ?? 0;
  }

  /** Adds `number`, which must be larger than all existing elements. */
  add(number: number): void {
    const range = this.#ranges.at(-1);
    if (range?.last === number - 1) {
      range.last = number;
    } else {
      this.#ranges.push({ first: number, last: number });
    }
    this.#total += 1;
  }

  /** Returns a new set with the elements that satisfy `predicate`. */
  filter(predicate: (number: number) => boolean): NumberRanges {
    const filtered = new NumberRanges();
    for (const number of this) {
      if (predicate(number)) {
        filtered.add(number);
      }
    }
    return filtered;
  }

  *[Symbol.iterator](): Iterator<number> {
    for (const { first, last } of this.#ranges) {
      for (let number = first; number <= last; number++) {
        yield number;
      }
    }
  }

  has(number: number): boolean {
    let low = 0;
    let high = this.#ranges.length - 1;
    while (low <= high) {
      const middle = Math.floor((low + high) / 2);
      const range = this.#ranges[middle];
      if (range === undefined || number < range.first) {
        high = middle - 1;
      } else if (number > range.last) {
        low = middle + 1;
      } else {
        return true;
      }
    }
    return false;
  }
}

/** Tracks the writes that were removed on purpose: deleted, or made after the revision that was restored. */
export class DiscardedWrites {
  #spans: readonly Span[] = [];

  /** Records that all writes up to `last` were deleted at `revision`. */
  recordDeleted(last: number, revision: bigint): void {
    this.#spans = [...this.#spans, { first: 1, last, deletedAt: revision }];
  }

  /** Records a restore to `revision`, at which `last` was the last write. Later writes up to `newest` are discarded. */
  recordRestored(revision: bigint, last: number, newest: number): void {
    const remaining = this.#spans.filter(({ deletedAt }) => deletedAt === undefined || deletedAt <= revision);
    this.#spans = [...remaining, { first: last + 1, last: newest, deletedAt: undefined }];
  }

  has(number: number): boolean {
    return this.#spans.some(({ first, last }) => first <= number && number <= last);
  }
}

type Span = {
  readonly first: number;
  readonly last: number;
  /** Undefined for writes that a restore discarded, which no later restore can bring back. */
  readonly deletedAt: bigint | undefined;
};

/** A period without an acknowledged write. */
export type Gap = {
  readonly ms: number;
  readonly sinceMs: number;
  /** The errors during the gap, with their counts. */
  readonly failures: Readonly<Record<string, number>>;
};

/** The writes during one step of a demo or a test. A gap belongs to the step in which it ends. */
type StepWrites = { readonly name: string; acknowledged: number; longestGap: Gap };

const NO_GAP: Gap = { ms: 0, sinceMs: 0, failures: {} };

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

/** Records the writes of one client. Times are in milliseconds on one clock. */
export class WriteLedger {
  /** The numbers of all acknowledged writes. None may be lost, except those that were discarded on purpose. */
  readonly acknowledged = new NumberRanges();
  /** The writes that the demo deleted, or discarded with a restore. */
  readonly discarded = new DiscardedWrites();
  /** The cluster IDs in the headers of all acknowledgments. */
  readonly clusterIds = new Set<string>();
  #step: StepWrites = { name: 'start', acknowledged: 0, longestGap: NO_GAP };
  /** All steps so far, with the current step last. */
  readonly steps = [this.#step];
  readonly #buckets: number[] = [0];
  #bucketEndsAtMs: number;
  #unanswered = 0;
  /** When the last write was acknowledged or the writer was resumed. Undefined while no write is expected. */
  #gapSinceMs: number | undefined;
  #failuresInGap: Record<string, number> = {};
  #longestGapMs = 0;
  #longestWakeMs = 0;
  #isWaking = false;

  constructor(nowMs: number) {
    this.#bucketEndsAtMs = nowMs + BUCKET_MS;
  }

  /** Returns the numbers of the writes that must currently exist. */
  expected(): NumberRanges {
    return this.acknowledged.filter((number) => !this.discarded.has(number));
  }

  /** Records that write `number` was acknowledged, and returns the length of the gap that it ended. */
  recordAcknowledged(number: number, clusterId: string | undefined, nowMs: number): number {
    this.acknowledged.add(number);
    if (clusterId !== undefined) {
      this.clusterIds.add(clusterId);
    }
    this.#advanceBuckets(nowMs);
    this.#buckets[this.#buckets.length - 1] = (this.#buckets.at(-1) ?? 0) + 1;
    const gapMs = this.#gapSinceMs === undefined ? 0 : nowMs - this.#gapSinceMs;
    this.#gapSinceMs = nowMs;
    this.#step.acknowledged += 1;
    if (gapMs > this.#step.longestGap.ms) {
      this.#step.longestGap = { ms: gapMs, sinceMs: nowMs - gapMs, failures: this.#failuresInGap };
    }
    this.#failuresInGap = {};
    if (this.#isWaking) {
      this.#longestWakeMs = Math.max(this.#longestWakeMs, gapMs);
    } else {
      this.#longestGapMs = Math.max(this.#longestGapMs, gapMs);
    }
    this.#isWaking = false;
    return gapMs;
  }

  recordUnanswered(why: string): void {
    this.#failuresInGap[why] = (this.#failuresInGap[why] ?? 0) + 1;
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

  beginStep(name = ''): void {
    this.#step = { name, acknowledged: 0, longestGap: NO_GAP };
    this.steps.push(this.#step);
  }

  totals(nowMs: number): WriteTotals {
    this.#advanceBuckets(nowMs);
    const history = this.#buckets.slice(0, -1);
    return {
      acknowledged: this.acknowledged.total,
      unanswered: this.#unanswered,
      longestGapInStepMs: this.#step.longestGap.ms,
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

/** Compares the stored keys of a client with its writes. A write that was applied but not acknowledged is accepted. */
export class WriteCheck {
  /** The stored keys whose value is not the value that the client wrote. */
  readonly changed: string[] = [];
  readonly #keys: KeyFormat;
  readonly #intact = new NumberRanges();

  constructor(keys: KeyFormat) {
    this.#keys = keys;
  }

  /** Records stored keys with their values. All keys must be recorded in ascending order, as etcd returns them. */
  recordStored(entries: Iterable<readonly [key: string, value: string]>): this {
    for (const [key, value] of entries) {
      const number = this.#keys.numberOf(key);
      if (number !== undefined && value === this.#keys.textOf(number)) {
        this.#intact.add(number);
      } else {
        this.changed.push(key);
      }
    }
    return this;
  }

  /** Returns the keys of the writes in `expected` that are missing or have another value. */
  lostOf(expected: Iterable<number>): readonly string[] {
    return [...expected].filter((number) => !this.#intact.has(number)).map(this.#keys.keyOf);
  }
}
