import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { compareGrowth } from '../../../bench/operator/compare-growth.ts';

const fleet = (clusters: number, scrapeMs: number, cpuPercent: number) => ({
  clusters,
  quiet: { scrapeMs, cpuPercent },
});

describe('the growth of the operator’s cost', () => {
  it('is the ratio of the largest to the smallest fleet, separately for the baseline', () => {
    const baseline = [fleet(500, 100, 2), fleet(5_000, 3_800, 30)].map((each) => ({
      ...each,
      isBaseline: true,
    }));
    const growth = compareGrowth([fleet(5_000, 90, 22), ...baseline, fleet(500, 10, 2)]);
    assert.deepEqual(
      growth.map(({ ratio }) => ratio),
      [9, 11, 38, 15],
    );
    assert.ok(growth.every(({ ratioMax }) => ratioMax === 12));
  });

  it('is unknown for a single fleet, and for a cost that is too small to measure', () => {
    assert.deepEqual(compareGrowth([fleet(5, 1, 1)]), []);
    assert.equal(compareGrowth([fleet(5, 0, 1), fleet(50, 1, 1)])[0]?.ratio, undefined);
  });
});
