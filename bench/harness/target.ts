/** Performance targets. A missed target is reported, but does not change the exit status. */
import type { Spread } from './statistics.ts';

export type Target = {
  readonly text: string;
  /** `baseline` is null if the baseline was not measured. */
  readonly holds: (product: Spread, baseline: Spread | null) => boolean;
};

export function medianAtMost(limit: number, unit: string): Target {
  return { text: `≤ ${limit} ${unit}`, holds: ({ median }) => median <= limit };
}

export function allAtMost(limit: number, unit: string): Target {
  return { text: `each ≤ ${limit} ${unit}`, holds: ({ max }) => max <= limit };
}

export function allBelow(limit: number, unit: string): Target {
  return { text: `each < ${limit} ${unit}`, holds: ({ max }) => max < limit };
}

export function medianAndWorst(medianLimit: number, maxLimit: number, unit: string): Target {
  return {
    text: `median ≤ ${medianLimit}, worst ≤ ${maxLimit} ${unit}`,
    holds: ({ median, max }) => median <= medianLimit && max <= maxLimit,
  };
}

/** Returns a target that compares the two medians. The target is missed if the baseline was not measured. */
export function relativeTarget(text: string, holds: (median: number, baseline: number) => boolean): Target {
  return { text, holds: ({ median }, baseline) => baseline !== null && holds(median, baseline.median) };
}

export function timesBaseline(factor: number): Target {
  return relativeTarget(`≤ ${factor}× baseline`, (median, baseline) => median <= factor * baseline);
}

export function shareOfBaseline(share: number): Target {
  return relativeTarget(`≥ ${share}× baseline`, (median, baseline) => median >= share * baseline);
}

export function baselinePlus(seconds: number): Target {
  return relativeTarget(`≤ baseline + ${seconds} s`, (median, baseline) => median <= baseline + seconds);
}

/** Returns a target that is met if either `timesBaseline(factor)` or `baselinePlus(seconds)` is met. */
export function nearBaseline(factor: number, seconds: number): Target {
  return relativeTarget(
    `≤ ${factor}× baseline or baseline + ${seconds} s`,
    (median, baseline) => median <= Math.max(factor * baseline, baseline + seconds),
  );
}

export function worstNearMedian(factor: number): Target {
  return { text: `worst ≤ ${factor}× median`, holds: ({ median, max }) => max <= factor * median };
}
