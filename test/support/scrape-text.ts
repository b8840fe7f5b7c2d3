import type { OperatorMetrics } from '../../src/operator/operator-metrics.ts';

/** Returns the body of the operator's `/metrics` endpoint. */
export async function scrapeText(metrics: OperatorMetrics): Promise<string> {
  return [...(await metrics.scrape())].join('');
}
