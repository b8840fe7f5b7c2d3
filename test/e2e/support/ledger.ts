/**
 * Records which writes were acknowledged, and the gaps between them. This file also runs in a Pod, so it has no
 * imports.
 */

/** A period without an acknowledged write. */
export type Gap = {
  readonly ms: number;
  /** The time of the last acknowledged write before the gap, in RFC 3339 format. */
  readonly since: string;
  /** The errors during the gap, with their counts. */
  readonly failures: Readonly<Record<string, number>>;
};

/** A named part of a test, such as `1 to 3`. */
export type Section = {
  readonly name: string;
  readonly acknowledged: number;
  /** The longest gap that ended in this section. */
  readonly longestGap: Gap;
};

const NO_GAP: Gap = { ms: 0, since: '', failures: {} };

export class Ledger {
  readonly #acknowledged: number[] = [];
  readonly #closed: Section[] = [];
  #failures: Record<string, number> = {};
  #section: Section;
  #lastAckMs: number;

  constructor(nowMs: number, section: string) {
    this.#lastAckMs = nowMs;
    this.#section = { name: section, acknowledged: 0, longestGap: NO_GAP };
  }

  /** The numbers of the acknowledged writes, in order. */
  get acknowledged(): readonly number[] {
    return this.#acknowledged;
  }

  recordAcknowledged(number: number, nowMs: number): void {
    this.#acknowledged.push(number);
    const ms = nowMs - this.#lastAckMs;
    const { name, acknowledged, longestGap } = this.#section;
    const gap = { ms, since: new Date(this.#lastAckMs).toISOString(), failures: this.#failures };
    this.#section = {
      name,
      acknowledged: acknowledged + 1,
      longestGap: ms > longestGap.ms ? gap : longestGap,
    };
    this.#lastAckMs = nowMs;
    this.#failures = {};
  }

  recordFailure(why: string): void {
    this.#failures[why] = (this.#failures[why] ?? 0) + 1;
  }

  /** Closes the current section and opens a new one. A gap belongs to the section in which it ends. */
  openSection(name: string): void {
    this.#closed.push(this.#section);
    this.#section = { name, acknowledged: 0, longestGap: NO_GAP };
  }

  /** Returns all sections so far, with the current section last. */
  sections(): readonly Section[] {
    return [...this.#closed, this.#section];
  }
}

/** Returns the key of a write. */
export function keyOf(number: number): string {
  return `${PREFIX}${String(number).padStart(KEY_DIGITS, '0')}`;
}

export function valueOfKey(key: string): string {
  return `value of ${key}`;
}

/** The prefix of every key. */
export const PREFIX = 'e2e/';
const KEY_DIGITS = 8;

/**
 * Returns the acknowledged keys that are missing from `found`, and the keys whose value differs from the written value.
 */
export function verifyWrites(
  acknowledged: readonly number[],
  found: ReadonlyMap<string, string>,
): { readonly lost: readonly string[]; readonly changed: readonly string[] } {
  const keys = acknowledged.map(keyOf);
  return {
    lost: keys.filter((key) => !found.has(key)),
    changed: [...found].filter(([key, value]) => value !== valueOfKey(key)).map(([key]) => key),
  };
}
