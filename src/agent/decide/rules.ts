import { courseOf } from './course.ts';
import { decide } from './decide.ts';
import { decideLeave } from './leave/decide-leave.ts';
import { isOutdated } from './outdated.ts';
import { remember } from './remember.ts';
import { wantsOf } from './wants.ts';

/** Everything the loop and the preStop hook of an agent ask this folder; the simulator puts a mistake into one of them. */
export const RULES = { decide, decideLeave, wantsOf, courseOf, remember, isOutdated } as const;

export type Rules = typeof RULES;
