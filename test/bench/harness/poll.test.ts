import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poll } from '../../../bench/harness/poll.ts';

test('polls past undefined and false, and accepts 0 as a result', async (t) => {
  const results = [undefined, false as const, 0, 1];
  assert.equal(await poll(1, t.signal, async () => results.shift()), 0);
});

test('throws the abort reason', async () => {
  await assert.rejects(
    poll(1, AbortSignal.abort(new Error('interrupted')), async () => false),
    /interrupted/,
  );
});
