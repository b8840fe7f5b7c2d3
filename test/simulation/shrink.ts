import type { InvariantName } from './invariant.ts';
import type { Plan } from './plan.ts';
import type { Outcome } from './run-plan.ts';

/** Removing faults changes the later random draws, so each shorter schedule is tried with this many seeds. */
const WORLDS_TRIED = 6;

type Run = (plan: Plan) => Promise<Outcome>;

/**
 * Returns the shortest schedule found that still violates `invariant`. Tries each shorter schedule with a few seeds, so
 * the returned plan may have another seed.
 */
export async function shrinkPlan(plan: Plan, invariant: InvariantName, run: Run): Promise<Plan> {
  let smallest = plan;
  await shrinkList(plan.faults, async (faults) => {
    const smaller = await stillBreaks({ ...smallest, faults }, invariant, run);
    smallest = smaller ?? smallest;
    return smaller !== undefined;
  });
  return smallest;
}

/** Removes chunks of `items` and then single items (delta debugging), as long as the rest still fails. */
export async function shrinkList<T>(
  items: readonly T[],
  stillFails: (rest: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  let smallest = items;
  for (let size = Math.ceil(items.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < smallest.length; ) {
      const rest = smallest.toSpliced(from, size);
      if (await stillFails(rest)) {
        smallest = rest;
      } else {
        from += size;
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
