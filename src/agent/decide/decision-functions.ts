import { decide } from './decide.ts';
import { isOutdated } from './detect-stale-observation.ts';
import { decideLeave } from './leave/decide-prestop-action.ts';
import { planObservation } from './plan-next-queries.ts';
import { handlingOf } from './recheck-before-acting.ts';
import { updateHistory } from './update-decision-history.ts';

/** The functions that the agent's loop and preStop hook call. The simulator replaces one of them to inject a bug. */
export const RULES = {
  decide,
  decideLeave,
  planObservation,
  handlingOf,
  remember: updateHistory,
  isOutdated,
} as const;

export type Rules = typeof RULES;
