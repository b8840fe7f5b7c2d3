import assert from 'node:assert/strict';
import { it } from 'node:test';
import { entriesSinceStart, startIndexOf, startRevisionOf } from '../../src/model/restore-revision-bump.ts';

it('each restore starts above the raft index of the last, which does not inflate the next revision', () => {
  const first = startRevisionOf(500, 0);
  const lastIndex = startIndexOf(first) + 7_000n;
  assert.equal(entriesSinceStart(lastIndex), 7_000);
  assert.ok(startIndexOf(startRevisionOf(500, first + entriesSinceStart(lastIndex))) > lastIndex);
});
