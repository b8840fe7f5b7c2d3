/**
 * Replays one seed of the simulator and prints the outcome:
 *
 *     node test/simulation/replay.ts SEED [--trace] [--shrink] [--bug PART_OF_ITS_NAME]
 *
 * `--trace` prints every event, `--shrink` prints the shortest schedule that still fails, and `--bug` injects a
 * historic bug into the agents. The exit code is 1 if an invariant is violated.
 */
import { parseArgs } from 'node:util';
import { describePlan } from './describe-plan.ts';
import { planFor } from './historic-bug.ts';
import { HISTORIC_BUGS } from './historic-bugs.ts';
import type { InvariantName } from './invariant.ts';
import { type Plan, planOf } from './plan.ts';
import { type Code, PRODUCTION_CODE, runPlan } from './run-plan.ts';
import { shrinkPlan } from './shrink.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    trace: { type: 'boolean', default: false },
    shrink: { type: 'boolean', default: false },
    bug: { type: 'string' },
  },
});
const seed = Number(positionals[0]);
if (!Number.isInteger(seed)) {
  process.stderr.write('node test/simulation/replay.ts SEED [--trace] [--shrink] [--bug PART_OF_ITS_NAME]\n');
  process.exit(2);
}
process.exitCode = await replay();

async function replay(): Promise<number> {
  const bug =
    values.bug === undefined ? undefined : HISTORIC_BUGS.find(({ name }) => name.includes(values.bug ?? ''));
  const by = bug?.by ?? PRODUCTION_CODE;
  const plan = bug === undefined ? planOf(seed) : planFor(bug, seed);
  const broken = await show(plan, by);
  if (broken !== undefined && values.shrink) {
    print('\nThe shortest schedule found that violates the same invariant:');
    await show(await shrinkPlan(plan, broken, (shorter) => runPlan(shorter, by)), by);
  }
  return broken === undefined ? 0 : 1;
}

async function show(plan: Plan, by: Code): Promise<InvariantName | undefined> {
  print(describePlan(plan));
  const outcome = await runPlan(plan, by, values.trace ? print : undefined);
  const { ending, steps, virtualMs, acknowledged, broken } = outcome;
  print(
    `${ending} after ${steps} steps, ${(virtualMs / 1_000).toFixed(1)} s, ${acknowledged} writes acknowledged`,
  );
  if (broken !== undefined) {
    print(broken.message);
  }
  return broken?.invariant;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
