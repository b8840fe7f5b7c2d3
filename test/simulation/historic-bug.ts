import { RULES, type Rules } from '../../src/agent/decide/decision-functions.ts';
import type { InvariantName } from './invariant.ts';
import { type FaultProfile, type Plan, planOf } from './plan.ts';
import { type Code, PRODUCTION_CODE } from './run-plan.ts';
import type { AdapterWrapper } from './world.ts';

/** A bug, with the conditions that expose it. */
export type HistoricBug = {
  readonly name: string;
  readonly by: Code;
  /** The invariants that the bug may violate first. */
  readonly breaks: readonly InvariantName[];
  /**
   * The worlds that expose the bug quickly. `as planned` selects the worlds in which the production agents are tested.
   */
  readonly profile: FaultProfile | 'as planned';
};

/** Returns the plan of `seed` that is used to search for `bug`. */
export function planFor({ profile }: HistoricBug, seed: number): Plan {
  return profile === 'as planned' ? planOf(seed) : planOf(seed, profile);
}

/** Defines a bug that replaces the agent's `decide`. */
export function decisionBug(
  name: string,
  breaks: readonly InvariantName[],
  profile: HistoricBug['profile'],
  decide: Rules['decide'],
): HistoricBug {
  return rulesBug(name, breaks, profile, { decide });
}

/** Defines a bug that replaces the preStop hook's `decideLeave`. */
export function leaveBug(
  name: string,
  breaks: readonly InvariantName[],
  profile: HistoricBug['profile'],
  decideLeave: Rules['decideLeave'],
): HistoricBug {
  return rulesBug(name, breaks, profile, { decideLeave });
}

/** Defines a bug that replaces some of the agent's rules. */
export function rulesBug(
  name: string,
  breaks: readonly InvariantName[],
  profile: HistoricBug['profile'],
  mutants: Partial<Rules>,
): HistoricBug {
  return { name, breaks, profile, by: { ...PRODUCTION_CODE, code: { ...RULES, ...mutants } } };
}

/** Defines a bug that wraps the agent's adapters. */
export function adapterBug(
  name: string,
  breaks: readonly InvariantName[],
  profile: HistoricBug['profile'],
  wrapAdapters: AdapterWrapper,
): HistoricBug {
  return { name, breaks, profile, by: { ...PRODUCTION_CODE, wrapAdapters } };
}
