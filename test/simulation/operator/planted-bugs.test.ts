import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { PLANTED_BUGS } from './planted-bugs.ts';
import { runBatch, violationsIn } from './run-batch.ts';

/** A batch ends at its first violation. The rarest bug needs a rollback, which one run in twenty has. */
const RUNS_MAX = 200;

describe('the simulated operator and agents', { concurrency: 2 }, () => {
  for (const bug of PLANTED_BUGS) {
    it(`break ${bug.breaks} if ${bug.name}`, async (t) => {
      const results = await runBatch({ firstSeed: 1, runs: RUNS_MAX, bug });
      assert.equal(results.at(-1)?.violation?.invariant, bug.breaks, violationsIn(results).join('\n'));
      t.diagnostic(`found in run ${results.length}`);
    });
  }
});
