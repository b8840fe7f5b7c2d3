import type { Decision, DecisionOf, Stage } from '../../model/agent-decision.ts';
import type { Reason } from '../../model/agent-decision-reasons.ts';

/** Returns a decision to take no action yet. */
export function wait(stage: Stage, reason: Reason, message: string): DecisionOf<'wait'> {
  return { kind: 'wait', stage, reason, message };
}

/** Returns a decision not to join the cluster. */
export function stayOut(reason: Reason, message: string): Decision {
  return { kind: 'stay-out', stage: 'out', reason, message };
}
