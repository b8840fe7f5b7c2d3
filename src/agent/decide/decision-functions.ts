import { CONFIRMED_KINDS, type Decision, isSameDecision } from '../../model/agent-decision.ts';
import { decide } from './decide.ts';
import { decideLeave } from './leave/decide-prestop-action.ts';
import { planNextQueries } from './plan-next-queries.ts';
import { updateHistory } from './update-decision-history.ts';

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
function isOutdated(askedAtMs: number, nowMs: number): boolean {
  return nowMs - askedAtMs > ASKED_MS_MAX;
}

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

/** The functions that the agent's loop and preStop hook call. The simulator replaces one of them to inject a bug. */
export const RULES = {
  decide,
  decideLeave,
  planNextQueries,
  handlingOf,
  updateHistory,
  isOutdated,
} as const;

export type Rules = typeof RULES;
