import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AdoptionStory } from './adoption-story.ts';
import { runBatch } from './run-batch.ts';

const STORIES: readonly AdoptionStory[] = [
  { volumes: 'shrunk' },
  ...(['forced', 'late', 'lost'] as const).flatMap((volumes) => [{ volumes }, { volumes, isChart: true }]),
];

describe('the simulated operator and agents', { concurrency: 2 }, () => {
  for (const adoption of STORIES) {
    it(`keep the newest log when they adopt ${JSON.stringify(adoption)}`, async () => {
      const results = await runBatch({ firstSeed: 1, runs: 6, focus: { isEphemeral: false, adoption } });
      assert.deepEqual(
        results.filter(({ violation }) => violation !== undefined),
        [],
      );
    });
  }
});
