import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DEMO_KEYS, keysBelow, WriteCheck, WriteLedger } from '../../../src/playground/demo/write-ledger.ts';

describe('a ledger', () => {
  it('reports the longest gap between two acknowledgments, with its start time and its errors', () => {
    const ledger = new WriteLedger(1_000);
    ledger.recordAcknowledged(1, undefined, 1_010);
    ledger.recordUnanswered('no leader');
    ledger.recordUnanswered('no leader');
    ledger.recordUnanswered('refused');
    ledger.recordAcknowledged(5, undefined, 3_010);
    ledger.recordAcknowledged(6, undefined, 3_020);
    const longestGap = { ms: 2_000, sinceMs: 1_010, failures: { 'no leader': 2, refused: 1 } };
    assert.deepEqual(ledger.steps, [{ name: 'start', acknowledged: 3, longestGap }]);
    assert.deepEqual([...ledger.acknowledged], [1, 5, 6]);
  });

  it('assigns a gap to the step in which it ends', () => {
    const ledger = new WriteLedger(0);
    ledger.recordResumed(0);
    ledger.recordAcknowledged(1, undefined, 10);
    ledger.beginStep('after');
    ledger.recordAcknowledged(2, undefined, 510);
    const [before, after] = ledger.steps;
    assert.equal(before?.longestGap.ms, 10);
    assert.equal(after?.name, 'after');
    assert.equal(after?.longestGap.ms, 500);
  });

  it('reports no gap for a step without writes', () => {
    assert.deepEqual(new WriteLedger(5).steps, [
      { name: 'start', acknowledged: 0, longestGap: { ms: 0, sinceMs: 0, failures: {} } },
    ]);
  });
});

for (const keys of [DEMO_KEYS, keysBelow('/w')]) {
  const { prefix, end, keyOf, textOf } = keys;
  const stored = (...numbers: readonly number[]): [string, string][] =>
    numbers.map((number) => [keyOf(number), textOf(number)]);
  const verdictOf = (acknowledged: readonly number[], entries: readonly [string, string][]): unknown => {
    const ledger = new WriteLedger(0);
    for (const number of acknowledged) {
      ledger.recordAcknowledged(number, undefined, 0);
    }
    const check = new WriteCheck(keys).recordStored(entries);
    return { lost: check.lostOf(ledger.expected()), changed: check.changed };
  };

  describe(`the writes below ${prefix}`, () => {
    it('have keys that sort in numeric order, between the prefix and the end key', () => {
      const sorted = [1, 2, 10, 999, 1_000_000].map(keyOf);
      assert.deepEqual(sorted.toSorted(), sorted);
      assert.ok(sorted.every((key) => key > prefix && key < end));
      assert.equal(keys.numberOf(keyOf(42)), 42);
    });

    it('are lost if they are acknowledged but missing, wherever they are in the sequence', () => {
      const all = [1, 2, 3, 5];
      for (const missing of all) {
        const entries = stored(...all.filter((number) => number !== missing));
        assert.deepEqual(verdictOf(all, entries), { lost: [keyOf(missing)], changed: [] });
      }
      assert.deepEqual(verdictOf(all, []), { lost: all.map(keyOf), changed: [] });
    });

    it('may be applied without an acknowledgment, which does not offset a lost write', () => {
      assert.deepEqual(verdictOf([1], stored(1, 2)), { lost: [], changed: [] });
      assert.deepEqual(verdictOf([1, 3], stored(1, 2)), { lost: [keyOf(3)], changed: [] });
    });

    it('are changed if they have another value, and also lost if they were acknowledged', () => {
      const swapped: [string, string][] = [[keyOf(42), textOf(43)]];
      assert.deepEqual(verdictOf([42], swapped), { lost: [keyOf(42)], changed: [keyOf(42)] });
      assert.deepEqual(verdictOf([], swapped), { lost: [], changed: [keyOf(42)] });
    });

    it('are not found under a foreign key', () => {
      for (const key of [`${prefix}42`, 'else', keyOf(42).replace(prefix, 'x'.repeat(prefix.length))]) {
        assert.deepEqual(verdictOf([42], [[key, textOf(42)]]), { lost: [keyOf(42)], changed: [key] });
      }
    });
  });
}
