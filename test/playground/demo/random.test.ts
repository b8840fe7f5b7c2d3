import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '../../../src/playground/demo/random.ts';
import fc from '../../support/fast-check.ts';

test('returns the same numbers for the same seed, all within range', () => {
  fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 9 }), (seed, end) => {
      const draw = (): readonly number[] => {
        const random = createRandom(seed);
        return Array.from({ length: 20 }, () => random.below(end));
      };
      assert.deepEqual(draw(), draw());
      assert.ok(draw().every((number) => Number.isInteger(number) && number >= 0 && number < end));
    }),
  );
});

test('returns every number in the range', () => {
  const random = createRandom(1);
  assert.equal(new Set(Array.from({ length: 200 }, () => random.below(5))).size, 5);
});
