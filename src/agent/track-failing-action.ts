import { type Decision, isSameDecision } from '../model/agent-decision.ts';
import type { ActionResult } from './act/action-result.ts';

/** An action that fails on every retry, and the time of its first failure. */
export type PersistentFailure = {
  readonly decision: Decision;
  readonly sinceMs: number;
  readonly failure: Extract<ActionResult, { kind: 'failed' }>;
};

/** A single conflict or an API server restart clears within this time, and is not worth reporting. */
const REPORT_AFTER_MS = 5_000;

/** Returns the persistent failure after `decision` was applied with `result`, or undefined if nothing is failing. */
export function trackPersistentFailure(
  before: PersistentFailure | undefined,
  decision: Decision,
  result: ActionResult,
  nowMs: number,
): PersistentFailure | undefined {
  switch (result.kind) {
    case 'done':
    case 'answered-gate':
      return undefined;
    case 'failed': {
      const isSame = before !== undefined && isSameDecision(before.decision, decision);
      return { decision, sinceMs: isSame ? before.sinceMs : nowMs, failure: result };
    }
    default:
      return before;
  }
}

/**
 * Returns the decision as it is reported to users: once a failure has persisted, the message includes its cause. The
 * agent still applies the original decision, whose reason is recorded on the volume.
 */
export function withPersistentFailure(
  decision: Decision,
  failing: PersistentFailure | undefined,
  nowMs: number,
): Decision {
  if (failing === undefined || !isSameDecision(failing.decision, decision)) {
    return decision;
  }
  const { why, reason = decision.reason } = failing.failure;
  return nowMs - failing.sinceMs < REPORT_AFTER_MS
    ? decision
    : {
        ...decision,
        reason,
        message: `${decision.message} This action keeps failing: ${why.replace(/\.$/, '')}.`,
      };
}
