/** The parameters of exponential backoff after consecutive failures. */
export type BackoffRule = {
  /** The maximum delay after the first failure. It doubles with each further failure. */
  readonly baseMs: number;
  readonly capMs: number;
};

/**
 * Returns the delay after `failures` consecutive failures (at least 1). The delay is random within the upper half of
 * its range, so that clients that failed together do not retry together.
 */
export function backoffDelayMs(rule: BackoffRule, failures: number, random: () => number): number {
  // 2^30 times any base exceeds every cap, and an exponent above 1023 would overflow.
  const maxMs = Math.min(rule.capMs, rule.baseMs * 2 ** Math.min(Math.max(failures, 1) - 1, 30));
  return maxMs / 2 + (random() * maxMs) / 2;
}
