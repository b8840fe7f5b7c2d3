/**
 * Runs the production agent in simulated worlds for SIM_STEPS steps (default 2·10⁶), starting at seed SIM_SEED. Checks
 * all invariants of docs/contributing/agent-spec.md at every step. To replay a seed, see replay.ts.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_SEED } from '../support/test-seed.ts';
import { describePlan } from './describe-plan.ts';
import { planOf } from './plan.ts';
import { type Outcome, runPlan } from './run-plan.ts';
import { shrinkPlan } from './shrink.ts';
import { SIMULATORS, Simulator } from './simulator.ts';

const STEPS_MIN = Number(process.env['SIM_STEPS'] ?? 2_000_000);
const FIRST_SEED = Number(process.env['SIM_SEED'] ?? TEST_SEED);
/** A fifth of the speed that was measured on a machine with a sevenfold overload. */
const STEPS_PER_MS_MIN = 2;
/** The additional time for shrinking a failing schedule. */
const SHRINKING_MS_MAX = 300_000;

type SeedOutcome = { readonly seed: number; readonly outcome: Outcome };

const timeout = STEPS_MIN / STEPS_PER_MS_MIN + SHRINKING_MS_MAX;
test(`no invariant breaks in ${STEPS_MIN} steps from seed ${FIRST_SEED} on`, { timeout }, async (t) => {
  const startedMs = performance.now();
  const ran = await runWorlds();
  const seconds = (performance.now() - startedMs) / 1_000;
  const first = ran.find(({ outcome }) => outcome.broken !== undefined);
  assert.ok(first === undefined, first && (await reportOf(first)));
  const steps = sumOf(ran, ({ steps }) => steps);
  t.diagnostic(
    `${steps} steps in ${ran.length} worlds, ${seconds.toFixed(1)} s, ${Math.round(steps / seconds)} steps/s, ` +
      `${sumOf(ran, ({ acknowledged }) => acknowledged)} writes acknowledged, none lost`,
  );
  const endings = Object.entries(Object.groupBy(ran, ({ outcome }) => outcome.ending));
  t.diagnostic(
    `endings: ${endings.map(([ending, worlds]) => `${ending} ${worlds.length}`).join(', ')}; ` +
      `${sumOf(ran, ({ neededScaleUp }) => Number(neededScaleUp))} recovered only after a scale-up`,
  );
});

test('a member that is already leaving rejoins if the cluster is scaled up during an API outage', async () => {
  const { broken } = await runPlan({
    ...planOf(136_297),
    faults: [
      { kind: 'scale', atMs: 4_751, replicas: 1 },
      { kind: 'api-outage', atMs: 6_036, forMs: 9_000 },
      { kind: 'scale', atMs: 6_133, replicas: 3 },
    ],
    healAtMs: 12_000,
    lastReplicas: 3,
  });
  assert.equal(broken, undefined);
});

test('data that returns from quarantine is not judged by the WAL of the data that it replaces', async () => {
  const { broken } = await runPlan({
    ...planOf(138_335),
    faults: planOf(138_335).faults.filter(({ kind }) => kind === 'restore' || kind === 'hold'),
  });
  assert.equal(broken, undefined);
});

/** Runs worlds in parallel. Every started world runs to its end, so the first failing seed is always the same. */
async function runWorlds(): Promise<readonly SeedOutcome[]> {
  await using simulators = new AsyncDisposableStack();
  const ran: SeedOutcome[] = [];
  const next = { seed: FIRST_SEED, steps: 0, isBroken: false };
  const runNext = async (): Promise<void> => {
    const simulator = simulators.use(new Simulator());
    while (next.steps < STEPS_MIN && !next.isBroken) {
      const seed = next.seed++;
      const outcome = await simulator.run(planOf(seed));
      ran.push({ seed, outcome });
      next.steps += outcome.steps;
      next.isBroken ||= outcome.broken !== undefined;
    }
  };
  await Promise.all(Array.from({ length: SIMULATORS }, runNext));
  // The workers may have started a few worlds more than needed. Drop those, so that timing does not decide the result.
  let steps = 0;
  return ran
    .toSorted((a, b) => a.seed - b.seed)
    .filter(({ outcome }) => {
      const isNeeded = steps < STEPS_MIN;
      steps += outcome.steps;
      return isNeeded;
    });
}

function sumOf(ran: readonly SeedOutcome[], count: (outcome: Outcome) => number): number {
  return ran.reduce((sum, { outcome }) => sum + count(outcome), 0);
}

async function reportOf({ seed, outcome: { broken } }: SeedOutcome): Promise<string> {
  await using simulator = new Simulator();
  const plan = planOf(seed);
  const shortest =
    broken === undefined
      ? plan
      : await shrinkPlan(plan, broken.invariant, (shorter) => simulator.run(shorter));
  return [
    `seed ${seed}: ${broken?.message}`,
    `replay: node test/simulation/replay.ts ${seed} --trace --shrink`,
    describePlan(shortest),
  ].join('\n');
}
