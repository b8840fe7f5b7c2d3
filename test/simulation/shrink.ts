import type { InvariantName } from './invariant.ts';
import type { Plan } from './plan.ts';
import type { Outcome } from './run-plan.ts';

/** Removing faults changes the later random draws, so each shorter schedule is tried with this many seeds. */
const WORLDS_TRIED = 6;

type Run = (plan: Plan) => Promise<Outcome>;

/**
 * Returns the shortest schedule found that still violates `invariant`. Removes chunks of faults and then single faults
 * (delta debugging), and tries each result with a few seeds. The returned plan may have another seed.
 */
export async function shrinkPlan(plan: Plan, invariant: InvariantName, run: Run): Promise<Plan> {
  let smallest = plan;
  for (let size = Math.ceil(plan.faults.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < smallest.faults.length; ) {
      const faults = [...smallest.faults.slice(0, from), ...smallest.faults.slice(from + size)];
      const smaller = await stillBreaks({ ...smallest, faults }, invariant, run);
      if (smaller === undefined) {
        from += size;
      } else {
        smallest = smaller;
      }
    }
  }
  return smallest;
}

async function stillBreaks(plan: Plan, invariant: InvariantName, run: Run): Promise<Plan | undefined> {
  for (let world = 0; world < WORLDS_TRIED; world++) {
    const candidate = world === 0 ? plan : { ...plan, seed: plan.seed + world * 1_000_003 };
    const { broken } = await run(candidate);
    if (broken?.invariant === invariant) {
      return candidate;
    }
  }
  return undefined;
}
