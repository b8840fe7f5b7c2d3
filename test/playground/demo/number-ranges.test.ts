import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NumberRanges } from '../../../src/playground/demo/write-ledger.ts';
import fc from '../../support/fast-check.ts';

test('contains exactly the numbers that were added', () => {
  fc.assert(
    fc.property(fc.uniqueArray(fc.integer({ min: 1, max: 200 })), (numbers) => {
      const ranges = new NumberRanges();
      for (const number of numbers.toSorted((a, b) => a - b)) {
        ranges.add(number);
      }
      const expected = new Set(numbers);
      assert.equal(ranges.total, expected.size);
      assert.equal(ranges.largest, Math.max(0, ...numbers));
      for (let number = 0; number <= 201; number++) {
        assert.equal(ranges.has(number), expected.has(number), String(number));
      }
      const even = ranges.filter((number) => number % 2 === 0);
      assert.equal(even.total, numbers.filter((number) => number % 2 === 0).length);
      assert.ok(numbers.every((number) => even.has(number) === (number % 2 === 0)));
    }),
  );
});
