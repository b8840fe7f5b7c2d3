import { handlingOf } from './confirmation.ts';
import { decide } from './decide.ts';
import { updateHistory } from './history.ts';
import { decideLeave } from './leave/decide-leave.ts';
import { planObservation } from './observation-plan.ts';
import { isOutdated } from './outdated-view.ts';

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
