/**
 * The port to the cluster's DNS. "There is no such name", "the name has no such record" and "it could
 * not be known" are three values: an error is never evidence of absence (F6, F58).
 */

/** Nothing was found, and why. */
export type NotFound =
  /** NXDOMAIN: nobody has published this name. */
  | { readonly kind: 'no-such-name' }
  /** The name exists and has no address. */
  | { readonly kind: 'no-data' }
  /**
   * SERVFAIL, REFUSED, time-out, malformed or mismatching answers, or the question was given up. `why`
   * is for people.
   */
  | { readonly kind: 'unknown'; readonly why: string };

export type Lookup =
  | {
      readonly kind: 'found';
      readonly addresses: readonly string[];
      /** The smallest TTL among the records used, as the server gave it. */
      readonly ttlSeconds: number;
    }
  | NotFound;

/**
 * Every name is taken as fully qualified, with or without a dot at its end; search domains are never
 * tried. It never rejects: whatever goes wrong, and an abort as well, is `unknown`.
 */
export type Resolver = {
  /**
   * The addresses of `name`, all of one family. An address, also in the brackets of a URL, is its own answer, and
   * nobody is asked. `fresh`: as the server has it now, for decisions; otherwise an answer may be used again for a
   * moment.
   */
  addressesOf(name: string, signal: AbortSignal, age?: 'fresh'): Promise<Lookup>;
};
