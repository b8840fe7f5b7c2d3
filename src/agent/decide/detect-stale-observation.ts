/**
 * Queries take at most 3 s, and deciding is instant. One more second allows for a busy machine. An older view means
 * that the process was not running in between.
 */
const ASKED_MS_MAX = 4_000;

/**
 * Returns whether a view that was queried at `askedAtMs` is too old to act on at `nowMs`. A process that was stopped,
 * paused with its machine or starved of CPU continues where it was, although the cluster has moved on (F66). The agent
 * checks this before every change, and observes again if the view is outdated.
 */
export function isOutdated(askedAtMs: number, nowMs: number): boolean {
  return nowMs - askedAtMs > ASKED_MS_MAX;
}
