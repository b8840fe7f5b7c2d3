import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runBatch, violationsIn } from '../operator/run-batch.ts';
import { STORIES } from './stories.ts';

/** The shard `simulations` runs more seeds. */
const FACTOR = Number(process.env['SIM_CHART_FACTOR'] ?? 1);
const timeout = FACTOR * 300_000;

const EXPECTED = [
  'Fencing',
  'BackingUp',
  'Seeding',
  'Joining',
  'restore Completed',
  'restore Cancelled',
  'restore withdrawn',
  'timed-out',
  'hook-timed-out',
  'automatic rollback',
  'reverted',
  'uninstall',
  'rescue',
  'Job evicted',
  'password replaced',
  'refused for usedNameIsRefused',
  'refused for versionFitsData',
  'refused for certificateIsUsable',
  'superseded Job exits',
  'started empty',
];

describe('simulated releases of the etcd chart', { concurrency: 2 }, () => {
  it('keep their invariants in each story', { timeout }, async () => {
    const names = Object.keys(STORIES);
    const results = await runBatch({
      firstSeed: 1,
      runs: names.length * FACTOR,
      stories: Object.values(STORIES),
    });
    assert.deepEqual(
      results.flatMap((result, at) => violationsIn([result], `chart/replay.ts ${names[at % names.length]}`)),
      [],
    );
    const seen = new Set(results.flatMap((result) => result.seen));
    assert.deepEqual(
      EXPECTED.filter((each) => !seen.has(each)),
      [],
    );
  });

  it('keep their invariants in random stories, and repeat a run exactly', { timeout }, async () => {
    const results = await runBatch({ firstSeed: 1, runs: 4 * FACTOR ** 3, stories: [] });
    assert.deepEqual(violationsIn(results, 'chart/replay.ts'), []);
    assert.deepEqual(await runBatch({ firstSeed: 4, runs: 1, stories: [] }), results.slice(3, 4));
  });
});
