import { type Decision, isSameDecision } from '../model/decision.ts';
import type { Performed } from './act/action-result.ts';

/** What is tried again and again in vain, and since when. */
export type LastingFailure = {
  readonly decision: Decision;
  readonly sinceMs: number;
  readonly failure: Extract<Performed, { kind: 'failed' }>;
};

/** One conflict, or an API server that restarts, passes within this and is no news. */
const TOLD_AFTER_MS = 5_000;

/** What keeps failing after `decision` was carried out with the outcome `performed`; undefined when nothing does. */
export function failureAfter(
  before: LastingFailure | undefined,
  decision: Decision,
  performed: Performed,
  nowMs: number,
): LastingFailure | undefined {
  switch (performed.kind) {
    case 'done':
    case 'answered-gate':
      return undefined;
    case 'failed': {
      const isSame = before !== undefined && isSameDecision(before.decision, decision);
      return { decision, sinceMs: isSame ? before.sinceMs : nowMs, failure: performed };
    }
    default:
      return before;
  }
}

/**
 * The decision as people are told of it: with why it does not come about, once that has lasted. What is carried out
 * stays the decision itself, whose reason goes into notes on the volume.
 */
export function tellFailure(
  decision: Decision,
  failing: LastingFailure | undefined,
  nowMs: number,
): Decision {
  if (failing === undefined || !isSameDecision(failing.decision, decision)) {
    return decision;
  }
  const { why, reason = decision.reason } = failing.failure;
  return nowMs - failing.sinceMs < TOLD_AFTER_MS
    ? decision
    : { ...decision, reason, message: `${decision.message} That keeps failing: ${why.replace(/\.$/, '')}.` };
}
