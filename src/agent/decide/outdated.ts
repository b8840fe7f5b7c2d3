/**
 * Asking others takes 3 s at most, and deciding no time: whoever acts later than this was not running in between.
 * One second is left to a machine that is merely busy.
 */
const ASKED_MS_MAX = 4_000;

/**
 * Whether what others were asked for at `askedAtMs` is too old to act on at `nowMs`. A process that was stopped,
 * on a paused machine or starved of processor time goes on where it stood, while the cluster went on without it
 * (F66): everything that changes anything is preceded by this question, and by another look where the answer is yes.
 */
export function isOutdated(askedAtMs: number, nowMs: number): boolean {
  return nowMs - askedAtMs > ASKED_MS_MAX;
}
