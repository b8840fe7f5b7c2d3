import assert from 'node:assert/strict';
import { it } from 'node:test';
import {
  findEarlierRun,
  NO_RESTORES,
  requestOf,
  usedNamesOf,
  withDeadline,
} from '../../src/chart/restore-requests.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { BackupWorld, FOLDER } from '../jobs/support/backup-world.ts';
import { ModelEtcd } from '../jobs/support/model-etcd.ts';
import { anObservedCluster } from '../support/observed-cluster-fixture.ts';

const NEWEST = { name: 'incident', path: '', time: '', history: '', survivor: '' };
const EARLIER = { ...NEWEST, time: '2026-03-01T12:00:00Z' };

it('a request is cancelled six hours after a Job first saw it, however many upgrades repeat it', () => {
  const { record } = anObservedCluster().observed;
  const at = (hours: number, data = {}, values = NEWEST) =>
    withDeadline(values, { record, nowMs: hours * 3_600_000, data, restores: NO_RESTORES });
  const data = at(0);
  assert.equal(at(5, data), undefined);
  assert.match(at(7, data)?.['restores'] ?? '', /Cancelled.*six hours/);
  assert.equal(at(7, data, { ...NEWEST, name: 'next' })?.['restores'], undefined);
});

it('a request does not start after its notAfter, even if no Job has seen it before', () => {
  const nowMs = Date.parse('2026-03-01T12:00:00Z');
  for (const isNew of [true, false]) {
    const at = (notAfter: string) => requestOf({ ...NEWEST, notAfter }, isNew, nowMs, nowMs);
    assert.equal(at('').defect, undefined);
    assert.equal(at('2026-03-01T12:00:01Z').defect, undefined);
    assert.equal(at('2026-03-01T12:59:59+01:00').defect?.reason, 'Cancelled');
    assert.equal(at('2026-13-01T12:00:00Z').defect?.reason, 'Cancelled');
    assert.equal(at('2026-03-01T12:00:01Z').specDigest, at('').specDigest);
  }
});

it('a request that waited during a backup runs on that cluster, but not on a rebuilt one', async () => {
  const world = new BackupWorld();
  Object.assign(world.cluster, { usedRestores: usedNamesOf(NO_RESTORES, EARLIER) });
  await world.backUp();
  const store = { histories: await world.histories(), folder: FOLDER };
  const from = { clusterId: 'a1' as EtcdId, generation: 1 };
  assert.match(findEarlierRun(EARLIER, { kind: 'New' }, store, 'a1') ?? '', /left over/);
  assert.equal(findEarlierRun(EARLIER, { kind: 'Replace', from }, store, 'a1'), undefined);
});

for (const usedRestores of [['incident'], undefined]) {
  it(`a rebuilt release does not repeat a restore that its backups ${usedRestores ? 'name' : 'suggest'}`, async () => {
    const world = new BackupWorld();
    await world.backUp();
    const find = async (values: typeof NEWEST, kind: 'New' | 'Replace' = 'New') =>
      findEarlierRun(values, { kind }, { histories: await world.histories(), folder: FOLDER }, 'a1');
    assert.equal(await find(EARLIER), undefined);

    world.etcd = new ModelEtcd('b2', 2_000_000_000n);
    world.cluster = Object.assign({ uid: 'uid-1', generation: 2, parent: 'a1' }, { usedRestores });
    await world.backUp();
    assert.match((await find(EARLIER)) ?? '', /newer backups in the backup history b2/);
    assert.equal(await find(NEWEST), undefined);
    assert.equal(Boolean(await find({ ...EARLIER, name: 'next' })), !usedRestores);
    assert.equal(Boolean(await find(NEWEST, 'Replace')), Boolean(usedRestores));
  });
}
