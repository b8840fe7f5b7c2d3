/** The data structures that let `measureUsage` work without keeping the keys. */

/** A 64-bit hash of the bytes that were added so far. */
export class RollingHash {
  low = 0;
  high = 0;

  reset(): void {
    this.low = 0x811c9dc5 | 0;
    this.high = 0x2545f491;
  }

  add(byte: number): void {
    const low = Math.imul(this.low ^ byte, 0x85ebca6b);
    const high = Math.imul(this.high + byte, 0x9e3779b1);
    this.low = low ^ (low >>> 13);
    this.high = high ^ (high >>> 15);
  }

  /** 53 bits of the hash, as a key for a Map. */
  get id(): number {
    return (this.low >>> 0) * 2 ** 21 + (this.high >>> 11);
  }
}

/** A slot has both halves of a hash, and a count. A count of 0 marks a free slot. */
const SLOT_LENGTH = 3;
const SLOTS_MIN = 2 ** 16;
/** The table then takes 384 MiB. */
const SLOTS_MAX = 2 ** 25;
const LOAD_MAX = 0.75;

/** Counts the stored revisions of each key in a first pass, and counts them down in a second. */
export class RevisionCounts {
  #slots = new Int32Array(SLOTS_MIN * SLOT_LENGTH);
  #used = 0;

  /** @throws Error if there are too many keys */
  add({ low, high }: RollingHash): void {
    const at = find(this.#slots, low, high);
    const count = this.#slots[at + 2] ?? 0;
    this.#slots[at] = low;
    this.#slots[at + 1] = high;
    this.#slots[at + 2] = count + 1;
    if (count === 0 && ++this.#used > (this.#slots.length / SLOT_LENGTH) * LOAD_MAX) {
      this.#grow();
    }
  }

  /** Returns the number of revisions of a key, or 0 if `take` was called for it. */
  totalOf({ low, high }: RollingHash): number {
    return Math.max(0, this.#slots[find(this.#slots, low, high) + 2] ?? 0);
  }

  /** Returns how many revisions of the key follow the one that the caller has reached. */
  take({ low, high }: RollingHash): number {
    const at = find(this.#slots, low, high) + 2;
    const count = this.#slots[at] ?? 0;
    const left = (count > 0 ? count : ~count) - 1;
    // The complement is never 0, so the slot stays in use.
    this.#slots[at] = ~left;
    return left;
  }

  #grow(): void {
    const old = this.#slots;
    if (old.length >= SLOTS_MAX * SLOT_LENGTH) {
      throw new Error(`the database has more than ${SLOTS_MAX * LOAD_MAX} keys`);
    }
    const slots = new Int32Array(old.length * 2);
    for (let from = 0; from < old.length; from += SLOT_LENGTH) {
      const low = old[from] ?? 0;
      const high = old[from + 1] ?? 0;
      const count = old[from + 2] ?? 0;
      if (count !== 0) {
        const at = find(slots, low, high);
        slots[at] = low;
        slots[at + 1] = high;
        slots[at + 2] = count;
      }
    }
    this.#slots = slots;
  }
}

/** Returns the offset of the slot with this hash, or of the free slot for it. */
function find(slots: Int32Array, low: number, high: number): number {
  const mask = slots.length / SLOT_LENGTH - 1;
  for (let slot = (low ^ high) & mask; ; slot = (slot + 1) & mask) {
    const at = slot * SLOT_LENGTH;
    if (slots[at + 2] === 0 || (slots[at] === low && slots[at + 1] === high)) {
      return at;
    }
  }
}

const COUNTERS = 2 ** 20;

/** Adds up bytes by prefix in a fixed space. Prefixes can share a counter, so a sum is never too low, but can be too high. */
export class PrefixSketch {
  readonly #counters = new Float64Array(COUNTERS);

  add(hash: RollingHash, bytes: number): void {
    this.#counters[(hash.low ^ hash.high) & (COUNTERS - 1)] = this.upperBoundOf(hash) + bytes;
  }

  upperBoundOf({ low, high }: RollingHash): number {
    return this.#counters[(low ^ high) & (COUNTERS - 1)] ?? 0;
  }
}

const RANKED_MAX = 10;

/** Keeps the keys with the highest scores. */
export class Ranking {
  readonly entries: { readonly key: Buffer; readonly score: number }[] = [];

  accepts(score: number): boolean {
    return score > (this.entries[RANKED_MAX - 1]?.score ?? 0);
  }

  add(key: Buffer, score: number): void {
    const index = this.entries.findIndex((each) => each.score < score);
    this.entries.splice(index < 0 ? this.entries.length : index, 0, { key, score });
    this.entries.length = Math.min(this.entries.length, RANKED_MAX);
  }
}
