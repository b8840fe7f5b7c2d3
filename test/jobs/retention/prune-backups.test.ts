import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import type { StoreErrorCode } from '../../../src/adapters/backup-store/store-error.ts';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { rangesOf } from '../../../src/backup-catalog/restorable-ranges.ts';
import { inChunks } from '../byte-fixtures.ts';
import { BackupWorld, FOLDER } from '../support/backup-world.ts';
import { ModelEtcd } from '../support/model-etcd.ts';

const DAY_MS = 86_400_000;
const NEVER = new AbortController().signal;

/** Returns the remaining snapshots as `HISTORY@REVISION`. */
async function kept(world: BackupWorld): Promise<readonly string[]> {
  return (await world.histories())
    .flatMap(({ id, snapshots }) => snapshots.map(({ revision }) => `${id}@${revision}`))
    .toSorted();
}

async function writeAndBackUp(world: BackupWorld, ...schedules: readonly (string | null)[]): Promise<void> {
  for (const schedule of schedules) {
    await world.put('key', String(world.etcd.revision));
    await world.backUp(schedule);
  }
}

describe('retention', () => {
  it('deletes the older backups of its schedule, and no other objects', async () => {
    const world = new BackupWorld();
    await writeAndBackUp(world, null, 'weekly', 'nightly', 'nightly', 'nightly');
    await world.store.write(`${FOLDER}readme.txt`, inChunks(Buffer.of(1)), NEVER);
    assert.equal((await world.prune({ maxBackups: 1 })).removed.length, 2);
    assert.deepEqual(await kept(world), ['a1@2', 'a1@3', 'a1@6']);
    assert.equal(world.memory.objects.size, 7);
  });

  it('never deletes the snapshots of the Bitnami chart in the root of the store', async () => {
    const world = new BackupWorld();
    await world.store.write('db-2025-01-31_00-30', inChunks(Buffer.of(1)), NEVER);
    world.jump(400 * DAY_MS);
    await writeAndBackUp(world, 'nightly', 'nightly');
    assert.equal((await world.prune({ maxBackups: 1, maxAgeMs: DAY_MS })).removed.length, 1);
    assert.ok(world.memory.objects.has('db-2025-01-31_00-30'));
  });

  it('never deletes the backups of an earlier cluster of the same name', async () => {
    const world = new BackupWorld();
    await writeAndBackUp(world, 'nightly', 'nightly');
    [world.etcd, world.cluster] = [new ModelEtcd('b2'), { uid: 'uid-2', generation: 1 }];
    world.jump(400 * DAY_MS);
    await writeAndBackUp(world, 'nightly', 'nightly');
    await world.prune({ maxBackups: 1, maxAgeMs: DAY_MS, keep: { daily: 1 } });
    assert.deepEqual(await kept(world), ['a1@2', 'a1@3', 'b2@3']);
  });

  it('keeps the last restore point of each history of its own cluster', async () => {
    const world = new BackupWorld();
    await writeAndBackUp(world, 'nightly', 'nightly', 'nightly');
    world.etcd = world.etcd.rolledBackTo(1n);
    await writeAndBackUp(world, 'nightly', 'nightly');
    await world.prune({ maxBackups: 1 });
    assert.deepEqual(await kept(world), ['a1.2@3', 'a1@4']);
  });

  it('keeps the highest revision although an older backup is dated in the future', async () => {
    const world = new BackupWorld();
    world.skewMs = DAY_MS;
    await writeAndBackUp(world, 'nightly');
    world.skewMs = 0;
    await writeAndBackUp(world, 'nightly');
    await world.prune({ maxBackups: 1 });
    assert.deepEqual(await kept(world), ['a1@3']);
  });

  it('does not expire backups because the clock of its node is ahead', async () => {
    const world = new BackupWorld();
    await writeAndBackUp(world, 'nightly', 'nightly');
    world.skewMs = 400 * DAY_MS;
    await writeAndBackUp(world, 'nightly');
    assert.deepEqual((await world.prune({ maxAgeMs: 30 * DAY_MS })).removed, []);
  });

  it('deletes the data of an interrupted backup after a day, but only in its own histories', async () => {
    const world = new BackupWorld();
    const leftovers = ['a1', 'ff'].map(
      (id) => `${FOLDER}${id}/snapshots/${'9'.padStart(19, '0')}-20260301T110000Z.db`,
    );
    for (const name of leftovers) {
      await world.store.write(name, inChunks(Buffer.of(1)), NEVER);
    }
    await world.backUp();
    assert.deepEqual((await world.prune({}, null)).removed, []);
    world.jump(DAY_MS);
    await world.backUp();
    assert.deepEqual((await world.prune({}, null)).removed, leftovers.slice(0, 1));
  });

  it('deletes the changes before the oldest remaining snapshot, whichever backup took it', async () => {
    const world = new BackupWorld();
    await world.startArchive();
    await writeAndBackUp(world, null, 'nightly', 'nightly');
    await world.stopArchive();
    await world.prune({ maxBackups: 1 });
    assert.deepEqual(
      (await world.histories())[0]?.segments.map(({ last }) => last),
      [3n, 4n],
    );
  });

  it('deletes changes by their own age, although an older backup remains', async () => {
    const world = new BackupWorld();
    await world.startArchive();
    for (const schedule of [null, 'nightly', 'nightly', 'nightly']) {
      for (let count = 0; count < 10; count++) {
        await world.put('key', String(world.etcd.revision));
      }
      await world.backUp(schedule);
      await world.pass(100);
    }
    await world.stopArchive();
    await world.index();
    const offered = async () =>
      (await world.histories())
        .flatMap(rangesOf)
        .map(({ first, last }) => `${first.revision}-${last.revision}`);
    await world.prune({});
    assert.deepEqual(await offered(), ['1-41']);
    await world.prune({ changesMaxAgeMs: 60_000 });
    assert.deepEqual(await offered(), ['1-1', '11-11', '21-21', '31-41']);
    assert.equal([...world.memory.objects.keys()].filter((name) => name.includes('/segments/')).length, 10);
    assert.deepEqual(await world.restore({ untilRevision: 32 }), { key: '31' });
  });

  it('continues past a locked backup, and reports any failure instead of throwing', async () => {
    const world = new BackupWorld();
    await writeAndBackUp(world, 'nightly', 'nightly', 'nightly');
    const failWith = (code: StoreErrorCode): void => {
      const remove: BackupStoreClient['remove'] = (name, signal) =>
        name.includes('3-2026')
          ? Promise.reject(new StoreError(code, 'no'))
          : world.memory.remove(name, signal);
      world.store = { ...world.memory, remove };
    };
    failWith('STORE_BUSY');
    assert.deepEqual(await world.prune({ maxBackups: 1 }), { removed: [], refused: 'no (STORE_BUSY)' });
    failWith('STORE_OBJECT_LOCKED');
    assert.equal((await world.prune({ maxBackups: 1 })).refused, 'no (STORE_OBJECT_LOCKED)');
    assert.deepEqual(await kept(world), ['a1@3', 'a1@4']);
  });
});
