import assert from 'node:assert/strict';
import { it } from 'node:test';
import { runBatch, violationsIn } from './run-batch.ts';

const STEPS = 1_000_000;
const RUNS_PER_BATCH = 20;

it('the simulated operator and agents keep the invariants of restores for a million steps', {
  timeout: 20 * 60_000,
}, async (t) => {
  let [steps, commits, seed] = [0, 0, 1_000];
  while (steps < STEPS) {
    seed += RUNS_PER_BATCH;
    const results = await runBatch({ firstSeed: seed, runs: RUNS_PER_BATCH });
    assert.deepEqual(violationsIn(results), []);
    steps += results.reduce((sum, result) => sum + result.steps, 0);
    commits += results.reduce((sum, result) => sum + result.commits, 0);
  }
  t.diagnostic(`${steps} steps, ${commits} committed restores and recoveries`);
});
