/**
 * Returns the sum of the series of the metric `name` in Prometheus text format 0.0.4, or of only those series whose line
 * matches `labels`. Returns 0 if there is no series, because a counter with labels has none before its first increment.
 */
export function metricSumIn(exposition: string, name: string, labels?: RegExp): number {
  let sum = 0;
  for (const line of exposition.split('\n')) {
    const match = LINE.exec(line);
    if (match?.[1] === name && labels?.test(line) !== false) {
      sum += Number(match[2]);
    }
  }
  return sum;
}

/** Name, labels if any, value, and perhaps a time stamp. Label values here hold no closing brace. */
const LINE = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{[^}]*\})?\s+(\S+)(?:\s+\d+)?$/;

/** An estimate of a quantile of a Prometheus histogram, by straight lines within its buckets. */
export function quantileIn(exposition: string, name: string, quantile: number): number {
  const lines = exposition.matchAll(new RegExp(`^${name}_bucket\\{le="([^"]+)"\\} (\\S+)$`, 'gm'));
  const buckets = [...lines].map(([, le, count]) => ({
    le: le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le),
    count: Number(count),
  }));
  const wanted = (buckets.at(-1)?.count ?? 0) * quantile;
  let below = { le: 0, count: 0 };
  for (const bucket of buckets) {
    if (bucket.count >= wanted) {
      const share = (wanted - below.count) / Math.max(1, bucket.count - below.count);
      return Number.isFinite(bucket.le) ? below.le + share * (bucket.le - below.le) : below.le;
    }
    below = bucket;
  }
  return 0;
}
