import type { Refusal } from '../adapters/etcd/member-api.ts';
import type { Decision } from '../model/agent-decision.ts';

/** A settled member observes once a second, so that its status is at most one second old. */
const SETTLED_MS = 1_000;
/** During changes, observe frequently: a complete join takes only tenths of a second. */
const CHANGING_MS = 20;
/** The longer a wait lasts, the less often the agent observes. */
const WAITING_MS_MAX = 250;
const LONG_WAITING_MS = 1_000;
const LONG_WAIT_AFTER_MS = 10_000;
const ENDLESS_WAITING_MS = 2_000;
const ENDLESS_WAIT_AFTER_MS = 120_000;

/**
 * The waits for a container or for the seed, which take a second or more. Frequent polling would take CPU time from the
 * awaited process on a shared node. The gate ends the pause as soon as the local etcd starts.
 */
const SLOW_WAITS: ReadonlySet<Decision['reason']> = new Set([
  'EtcdNotAsking',
  'VolumeUnheard',
  'SeedTurn',
  'SeedElsewhere',
]);

/** Returns the pause before the next observation, in ms, if `decision` has been unchanged for `sinceMs`. */
export function pollIntervalOf(decision: Decision, sinceMs: number): number {
  if (decision.kind === 'settled') {
    return SETTLED_MS;
  }
  if (decision.stage === 'serving') {
    return SETTLED_MS;
  }
  if (decision.stage === 'starting') {
    return Math.min(WAITING_MS_MAX, CHANGING_MS + sinceMs / 4);
  }
  if (sinceMs >= ENDLESS_WAIT_AFTER_MS) {
    return ENDLESS_WAITING_MS;
  }
  if (sinceMs >= LONG_WAIT_AFTER_MS) {
    return LONG_WAITING_MS;
  }
  if (SLOW_WAITS.has(decision.reason)) {
    return Math.min(LONG_WAITING_MS, Math.max(WAITING_MS_MAX, sinceMs / 4));
  }
  return Math.min(WAITING_MS_MAX, CHANGING_MS + sinceMs / 4);
}

/** A learner that has just started catches up within a few tens of milliseconds. */
const NOT_READY_MS = 40;
/**
 * A member that is removed and added again within one second gets the same ID, which etcd has tombstoned (measured).
 */
const TOMBSTONE_MS = 400;
/** etcd rejects adding or removing a member until its peer connections are 5 s old. */
const REFUSED_MS = 500;

/** The requested change is already in effect, and the local etcd learns about it within a few tens of milliseconds. */
const APPLIED_MS = 20;

/**
 * Returns the pause after etcd rejected a request, in ms. Never returns 0, so that retries cannot form a tight loop.
 */
export function pauseAfterRejection(refusal: Refusal): number {
  switch (refusal) {
    case 'learner-not-ready':
      return NOT_READY_MS;
    case 'not-found':
      return TOMBSTONE_MS;
    case 'not-a-learner':
    case 'already-listed':
      return APPLIED_MS;
    default:
      return REFUSED_MS;
  }
}
