import assert from 'node:assert/strict';
import { test } from 'node:test';
import { spreadOf } from '../../../bench/harness/statistics.ts';
import fc from '../../support/fast-check.ts';

test('returns null if there are no values', () => {
  assert.equal(spreadOf([]), null);
});

test('the median of an odd number of values is the middle value', () => {
  assert.deepEqual(spreadOf([3, 1, 2]), { n: 3, min: 1, median: 2, max: 3 });
});

test('the median of an even number of values is the mean of the two middle values', () => {
  assert.deepEqual(spreadOf([4, 1, 2, 3]), { n: 4, min: 1, median: 2.5, max: 4 });
});

test('infinite values sort last', () => {
  const infinite = Number.POSITIVE_INFINITY;
  assert.deepEqual(spreadOf([infinite, 1, infinite]), { n: 3, min: 1, median: infinite, max: infinite });
});

test('half of the values lie on each side of the median', () => {
  fc.assert(
    fc.property(fc.array(fc.integer(), { minLength: 1 }), (values) => {
      const median = spreadOf(values)?.median ?? Number.NaN;
      assert.ok(values.filter((value) => value < median).length <= values.length / 2);
      assert.ok(values.filter((value) => value > median).length <= values.length / 2);
    }),
  );
});
