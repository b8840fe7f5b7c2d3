/** A figure is one row of a report: quorate (`product`) compared with a baseline (`floor`), and a target. */
import { failureReasons, mapSamples, measuredValues, type Sample } from './sample.ts';
import { round, type Spread, spreadOf } from './statistics.ts';
import type { Target } from './target.ts';

type Unit = 's' | 'ms' | 'µs' | 'MB' | '%' | 'calls' | 'per second';

/** The results of one side: the values in the order of the runs, and the number of failed runs. */
export type SideSummary = {
  readonly values: readonly number[];
  readonly failed: number;
  readonly spread: Spread | null;
};

export type Figure = {
  readonly name: string;
  readonly unit: Unit;
  readonly product: SideSummary;
  /** The baseline, or null if there is nothing to compare with. */
  readonly floor: SideSummary | null;
  /** The median of `product` divided by the median of `floor`. */
  readonly ratio: number | null;
  /** Null for a figure that is only informational. */
  readonly target: { readonly text: string; readonly isMet: boolean } | null;
};

export type Comparison<T> = { readonly product: readonly Sample<T>[]; readonly floor?: readonly Sample<T>[] };

/**
 * Builds a figure from the value that `select` takes from each run. When the target is checked, a failed run counts
 * as an infinite value.
 */
export function buildFigure<T>(
  name: string,
  unit: Unit,
  runs: Comparison<T>,
  select: (run: T) => number,
  target?: Target,
): Figure {
  const product = summarize(mapSamples(runs.product, select));
  const floor = runs.floor === undefined ? null : summarize(mapSamples(runs.floor, select));
  const baseline = floor?.spread ?? null;
  const withFailures = spreadOf([...product.values, ...Array(product.failed).fill(Number.POSITIVE_INFINITY)]);
  const isMet = target !== undefined && withFailures !== null && target.holds(withFailures, baseline);
  const ratio = ratioOf(product.spread, baseline);
  return {
    name,
    unit,
    product,
    floor,
    ratio,
    target: target === undefined ? null : { text: target.text, isMet },
  };
}

/** Returns a figure whose ratio compares speeds instead of durations, so that a higher ratio is better. */
export function withSpeedRatio(figure: Figure): Figure {
  return { ...figure, ratio: ratioOf(figure.floor?.spread ?? null, figure.product.spread) };
}

/** More decimal places would only show noise. */
const VALUE_DECIMALS = 3;

function summarize(samples: readonly Sample<number>[]): SideSummary {
  const values = measuredValues(samples).map((value) => round(value, VALUE_DECIMALS));
  return { values, failed: failureReasons(samples).length, spread: spreadOf(values) };
}

function ratioOf(dividend: Spread | null, divisor: Spread | null): number | null {
  return dividend === null || divisor === null || divisor.median === 0
    ? null
    : round(dividend.median / divisor.median);
}
