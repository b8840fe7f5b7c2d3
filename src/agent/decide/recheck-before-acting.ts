import { CONFIRMED_KINDS, type Decision, isSameDecision } from '../../model/agent-decision.ts';

/** How the agent handles a decision. */
type Handling =
  /** There is no action. The agent observes again later. */
  | { readonly kind: 'rest' }
  /**
   * The action is destructive, takes ownership of something, or must be announced to other agents. The agent observes
   * everything again and decides a second time before it acts.
   */
  | { readonly kind: 'confirm' }
  | { readonly kind: 'perform' };

/**
 * Returns how to handle `decision`, given the previous decision that awaits confirmation. A view can become stale after
 * it was taken (F66). An action that needs confirmation therefore runs only if a second, fresh view leads to the same
 * decision.
 */
export function handlingOf(decision: Decision, toConfirm: Decision | undefined): Handling {
  switch (decision.kind) {
    case 'wait':
    case 'stay-out':
    case 'settled':
      return { kind: 'rest' };
    default:
      if (!CONFIRMED_KINDS.has(decision.kind) && !isUnannounced(decision)) {
        return { kind: 'perform' };
      }
      return toConfirm !== undefined && isSameDecision(decision, toConfirm)
        ? { kind: 'perform' }
        : { kind: 'confirm' };
  }
}

function isUnannounced(decision: Decision): boolean {
  return 'unannounced' in decision && decision.unannounced === true;
}
