/** Tests which history, revision and snapshot a restore selects, and when the restore is rejected. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { describe, it } from 'node:test';
import { predecessorOf } from '../../src/backup-catalog/backup-history-lineage.ts';
import { summaryOf } from '../../src/backup-catalog/summarize-stored-backups.ts';
import { aKey, BackupWorld } from '../jobs/support/backup-world.ts';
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

  it('of a schedule without an archive is its own newest backup, not a safety backup', async (t) => {
    const world = aWorld(t);
    await world.put('good');
    await world.backUp();
    await world.put('mistake');
    await world.backUp(null);
    assert.equal(await world.names({ schedule: 'nightly' }), 'good');
    assert.equal(await world.names(), 'good mistake');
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
    assert.equal(await world.names({ untilRevision: 500 }), 'old');
  });
});

describe('a store with the backups of two clusters with the same name', () => {
  it('rejects an ambiguous restore, lists both histories, and restores the selected history', async (t) => {
    const world = aWorld(t);
    await recreateCluster(world);
    for (const pick of [
      {},
      { schedule: 'nightly' },
      { untilMs: Date.parse('2099-01-01') },
      { untilRevision: 2 },
    ]) {
      await assert.rejects(world.plan(pick), {
        code: 'HISTORY_AMBIGUOUS',
        message: /b2 \(.*uid-2\); a1 \(.*uid-1\)$/,
      });
    }
    assert.equal(await world.names({ history: 'A1' }), 'precious');
    assert.equal(await world.names({ untilMs: world.nowMs - 4_000 }), 'precious');
    assert.equal(await world.names({ clusterUid: 'uid-2' }), '');
    await assert.rejects(world.plan({ history: 'cc' }), {
      code: 'BACKUP_MISSING',
      message: /it holds b2 .*a1/,
    });
  });

  it('reports the predecessor until the cluster is restored from it', async (t) => {
    const world = aWorld(t);
    await recreateCluster(world);
    assert.equal(predecessorOf(await world.histories(), world.cluster)?.id, 'a1');
    [world.etcd, world.cluster] = [
      new ModelEtcd('c3', 1_000n, { precious: 'x' }),
      { uid: 'uid-2', generation: 2, parent: 'a1' },
    ];
    assert.equal(predecessorOf(await world.histories(), world.cluster), undefined);
    await world.backUp();
    assert.equal((await world.plan()).history.id, 'c3');
    assert.equal(predecessorOf(await world.histories(), { uid: 'uid-2' }), undefined);
  });

  it('has no predecessor for a cluster that adopted the volumes of the first', async (t) => {
    const world = aWorld(t);
    await world.backUp();
    assert.equal(predecessorOf(await world.histories(), { uid: 'uid-2', clusterId: 'a1' }), undefined);
  });
});

describe('a point in time', () => {
  it('is exact while the archive ran', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.pass(60);
    const untilMs = world.nowMs - 1;
    await world.put('b');
    assert.equal(await world.names({ untilMs }), 'a');
    assert.equal(await world.names({ untilRevision: 3 }), 'a b');
  });

  it('inside an outage is rejected with the revisions on both sides, which can be restored', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('early');
    await world.stopArchive();
    await world.put('acknowledged');
    const untilMs = world.nowMs;
    await world.put('mistake');
    await world.startArchive();
    await assert.rejects(world.plan({ untilMs }), {
      code: 'POINT_MISSING',
      message: /between revision 2 \(.*\) and revision 4 \(/,
    });
    assert.equal(await world.names({ untilRevision: 3 }), 'acknowledged early');
    assert.partialDeepStrictEqual(summaryOf(await world.histories())[0]?.gaps, [
      { from: { revision: 2 }, to: { revision: 4 }, cause: 'TimesUnknown' },
    ]);
  });

  it('inside a gap is rejected with the revisions on both sides', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.stopArchive();
    await world.put('b');
    const untilMs = world.nowMs;
    await world.put('c');
    world.etcd.compactRevision = world.etcd.put('d', 'x');
    await world.startArchive();
    await assert.rejects(world.plan({ untilMs }), { message: /between revision 2 \(.*\) and revision 5 \(/ });
    await assert.rejects(world.plan({ untilRevision: 3 }), {
      message: /restore revision 2 \(.*\) or revision 5 \(/,
    });
    await assert.rejects(world.plan({ untilMs: 1 }), { message: /no backup from before 1970.*a1/ });
  });

  it('after the last change needs the confirmation of the archive', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    const revision = await world.put('a');
    await world.pass(30);
    const untilMs = world.nowMs - 10_000;
    await assert.rejects(world.plan({ untilMs }), {
      message: /the archive ends at revision 2 .*restore revision 2$/,
    });
    const archived = { history: 'a1', revision, timeMs: world.state.confirmedAtMs ?? 0 };
    assert.equal(await world.names({ untilMs, archived }), 'a');
  });

  it('does not resolve to the base snapshot of an archive that never stored a change', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.stopArchive();
    await world.put('acknowledged');
    await assert.rejects(world.plan({ untilMs: world.nowMs }), { code: 'POINT_MISSING' });
  });

  it('has older snapshots as fallbacks, because a snapshot can contain more revisions than its name states', async (t) => {
    const world = aWorld(t);
    await world.startArchive();
    await world.put('a');
    await world.backUp();
    await world.put('b');
    const { routes } = await world.plan();
    assert.deepEqual(
      routes.map(({ snapshot, segments }) => [snapshot.revision, segments.length]),
      [
        [2, 1],
        [1, 2],
      ],
    );
  });
});
