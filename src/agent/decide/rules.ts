import { courseOf } from './course.ts';
import { decide } from './decide.ts';
import { decideLeave } from './leave/decide-leave.ts';
import { isOutdated } from './outdated.ts';
import { remember } from './remember.ts';
import { wantsOf } from './wants.ts';

/** The functions that the agent's loop and preStop hook call. The simulator replaces one of them to inject a bug. */
export const RULES = { decide, decideLeave, wantsOf, courseOf, remember, isOutdated } as const;

export type Rules = typeof RULES;
