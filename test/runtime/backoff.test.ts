import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { backoffDelayMs } from '../../src/runtime/backoff.ts';
import fc from '../support/fast-check.ts';

describe('backOffDelayMs', () => {
  it('doubles up to its cap', () => {
    const rule = { baseMs: 100, capMs: 1_000 };
    const delays = [1, 2, 3, 4, 5, 60, 5_000].map((failures) => backoffDelayMs(rule, failures, () => 1));
    assert.deepEqual(delays, [100, 200, 400, 800, 1_000, 1_000, 1_000]);
  });

  it('is random within the upper half of its range', () => {
    const rule = fc.record({
      baseMs: fc.integer({ min: 1, max: 1_000 }),
      capMs: fc.integer({ min: 1_000, max: 60_000 }),
    });
    const randomValue = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
    fc.assert(
      fc.property(rule, fc.nat(2_000), randomValue, (each, failures, drawn) => {
        const maximum = backoffDelayMs(each, failures, () => 1);
        const delay = backoffDelayMs(each, failures, () => drawn);
        assert.ok(delay >= maximum / 2 && delay <= maximum && maximum <= each.capMs);
      }),
    );
  });
});
