/** Tests which history, revision and snapshot a restore selects, and when the restore is rejected. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { describe, it } from 'node:test';
import { estimateHighestRevision } from '../../src/backup-catalog/estimate-highest-revision.ts';
import { formatManifest } from '../../src/backup-catalog/manifest.ts';
import { manifestNameOf } from '../../src/backup-catalog/read-backup-manifest.ts';
import { summarizeStoredBackups } from '../../src/backup-catalog/summarize-stored-backups.ts';
import { aKey, BackupWorld, FOLDER } from '../jobs/support/backup-world.ts';
import { ModelEtcd } from '../jobs/support/model-etcd.ts';

function aWorld(t: TestContext): BackupWorld {
  const world = new BackupWorld();
  t.after(() => world.stopArchive());
  return world;
}

/** Simulates a lost cluster that GitOps re-creates, empty, with the same name and schedule. */
async function recreateCluster(world: BackupWorld): Promise<void> {
  await world.put('precious');
  await world.backUp();
  [world.etcd, world.cluster] = [new ModelEtcd('b2'), { uid: 'uid-2', generation: 1 }];
  await world.pass(5);
  await world.backUp();
}

describe('the latest state', () => {
  it('includes the archived changes even if an on-demand backup is newer than the scheduled backups', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('day');
    await world.backUp(null);
    assert.equal(await world.names({ schedule: 'nightly' }), 'day');
  });

  it('is the newest backup of any EtcdBackup, and the listing says the same', async (t) => {
    const world = aWorld(t);
    await world.put('night');
    await world.backUp();
    await world.put('day');
    await world.backUp(null);
    assert.equal(await world.names({ schedule: 'nightly' }), 'day night');
    assert.partialDeepStrictEqual(summarizeStoredBackups(await world.histories()), [
      { latest: { revision: 3 }, isDefault: true },
    ]);
  });

  it('is never a safety backup, which its revision still selects', async (t) => {
    const world = aWorld(t);
    await world.put('good');
    await world.backUp();
    await world.put('mistake');
    await world.safetyBackUp();
    for (const pick of [{}, { schedule: 'nightly' }, { history: 'a1' }, { untilMs: world.nowMs }]) {
      assert.equal(await world.names(pick), 'good');
    }
    assert.match((await world.plan()).remark ?? '', /revision 3 .* safety backup .* restore revision 3 /);
    assert.equal(summarizeStoredBackups(await world.histories())[0]?.latest?.revision, 2);
    assert.equal(await world.names({ untilRevision: 3 }), 'good mistake');

    [world.etcd, world.cluster] = [
      new ModelEtcd('b2', 1_000n),
      { uid: 'uid-1', generation: 2, parent: 'a1' },
    ];
    await world.safetyBackUp();
    assert.equal(await world.names(), 'good');
    await assert.rejects(world.plan({ history: 'b2' }), {
      code: 'POINT_MISSING',
      message: /restore revision 1000/,
    });
  });

  it('is not a one-time backup of an earlier release, which may be a safety backup, unless its history is named', async (t) => {
    const world = aWorld(t);
    await world.backUp();
    await world.put('unknown');
    const { purpose: _unmarked, ...manifest } = await world.backUp(null);
    world.memory.objects.set(manifestNameOf(manifest), {
      bytes: Buffer.from(formatManifest(manifest)),
      modifiedAtMs: 0,
    });
    assert.match((await world.plan({ schedule: 'nightly' })).remark ?? '', /revision 2 .* earlier release/);
    assert.equal(await world.names({ schedule: 'nightly', history: 'a1' }), 'unknown');
  });

  it('stays what an earlier attempt selected, even if that snapshot has expired', async (t) => {
    const world = aWorld(t);
    await world.put('good');
    const { stored } = await world.backUp();
    const pinned = { history: 'a1', snapshot: stored.name, revision: 2 };
    await world.backUp();
    await world.put('mistake');
    await world.backUp();
    const snapshotOf = async () => (await world.plan({}, undefined, pinned)).routes[0]?.snapshot;
    assert.equal((await snapshotOf())?.manifest.stored.name, stored.name);
    await world.prune({ maxBackups: 2 });
    assert.equal((await snapshotOf())?.revision, 2);
    await world.prune({ maxBackups: 1 });
    await assert.rejects(snapshotOf(), { code: 'POINT_MISSING' });
  });

  it('is not an abandoned restore after the volumes went back', async (t) => {
    const world = aWorld(t);
    const living = world.etcd;
    await world.put('base');
    await world.backUp();
    [world.etcd, world.cluster] = [
      new ModelEtcd('b2', 1_000n),
      { uid: 'uid-1', generation: 2, parent: 'a1' },
    ];
    await world.backUp();
    await world.backUp();
    [world.etcd, world.cluster] = [living, { uid: 'uid-1', generation: 1 }];
    await world.pass(10);
    assert.equal(
      await world.names({ archived: { history: 'a1', revision: 2, timeMs: world.nowMs } }),
      'base',
    );
    assert.equal(
      await world.names({ archived: { history: 'a1', revision: 2, timeMs: world.nowMs - 14_000 } }),
      '',
    );
    const revision = await world.put('later');
    await world.backUp();
    await assert.rejects(world.plan(), { code: 'HISTORY_AMBIGUOUS' });
    assert.equal(await world.names({ archived: { history: 'a1', revision } }), 'base later');
    await world.prune({ maxBackups: 2 });
    assert.equal(await world.names({ history: 'a1', untilRevision: 2 }), 'base');
  });

  it('is not the empty cluster after the volumes went back to before the first write', async (t) => {
    const world = aWorld(t);
    await world.put('precious');
    await world.backUp();
    world.etcd = world.etcd.rolledBackTo(1n);
    await world.backUp();
    assert.equal(await world.names({ schedule: 'nightly', clusterUid: world.cluster.uid }), 'precious');
    assert.equal(await world.names({ history: 'a1.2' }), '');
  });

  it('is the highest revision, regardless of the timestamps', async (t) => {
    const world = aWorld(t);
    world.skewMs = 86_400_000;
    await world.backUp();
    world.skewMs = 0;
    await world.put('new');
    await world.backUp();
    assert.equal(await world.names(), 'new');
  });

  it('is never older than what the archive has reported', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    const revision = await world.put('b');
    world.memory.objects.delete((await world.histories())[0]?.segments.at(-1)?.name ?? '');
    for (const history of ['a1', 'ff']) {
      await assert.rejects(world.plan({ archived: { history, revision } }), {
        code: 'POINT_MISSING',
        message: /restore revision 2$/,
      });
    }
  });

  it('is rejected if changes exist beyond a missing segment, or if the newest snapshot is unusable', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.put('b');
    world.memory.objects.delete((await world.histories())[0]?.segments[0]?.name ?? '');
    await assert.rejects(world.plan(), {
      code: 'POINT_MISSING',
      message: /not lead to revision 3; restore revision 1 /,
    });
    world.memory.objects.delete((await world.backUp()).stored.name);
    await assert.rejects(world.plan(), { code: 'BACKUP_DAMAGED', message: /is missing/ });
  });

  it('is not blocked by a backup with another key', async (t) => {
    const world = aWorld(t);
    world.key = aKey('ours');
    await world.startArchive();
    await world.put('a');
    await world.backUp(null, aKey('colleague'));
    await world.put('b');
    assert.equal(await world.names({ schedule: 'nightly' }), 'a b');
    await assert.rejects(world.plan({}, aKey('colleague')), { code: 'BACKUP_KEY_WRONG' });
  });

  it('comes from the new history after a restore in place', async (t) => {
    const world = aWorld(t);
    await world.put('old');
    await world.backUp();
    [world.etcd, world.cluster] = [
      new ModelEtcd('b2', 1_000n, { restored: 'x' }),
      { uid: 'uid-1', generation: 2, parent: 'a1' },
    ];
    world.skewMs = -86_400_000;
    await world.backUp();
    assert.equal(await world.names(), 'restored');
    assert.equal(await world.names({ untilRevision: 2 }), 'old');
    await assert.rejects(world.plan({ untilRevision: 500 }), {
      code: 'POINT_MISSING',
      message: /restore revision 2 /,
    });
  });
});

describe('a store with the backups of two clusters with the same name', () => {
  it('rejects an ambiguous restore, lists both histories, and restores the selected history', async (t) => {
    const world = aWorld(t);
    await recreateCluster(world);
    const assertAmbiguous = (pick: object) =>
      assert.rejects(world.plan(pick), {
        code: 'HISTORY_AMBIGUOUS',
        message: /b2 \(.*uid-2\); a1 \(.*uid-1\)$/,
      });
    await assertAmbiguous({ schedule: 'nightly', clusterUid: 'uid-2' });
    await assertAmbiguous({ archived: { history: 'b2', revision: 1 } });
    await assertAmbiguous({ clusterUid: 'uid-2', untilRevision: 2 });
    assert.equal(await world.names(), 'precious', 'a cluster without a write is not a candidate');
    assert.equal(await world.names({ untilMs: world.nowMs - 4_000 }), 'precious');
    assert.equal(await world.names({ clusterUid: 'uid-2', ignoresPredecessor: true }), '');

    await world.put('new');
    await world.backUp();
    for (const pick of [{}, { untilMs: world.nowMs }, { untilRevision: 2 }]) {
      await assertAmbiguous(pick);
    }
    assert.equal(await world.names({ history: 'A1' }), 'precious');
    await assert.rejects(world.plan({ history: 'cc' }), {
      code: 'BACKUP_MISSING',
      message: /it holds b2 .*a1/,
    });
  });

  it('reports the predecessor until the cluster is restored from it', async (t) => {
    const world = aWorld(t);
    await recreateCluster(world);
    assert.equal(await world.predecessor(world.cluster), 'a1');
    [world.etcd, world.cluster] = [
      new ModelEtcd('c3', 2_000_000_000n, { precious: 'x' }),
      { uid: 'uid-2', generation: 2, parent: 'a1' },
    ];
    assert.equal(await world.predecessor(world.cluster), undefined);
    await world.backUp();
    assert.equal((await world.plan({ clusterUid: 'uid-2' })).history.id, 'c3');
    assert.equal(await world.names({ clusterUid: 'uid-2', untilRevision: 2 }), 'precious');
    await assert.rejects(world.plan(), { code: 'HISTORY_AMBIGUOUS' }, 'the store cannot tell it from a copy');
    assert.equal(await world.predecessor({ uid: 'uid-2' }), undefined);
  });

  it('has no predecessor for a cluster that adopted the volumes of the first', async (t) => {
    const world = aWorld(t);
    await world.backUp();
    assert.equal(await world.predecessor({ uid: 'uid-2', clusterId: 'a1' }), undefined);
  });
});

describe('a store that is read from another directory level', () => {
  for (const prefix of ['prod/team/demo/', '']) {
    it(`restores from "${prefix}"`, async (t) => {
      const world = aWorld(t);
      await world.startArchive();
      for (let count = 0; count < 12; count++) {
        await world.put(`k${count % 2}`, String(count));
      }
      await world.stopArchive();
      await world.index();
      for (const [name, object] of [...world.memory.objects]) {
        world.memory.objects.delete(name);
        world.memory.objects.set(name.replace(FOLDER, prefix), object);
      }
      assert.deepEqual(await world.restore({ folder: prefix }), world.etcd.keys);
    });
  }

  it('says why a snapshot is unusable', async (t) => {
    const world = aWorld(t);
    world.memory.objects.delete((await world.backUp()).stored.name);
    assert.match(summarizeStoredBackups(await world.histories())[0]?.unusableReason ?? '', /is missing/);
  });
});

it('the estimate of the highest revision covers every history, and rises with time', async (t) => {
  const world = aWorld(t);
  await world.backUp();
  world.etcd = new ModelEtcd('b2', 1_000_000_011n);
  await world.backUp();
  const estimate = () => estimateHighestRevision(world.store, [FOLDER], world.nowMs, t.signal);
  const first = await estimate();
  assert.ok(first >= 1_000_000_011);
  world.jump(60_000);
  assert.equal(await estimate(), first + 60 * 10_000);
});
