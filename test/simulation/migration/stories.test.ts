/** Sequences that the random user is unlikely to produce. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runBatch, violationsIn } from '../operator/run-batch.ts';
import { MIGRATION_STORIES, type MigrationStory } from './stories.ts';

describe('a simulated migration', { concurrency: 2 }, () => {
  for (const migration of Object.keys(MIGRATION_STORIES) as MigrationStory[]) {
    it(migration, async () => {
      assert.deepEqual(violationsIn(await runBatch({ firstSeed: 1, runs: 2, migration })), []);
    });
  }
});
