/**
 * A fact that may be unknown. An error, a timeout or an unreachable API is never evidence of absence, so no rule may
 * treat `unknown` as "no".
 */
export type Known<T> =
  | { readonly known: true; readonly value: T; readonly observedAtMs: number }
  | { readonly known: false; readonly why: string };

/** Returns a fact that was observed at `observedAtMs`, in milliseconds on the observer's monotonic clock. */
export function known<T>(value: T, observedAtMs: number): Known<T> {
  return { known: true, value, observedAtMs };
}

/** Returns an unknown fact. `why` is a clause for users, such as "the API server timed out". */
export function unknown(why: string): Known<never> {
  return { known: false, why };
}
