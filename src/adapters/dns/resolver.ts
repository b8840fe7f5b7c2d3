/**
 * The interface to cluster DNS. "No such name", "no such record" and "lookup failed" are three distinct results,
 * because an error is never evidence of absence (F6, F58).
 */

/** The reason why no address was found. */
export type NotFound =
  /** NXDOMAIN: the name is not published. */
  | { readonly kind: 'no-such-name' }
  /** The name exists but has no address. */
  | { readonly kind: 'no-data' }
  /** SERVFAIL, REFUSED, a timeout, a malformed or mismatched answer, or an abort. `why` is human-readable. */
  | { readonly kind: 'unknown'; readonly why: string };

export type Lookup =
  | {
      readonly kind: 'found';
      readonly addresses: readonly string[];
      /** The smallest TTL among the records used, as returned by the server. */
      readonly ttlSeconds: number;
    }
  | NotFound;

/**
 * Treats every name as fully qualified, with or without a trailing dot, and never tries search domains. Never rejects:
 * every failure, including an abort, is `unknown`.
 */
export type Resolver = {
  /**
   * Returns the addresses of `name`, all of one family. An IP address, with or without URL brackets, resolves to itself
   * without a query. `fresh` bypasses the short-lived cache, and is meant for decisions.
   */
  addressesOf(name: string, signal: AbortSignal, age?: 'fresh'): Promise<Lookup>;
};
