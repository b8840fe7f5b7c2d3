/**
 * Returns the sum of the series of the metric `name` in Prometheus text format 0.0.4. If `labels` is given, only lines
 * that match it count. Returns 0 if there is no series: a counter with labels has none before its first increment.
 */
export function sumMetric(exposition: string, name: string, labels?: RegExp): number {
  let sum = 0;
  for (const line of exposition.split('\n')) {
    const match = LINE.exec(line);
    if (match?.[1] === name && labels?.test(line) !== false) {
      sum += Number(match[2]);
    }
  }
  return sum;
}

/** Matches a name, optional labels, a value and an optional timestamp. Label values must not contain `}`. */
const LINE = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{[^}]*\})?\s+(\S+)(?:\s+\d+)?$/;

/** Estimates a quantile of a Prometheus histogram by linear interpolation within a bucket. */
export function estimateQuantile(exposition: string, name: string, quantile: number): number {
  const lines = exposition.matchAll(new RegExp(`^${name}_bucket\\{le="([^"]+)"\\} (\\S+)$`, 'gm'));
  const buckets = [...lines].map(([, le, count]) => ({
    le: le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le),
    count: Number(count),
  }));
  const rank = (buckets.at(-1)?.count ?? 0) * quantile;
  let below = { le: 0, count: 0 };
  for (const bucket of buckets) {
    if (bucket.count >= rank) {
      const share = (rank - below.count) / Math.max(1, bucket.count - below.count);
      return Number.isFinite(bucket.le) ? below.le + share * (bucket.le - below.le) : below.le;
    }
    below = bucket;
  }
  return 0;
}
