import type { ApiState } from './fake-api-state.ts';

/** A fault to inject into the fake API server. It can be set and cleared at any time. */
export type ApiFault =
  | { readonly kind: 'none' }
  /** Every connection is reset without a response, as if the API server were down. */
  | { readonly kind: 'unreachable' }
  /** Every request gets this status code and a Status object. Nothing is read or written. */
  | { readonly kind: 'status'; readonly code: number }
  /** Every request is delayed by this time before it is processed. */
  | { readonly kind: 'slow'; readonly delayMs: number }
  /** Writes are applied, but the connection is reset before the client gets the response. Reads succeed. */
  | { readonly kind: 'lose-acks' }
  /** Writes are denied, as if by RBAC or an admission policy. Reads succeed. */
  | { readonly kind: 'forbid-writes' }
  /** Reads return the state from when the fault was set. Writes apply to the current state. */
  | { readonly kind: 'stale-reads' };

/** An active fault, and the state at the time it was set. */
export type ArmedFault = { readonly fault: ApiFault; readonly snapshot: ApiState };

/** The limit on an injected delay, so that the supervisor can always stop. */
export const FAULT_DELAY_MS_MAX = 60_000;
