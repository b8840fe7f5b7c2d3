/** Repeats a measurement on one or more kinds of cluster. */
import { type RunContext, runSeries, type SamplesBySide, type Side, side } from '../harness/series.ts';
import type { ClusterKind } from './measured-cluster.ts';

/** A failure after this time is reported as a timeout. The individual waits within a run have their own timeouts. */
const RUN_MS_MAX = 300_000;

/** Measures the kinds of cluster in turn. Every second run reverses their order. */
export function compare<K extends string, T>(
  context: RunContext,
  name: string,
  kinds: Readonly<Record<K, ClusterKind>>,
  measure: (kind: ClusterKind) => Promise<T>,
): Promise<SamplesBySide<K, T>> {
  const sides = Object.fromEntries(
    Object.entries<ClusterKind>(kinds).map(([key, kind]) => [
      key,
      side(kind, RUN_MS_MAX, () => measure(kind)),
    ]),
  ) as Record<K, Side<T>>;
  return runSeries(context, { name, sides, swapsOrder: true });
}

/** Repeats a measurement that has no baseline. */
export function repeat<T>(
  context: RunContext,
  name: string,
  measure: () => Promise<T>,
): Promise<SamplesBySide<'product', T>> {
  return runSeries(context, { name, sides: { product: side('quorate', RUN_MS_MAX, measure) } });
}
