import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiscardedWrites } from '../../../src/playground/demo/write-ledger.ts';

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
