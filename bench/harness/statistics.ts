/** Summary statistics of repeated measurements. */
export type Spread = {
  readonly n: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
};

/**
 * Summarizes `values`, or returns null if there are none. The median of an even count is the mean of the middle two.
 */
export function spreadOf(values: readonly number[]): Spread | null {
  const sorted = [...values].sort((a, b) => a - b);
  const low = sorted[Math.floor((sorted.length - 1) / 2)];
  const high = sorted[Math.floor(sorted.length / 2)];
  const min = sorted[0];
  const max = sorted.at(-1);
  return low === undefined || high === undefined || min === undefined || max === undefined
    ? null
    : { n: sorted.length, min, median: low === high ? low : (low + high) / 2, max };
}

/** Rounds `value` to the given number of decimal places. */
export function round(value: number, decimals = 2): number {
  return Math.round(value * 10 ** decimals) / 10 ** decimals;
}
