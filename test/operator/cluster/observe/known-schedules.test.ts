import assert from 'node:assert/strict';
import { it } from 'node:test';
import { KnownSchedules } from '../../../../src/operator/cluster/observe/known-schedules.ts';

it('tells a cluster of its schedules, and of each change once', () => {
  const told: string[] = [];
  const known = new KnownSchedules((cluster) => void told.push(cluster));
  const nightly = { name: 'nightly', lastSuccessMs: 1, lastVerifiedMs: undefined, late: undefined };
  known.note('shop/demo', nightly);
  known.note('shop/demo', { ...nightly });
  known.note('shop/demo', { ...nightly, name: 'weekly' });
  assert.deepEqual(
    known.of('shop/demo').map(({ name }) => name),
    ['nightly', 'weekly'],
  );
  assert.deepEqual(known.of('shop/other'), []);
  known.forget('shop/demo', 'nightly');
  known.forget('shop/demo', 'nightly');
  assert.deepEqual(told, ['shop/demo', 'shop/demo', 'shop/demo']);
});
