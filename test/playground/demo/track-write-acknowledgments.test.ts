import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BUCKET_MS, WriteLedger } from '../../../src/playground/demo/write-ledger.ts';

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
