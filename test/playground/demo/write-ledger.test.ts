import assert from 'node:assert/strict';
import { describe, it, test } from 'node:test';
import {
  BUCKET_MS,
  DEMO_KEYS,
  DiscardedWrites,
  keysBelow,
  NumberRanges,
  WriteCheck,
  WriteLedger,
} from '../../../src/playground/demo/write-ledger.ts';
import fc from '../../support/fast-check.ts';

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

function discardedOf(writes: DiscardedWrites, last: number): readonly number[] {
  return Array.from({ length: last }, (_, index) => index + 1).filter((number) => writes.has(number));
}

test('a restore to before a deletion brings back the deleted writes and discards later writes', () => {
  const writes = new DiscardedWrites();
  writes.recordDeleted(3, 10n);
  assert.deepEqual(discardedOf(writes, 6), [1, 2, 3]);
  writes.recordRestored(9n, 3, 5);
  assert.deepEqual(discardedOf(writes, 6), [4, 5]);
});

test('writes that were deleted before the restored revision stay deleted', () => {
  const writes = new DiscardedWrites();
  writes.recordDeleted(2, 10n);
  writes.recordDeleted(4, 20n);
  writes.recordRestored(19n, 4, 6);
  assert.deepEqual(discardedOf(writes, 7), [1, 2, 5, 6]);
});

test('writes that a restore discarded do not come back with the next restore', () => {
  const writes = new DiscardedWrites();
  writes.recordRestored(9n, 2, 4);
  writes.recordDeleted(6, 1_000n);
  writes.recordRestored(999n, 6, 7);
  assert.deepEqual(discardedOf(writes, 8), [3, 4, 7]);
});

test('measures the gaps between acknowledgments, per step and overall', () => {
  const ledger = new WriteLedger(0);
  assert.equal(ledger.recordAcknowledged(1, 'c', 1_000), 0, 'the first acknowledgment ends no gap');
  assert.equal(ledger.recordAcknowledged(2, 'c', 1_300), 300);
  ledger.beginStep();
  assert.equal(ledger.recordAcknowledged(3, 'c', 1_310), 10);
  const totals = ledger.totals(1_350);
  assert.equal(totals.longestGapMs, 300);
  assert.equal(totals.longestGapInStepMs, 10);
  assert.equal(totals.openGapMs, 40);
});

test('a gap that spans the start of a step belongs to the step in which it ends', () => {
  const ledger = new WriteLedger(0);
  ledger.recordAcknowledged(1, 'c', 0);
  ledger.beginStep();
  ledger.recordAcknowledged(2, 'c', 400);
  assert.equal(ledger.totals(400).longestGapInStepMs, 400);
});

test('an intentional pause is not a gap, and the wait after resuming is measured separately', () => {
  const ledger = new WriteLedger(0);
  ledger.recordAcknowledged(1, 'c', 0);
  ledger.recordPaused();
  assert.equal(ledger.totals(60_000).openGapMs, 0);
  ledger.recordResumed(60_000);
  ledger.beginStep();
  assert.equal(ledger.totals(60_100).openGapMs, 100);
  assert.equal(ledger.recordAcknowledged(2, 'c', 61_500), 1_500);
  ledger.recordAcknowledged(3, 'c', 61_505);
  const totals = ledger.totals(61_505);
  assert.equal(totals.longestGapInStepMs, 1_500);
  assert.equal(totals.longestWakeMs, 1_500);
  assert.equal(totals.longestGapMs, 5);
});

test('an acknowledgment that arrives after the pause has begun ends no gap', () => {
  const ledger = new WriteLedger(0);
  ledger.recordAcknowledged(1, 'c', 0);
  ledger.recordPaused();
  assert.equal(ledger.recordAcknowledged(2, 'c', 200), 0);
});

test('separates acknowledged writes from writes without a response', () => {
  const ledger = new WriteLedger(0);
  ledger.recordAcknowledged(1, 'c1', 1);
  ledger.recordUnanswered('no leader');
  ledger.recordAcknowledged(3, 'c2', 2);
  assert.deepEqual(
    [1, 2, 3].map((number) => ledger.acknowledged.has(number)),
    [true, false, true],
  );
  assert.deepEqual([...ledger.clusterIds], ['c1', 'c2']);
  assert.equal(ledger.totals(2).unanswered, 1);
});

test('reports the rate of the last second and the earlier buckets', () => {
  const ledger = new WriteLedger(0);
  for (let number = 1; number <= 8; number++) {
    ledger.recordAcknowledged(number, 'c', number * (BUCKET_MS / 2) - 1);
  }
  const totals = ledger.totals(4 * BUCKET_MS);
  assert.deepEqual(totals.history, [2, 2, 2, 2]);
  assert.equal(totals.writesPerSecond, 8);
  assert.deepEqual(ledger.totals(6 * BUCKET_MS).history, [2, 2, 2, 2, 0, 0]);
});

test('keeps a bounded history, regardless of how much time has passed', () => {
  const ledger = new WriteLedger(0);
  ledger.recordAcknowledged(1, 'c', 1);
  const { history, writesPerSecond } = ledger.totals(3_600_000);
  assert.equal(history.length, 120);
  assert.equal(writesPerSecond, 0);
  ledger.recordAcknowledged(2, 'c', 3_600_001);
  assert.equal(ledger.totals(3_600_000 + BUCKET_MS).writesPerSecond, 1);
});
