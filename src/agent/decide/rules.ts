import { handlingOf } from './course.ts';
import { decide } from './decide.ts';
import { decideLeave } from './leave/decide-leave.ts';
import { isOutdated } from './outdated.ts';
import { updateHistory } from './remember.ts';
import { planObservation } from './wants.ts';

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
