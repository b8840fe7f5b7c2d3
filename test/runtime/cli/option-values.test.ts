import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wholeNumber } from '../../../src/runtime/cli/option-values.ts';
import fc from '../../support/fast-check.ts';

test('accepts only plain decimal integers within the range', () => {
  const read = wholeNumber(0, 9);
  assert.equal(read('0'), 0);
  assert.equal(read('9'), 9);
  for (const text of ['10', '-1', '1.0', '1e0', '01', ' 1', '', '0x1', 'nine']) {
    assert.throws(() => read(text), /from 0 to 9\./, text);
  }
});

test('returns every accepted number unchanged', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 32 - 1 }), (number) => {
      assert.equal(wholeNumber(0, 2 ** 32 - 1)(String(number)), number);
    }),
  );
});
