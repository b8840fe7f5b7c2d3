import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { keyOf, Ledger, valueOfKey, verifyWrites } from '../support/ledger.ts';

describe('a ledger', () => {
  it('reports the longest gap between two acknowledgments, with its start time and its errors', () => {
    const ledger = new Ledger(1_000, 'start');
    ledger.recordAcknowledged(0, 1_010);
    ledger.recordFailure('no leader');
    ledger.recordFailure('no leader');
    ledger.recordFailure('refused');
    ledger.recordAcknowledged(4, 3_010);
    ledger.recordAcknowledged(5, 3_020);
    const [section] = ledger.sections();
    assert.deepEqual(section, {
      name: 'start',
      acknowledged: 3,
      longestGap: { ms: 2_000, since: '1970-01-01T00:00:01.010Z', failures: { 'no leader': 2, refused: 1 } },
    });
    assert.deepEqual(ledger.acknowledged, [0, 4, 5]);
  });

  it('assigns a gap to the section in which it ends', () => {
    const ledger = new Ledger(0, 'before');
    ledger.recordAcknowledged(0, 10);
    ledger.openSection('after');
    ledger.recordAcknowledged(1, 510);
    const [before, after] = ledger.sections();
    assert.equal(before?.longestGap.ms, 10);
    assert.equal(after?.name, 'after');
    assert.equal(after?.longestGap.ms, 500);
  });

  it('reports no gap for a section without writes', () => {
    assert.deepEqual(new Ledger(5, 'start').sections(), [
      { name: 'start', acknowledged: 0, longestGap: { ms: 0, since: '', failures: {} } },
    ]);
  });
});

describe('judge', () => {
  const found = (...numbers: readonly number[]): Map<string, string> =>
    new Map(numbers.map((number) => [keyOf(number), valueOfKey(keyOf(number))]));

  it('finds acknowledged writes that are missing', () => {
    assert.deepEqual(verifyWrites([0, 1, 2], found(0, 2)), { lost: [keyOf(1)], changed: [] });
  });

  it('accepts a write that was applied but not acknowledged', () => {
    assert.deepEqual(verifyWrites([0], found(0, 1)), { lost: [], changed: [] });
  });

  it('finds values that have changed', () => {
    assert.deepEqual(verifyWrites([0], new Map([[keyOf(0), 'another']])), { lost: [], changed: [keyOf(0)] });
  });
});
