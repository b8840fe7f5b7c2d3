import assert from 'node:assert/strict';
import { it } from 'node:test';
import { BackupScheduleCache } from '../../../../src/operator/cluster/observe/backup-schedule-cache.ts';

it('stores the schedules of a cluster, and reports each change once', () => {
  const notified: string[] = [];
  const known = new BackupScheduleCache((cluster) => void notified.push(cluster));
  const nightly = { name: 'nightly', lastSuccessMs: 1, lastVerifiedMs: undefined, late: undefined };
  known.record('shop/demo', nightly);
  known.record('shop/demo', { ...nightly });
  known.record('shop/demo', { ...nightly, name: 'weekly' });
  assert.deepEqual(
    known.of('shop/demo').map(({ name }) => name),
    ['nightly', 'weekly'],
  );
  assert.deepEqual(known.of('shop/other'), []);
  known.forget('shop/demo', 'nightly');
  known.forget('shop/demo', 'nightly');
  assert.deepEqual(notified, ['shop/demo', 'shop/demo', 'shop/demo']);
});
