import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runBatch, violationsIn } from '../operator/run-batch.ts';
import { CHART_BUGS } from './planted-bugs.ts';
import { STORIES } from './stories.ts';

describe('simulated releases of the etcd chart', { concurrency: 2 }, () => {
  for (const bug of CHART_BUGS) {
    it(`break ${bug.breaks} if ${bug.name}`, async (t) => {
      const results = await runBatch({ firstSeed: 1, runs: 20, stories: [STORIES[bug.story]], bug });
      assert.equal(
        results.at(-1)?.violation?.invariant,
        bug.breaks,
        violationsIn(results, `chart/replay.ts ${bug.story}`).join('\n'),
      );
      t.diagnostic(`found in run ${results.length}`);
    });
  }
});
