/** Allows a burst, and then one more token every `refillMs`. */
export type BucketRule = {
  /** The capacity of the bucket. */
  readonly tokens: number;
  /** The time that it takes to add one token. */
  readonly refillMs: number;
};

/** A bucket is full before its first use. */
export type Bucket = { readonly tokens: number; readonly atMs: number };

/** Takes a token at `nowMs` and returns the new state of the bucket, or undefined if the bucket is empty. */
export function takeToken(rule: BucketRule, bucket: Bucket | undefined, nowMs: number): Bucket | undefined {
  const refilled = bucket === undefined ? rule.tokens : (nowMs - bucket.atMs) / rule.refillMs;
  const tokens = Math.min(rule.tokens, (bucket?.tokens ?? 0) + refilled);
  return tokens < 1 ? undefined : { tokens: tokens - 1, atMs: nowMs };
}
