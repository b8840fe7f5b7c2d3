/** What a restore selects after a failover, while the old cluster keeps writing to the same directory. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { findTakeover, writeTakeover } from '../../src/backup-catalog/takeover-marks.ts';
import { inspectBackup } from '../../src/jobs/restore/inspect-backup.ts';
import { timestampOf } from '../../src/runtime/timestamp.ts';
import { BackupWorld, FOLDER } from '../jobs/support/backup-world.ts';
import { ModelEtcd } from '../jobs/support/model-etcd.ts';

const NEVER = new AbortController().signal;

/** Backs up the cluster with this ID after it has written a key with the same name. */
async function backUp(world: BackupWorld, id: string, parent?: string): Promise<void> {
  world.jump(3_600_000);
  world.etcd = new ModelEtcd(id);
  world.cluster = { uid: `uid-${id}`, generation: 1, ...(parent && { parent }) };
  await world.put(id);
  await world.backUp();
}

async function mark(world: BackupWorld, clusterID: string) {
  const takeover = { clusterID, time: timestampOf(world.nowMs), revision: 2 };
  await writeTakeover(world.store, FOLDER, takeover, 'a test', NEVER);
  return takeover;
}

it('a returning cluster does not hide its successor, until the mark is revoked', async () => {
  const world = new BackupWorld();
  await backUp(world, 'a1');
  const takeover = await mark(world, 'a1');
  await backUp(world, 'b2', 'a1');
  await backUp(world, 'a1');
  assert.equal(await world.names(), 'b2');
  assert.equal(await world.names({ history: 'a1' }), 'a1');
  assert.equal(await world.predecessor({ uid: 'uid-a1' }), undefined);
  assert.deepEqual(await findTakeover(world.store, FOLDER, 'a1', NEVER), takeover);
  assert.equal(await findTakeover(world.store, FOLDER, 'b2', NEVER), undefined);

  await writeTakeover(world.store, FOLDER, { ...takeover, revision: 'revoked' }, 'a test', NEVER);
  assert.equal(await findTakeover(world.store, FOLDER, 'a1', NEVER), undefined);
  await assert.rejects(world.names(), { code: 'HISTORY_AMBIGUOUS' });
  assert.deepEqual(await mark(world, 'a1'), await findTakeover(world.store, FOLDER, 'a1', NEVER));
});

it('selects the cluster after a failback, although the backups in between are in another store', async () => {
  const world = new BackupWorld();
  await backUp(world, 'a1');
  await mark(world, 'a1');
  await backUp(world, 'c3', 'b2');
  assert.equal(await world.names(), 'c3');
  assert.equal(await world.predecessor({ uid: 'uid-c3', parent: 'b2' }), undefined);
});

it('neither an empty cluster nor an earlier copy hides a cluster that was taken over', async () => {
  const empty = new BackupWorld();
  await backUp(empty, 'a1');
  await mark(empty, 'a1');
  await backUp(empty, 'e5');
  await assert.rejects(empty.names(), { code: 'HISTORY_AMBIGUOUS' });

  const copied = new BackupWorld();
  await backUp(copied, 'a1');
  await backUp(copied, 'c3', 'a1');
  await backUp(copied, 'a1');
  await mark(copied, 'a1');
  await assert.rejects(copied.names(), { code: 'HISTORY_AMBIGUOUS' });
});

it('finds the newest complete state in a replica that lacks a segment', async (t) => {
  const world = new BackupWorld();
  t.after(() => world.stopArchive());
  await world.startArchive();
  await world.put('first');
  const complete = await world.put('second');
  const completeAtMs = world.nowMs;
  const before = [...world.memory.objects.keys()];
  await world.put('not replicated');
  const missing = [...world.memory.objects.keys()].filter((name) => !before.includes(name));
  await world.put('replicated');
  await world.stopArchive();
  for (const name of missing) {
    world.memory.objects.delete(name);
  }
  const inspect = (toleratesGaps: boolean) =>
    inspectBackup(
      { store: world.store, key: undefined, toleratesGaps },
      { kind: 'named', name: FOLDER },
      NEVER,
    );
  await assert.rejects(inspect(false), { code: 'POINT_MISSING' });
  const found = await inspect(true);
  assert.equal(found?.selection?.revision, complete);
  assert.ok(found.hasGap && found.newestMs <= completeAtMs, 'the age is that of the restorable write');
});

it('restores the latest state of a cluster that was taken over only if its history is named', async () => {
  const world = new BackupWorld();
  await backUp(world, 'a1');
  await mark(world, 'a1');
  const deps = { store: world.store, key: undefined, toleratesGaps: true };
  await assert.rejects(inspectBackup(deps, { kind: 'named', name: FOLDER }, NEVER), {
    code: 'HISTORY_AMBIGUOUS',
    message: /took over from the backup history a1/,
  });
  const named = await inspectBackup(deps, { kind: 'named', name: FOLDER, history: 'a1' }, NEVER);
  assert.equal(named?.selection?.history, 'a1');
});
