import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { drawCampaign } from '../../campaign/draw-campaign.ts';
import { readCampaigns } from '../../campaign/saved-campaigns.ts';
import { runBatch, violationsIn } from './run-batch.ts';

const FIRST_SEED = Number(process.env.SIM_SEED ?? 1);
const SEEDS = Number(process.env.SIM_CAMPAIGNS ?? 4);

describe('the simulated operator and agents', { concurrency: 2 }, () => {
  it('pass the saved campaigns', async () => {
    const saved = readCampaigns();
    const campaigns = saved.map(([, campaign]) => campaign);
    const results = await runBatch({ firstSeed: 0, runs: saved.length, campaigns });
    assert.deepEqual(
      results.flatMap(({ seed, violation }) =>
        violation ? `${saved[seed]?.[0]}: ${violation.message}` : [],
      ),
      [],
    );
  });

  for (let firstSeed = FIRST_SEED; firstSeed < FIRST_SEED + SEEDS; firstSeed += 4) {
    it(`pass the campaigns of four seeds from ${firstSeed}`, async () => {
      const campaigns = [0, 1, 2, 3].map((index) => drawCampaign(firstSeed + index));
      const results = await runBatch({ firstSeed, runs: campaigns.length, campaigns });
      assert.deepEqual(violationsIn(results, 'operator/replay-campaign.ts --shrink'), []);
    });
  }
});
