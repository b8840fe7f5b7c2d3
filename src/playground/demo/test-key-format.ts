/** The keys that the demo's client writes: one key per write, which sort in the order of the writes. */

/** The prefix that separates the demo's keys from a user's keys. */
export const KEY_PREFIX = 'quorate-demo/';

/** The first key after the range of the prefix, because `0` follows `/`. */
export const KEY_END = 'quorate-demo0';

/** Enough for one write per millisecond for more than a day. Keys of equal length sort in numeric order. */
const DIGITS = 9;

export function keyOf(number: number): string {
  return KEY_PREFIX + String(number).padStart(DIGITS, '0');
}

/** Returns the value of a write. It repeats the write's number, so that a value under the wrong key is detected. */
export function textOf(number: number): string {
  return `write ${number}`;
}

/** Returns the number of the write that `key` belongs to, or NaN if it is not one of the demo's keys. */
export function writeNumberOfKey(key: string): number {
  return key.startsWith(KEY_PREFIX) ? Number(key.slice(KEY_PREFIX.length)) : Number.NaN;
}

/** Returns the number of the write that `key` and `value` belong to, or undefined if they do not match. */
export function numberOf(key: string, value: string): number | undefined {
  const number = writeNumberOfKey(key);
  return Number.isSafeInteger(number) && keyOf(number) === key && textOf(number) === value
    ? number
    : undefined;
}
