import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, it } from 'node:test';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { purposeOf } from '../../../src/backup-catalog/backup-revision-history.ts';
import { aRunningArchive, stored } from '../support/running-archive.ts';

describe('the archive', () => {
  it('S3: takes interim snapshots by volume, and thins them out without a retention policy', async (t) => {
    const world = await aRunningArchive(t, (before) => Object.assign(before, { volumeBytesMin: 2_500 }));
    for (let count = 0; count < 60; count++) {
      await world.put('key', String(count));
    }
    await world.stopArchive();
    await world.prune({});
    const [{ snapshots } = assert.fail()] = await world.histories();
    assert.deepEqual(snapshots.map(purposeOf), [undefined, 'Interim', 'Interim']);
    assert.ok(((await world.plan()).routes[0]?.segments.length ?? Infinity) <= 5);
    assert.deepEqual(await stored(world), ['a1: 1-61', 3]);
    assert.deepEqual(
      (await world.prune({ maxBackups: 1 })).removed,
      [],
      'an interim snapshot displaces no backup',
    );
  });

  it('takes at most four snapshots a day for a trickle of writes, and at least three', async (t) => {
    // 72 segments stand for the 4,320 segments of six hours.
    const world = await aRunningArchive(t, (before) => Object.assign(before, { volumeBytesMin: 500_000 }));
    const snapshots = t.mock.method(world.apis.snapshots, 'snapshot');
    for (let minutes = 0; minutes < 24 * 60; minutes += 5) {
      world.jump(299_000);
      await world.put('leader');
    }
    assert.ok([3, 4].includes(snapshots.mock.callCount()), `${snapshots.mock.callCount()} snapshots`);
  });

  it('uses up no run of maxBackups when it restarts, and its snapshots expire with the runs', async (t) => {
    const world = await aRunningArchive(t);
    const night = async (): Promise<number> => {
      const revision = await world.put('night', String(world.nowMs));
      await world.backUp();
      await world.prune({ maxBackups: 3 });
      return revision;
    };
    const monday = await night();
    for (const _ of [1, 2, 3]) {
      await world.stopArchive();
      world.etcd.put('unarchived', String(world.nowMs));
      world.etcd.compactRevision = world.etcd.put('compacted', String(world.nowMs));
      await world.startArchive();
    }
    await night();
    assert.equal((await world.plan({ untilRevision: monday })).revision, BigInt(monday));
    assert.equal((await stored(world)).at(-1), 6);
    await night();
    await night();
    assert.equal((await stored(world)).at(-1), 3);
  });

  it('abandons an interim snapshot before it makes the database exceed its quota', async (t) => {
    const world = await aRunningArchive(t, (before) => Object.assign(before, { volumeBytesMin: 1 }));
    const { value: status } = await world.apis.maintenance.status();
    t.mock.method(world.apis.snapshots, 'snapshot', async (_url: string, signal: AbortSignal) => {
      t.mock.method(world.apis.maintenance, 'status', async () => ({
        kind: 'answered',
        value: { ...status, dbSizeBytes: 2e9 },
      }));
      await once(signal, 'abort');
      throw signal.reason;
    });
    await world.put('a');
    while (
      !world.notifications.some(
        (each) => each.kind === 'upkeep-failed' && /grew toward its quota/.test(each.why),
      )
    ) {
      await world.pass(1);
    }
    assert.deepEqual(await stored(world), ['a1: 1-2', 1]);
  });

  it('gives up its interim snapshots for a backup, and takes no more, if the store is full', async (t) => {
    const world = await aRunningArchive(t, (before) => {
      const write: BackupStoreClient['write'] = (name, bytes, signal) =>
        name.endsWith('.db') &&
        [...before.memory.objects.keys()].filter((each) => each.endsWith('.db')).length >= 3
          ? Promise.reject(new StoreError('STORE_FULL', 'full'))
          : before.memory.write(name, bytes, signal);
      Object.assign(before, { volumeBytesMin: 1, store: { ...before.memory, write } });
    });
    const purposes = async () => (await world.histories())[0]?.snapshots.map(purposeOf);
    const writeUntil = async (isDone: () => Promise<boolean>): Promise<void> => {
      while (!(await isDone())) {
        await world.put('key', String(world.nowMs));
      }
    };
    await writeUntil(async () => (await purposes())?.length === 3);
    await world.backUp();
    assert.deepEqual(await purposes(), [undefined, undefined]);
    await writeUntil(async () => world.notifications.some(({ kind }) => kind === 'upkeep-failed'));
    await world.pass(60);
    await world.put('last');
    assert.deepEqual(await purposes(), [undefined, undefined]);
    assert.deepEqual(await world.restore(), world.etcd.keys);
  });

  it('keeps storing changes if an interim snapshot fails', async (t) => {
    const world = await aRunningArchive(t, (before) => Object.assign(before, { volumeBytesMin: 1 }));
    t.mock.method(world.apis.snapshots, 'snapshot', async () => ({ kind: 'unknown', why: 'busy' }));
    await world.put('a');
    await world.waitForNotification('upkeep-failed');
    await world.put('b');
    assert.equal(await world.names(), 'a b');
  });
});
