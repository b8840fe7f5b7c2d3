import { RULES, type Rules } from '../../src/agent/decide/rules.ts';
import type { InvariantName } from './invariant.ts';
import { type Plan, planOf, type Theme } from './plan.ts';
import { type Code, SHIPPED_CODE } from './run-plan.ts';
import type { Shell } from './world.ts';

/** One mistake, and where it shows. */
export type HistoricBug = {
  readonly name: string;
  readonly by: Code;
  /** Any of these may be what shows first. */
  readonly breaks: readonly InvariantName[];
  /** Worlds in which it shows soon; `as planned`: the very ones in which the shipped agents are tested. */
  readonly theme: Theme | 'as planned';
};

/** The plan of `seed` in which `bug` is looked for. */
export function planFor({ theme }: HistoricBug, seed: number): Plan {
  return theme === 'as planned' ? planOf(seed) : planOf(seed, theme);
}

/** The agent decides as `decide` does. */
export function deciding(
  name: string,
  breaks: readonly InvariantName[],
  theme: HistoricBug['theme'],
  decide: Rules['decide'],
): HistoricBug {
  return ruling(name, breaks, theme, { decide });
}

/** Its preStop hook decides as `decideLeave` does. */
export function leaving(
  name: string,
  breaks: readonly InvariantName[],
  theme: HistoricBug['theme'],
  decideLeave: Rules['decideLeave'],
): HistoricBug {
  return ruling(name, breaks, theme, { decideLeave });
}

/** Some of its rules are other ones. */
export function ruling(
  name: string,
  breaks: readonly InvariantName[],
  theme: HistoricBug['theme'],
  mutants: Partial<Rules>,
): HistoricBug {
  return { name, breaks, theme, by: { ...SHIPPED_CODE, code: { ...RULES, ...mutants } } };
}

/** It reaches the world through `shell`. */
export function shellOf(
  name: string,
  breaks: readonly InvariantName[],
  theme: HistoricBug['theme'],
  shell: Shell,
): HistoricBug {
  return { name, breaks, theme, by: { ...SHIPPED_CODE, shell } };
}
