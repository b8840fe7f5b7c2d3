import type { Decision, DecisionOf, Stage } from '../../model/decision.ts';
import type { Reason } from '../../model/reason.ts';

/** Returns a decision to take no action yet. */
export function wait(stage: Stage, reason: Reason, message: string): DecisionOf<'wait'> {
  return { kind: 'wait', stage, reason, message };
}

/** Returns a decision not to join the cluster. */
export function stayOut(reason: Reason, message: string): Decision {
  return { kind: 'stay-out', stage: 'out', reason, message };
}
