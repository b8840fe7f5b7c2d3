/** Sequences in which a reader once guessed the history. Each runs with a recorded lineage, and as an earlier release stored it. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { isUsable } from '../../src/backup-catalog/backup-revision-history.ts';
import { isIndexName, nextIndexOf, writeIndex } from '../../src/backup-catalog/history-index.ts';
import { writeTakeover } from '../../src/backup-catalog/takeover-marks.ts';
import { chooseSnapshotAndChanges } from '../../src/jobs/restore/choose-snapshot-and-changes.ts';
import { takeOver } from '../../src/jobs/restore/take-over.ts';
import type { EtcdId } from '../../src/model/member.ts';
import {
  lineageAfter,
  lineageOf,
  type Replacement,
  type RestoreRecord,
} from '../../src/model/restore-progress-record.ts';
import { timestampOf } from '../../src/runtime/timestamp.ts';
import { BackupWorld, FOLDER } from '../jobs/support/backup-world.ts';
import { ModelEtcd } from '../jobs/support/model-etcd.ts';
import { aRunningArchive } from '../jobs/support/running-archive.ts';

const NEVER = new AbortController().signal;
const RESTORED = 2_000_000_000n;

for (const isRecorded of [true, false]) {
  describe(isRecorded ? 'with a recorded lineage' : 'in a store without lineage', () => {
    /** Lets another cluster write the key `id`, and backs it up. */
    async function start(
      world: BackupWorld,
      id: string,
      cluster: BackupWorld['cluster'],
      replaces: Replacement[] = [],
    ) {
      world.jump(3_600_000);
      world.etcd = new ModelEtcd(id, cluster.parent ? RESTORED : 1n);
      world.cluster = { ...cluster, ...(isRecorded && { replaces }) };
      await world.put(id);
      await world.backUp();
    }

    async function aProductionCluster(): Promise<BackupWorld> {
      const world = new BackupWorld();
      await start(world, 'a1', { uid: 'production', generation: 1 });
      return world;
    }

    const replacing = ({ nowMs }: BackupWorld, more = {}) => [
      { id: 'a1' as EtcdId, since: timestampOf(nowMs), ...more },
    ];
    const mark = (world: BackupWorld) =>
      writeTakeover(
        world.store,
        FOLDER,
        { clusterID: 'a1', time: timestampOf(world.nowMs), revision: 2 },
        'a test',
        NEVER,
      );

    it('a copy never stands for the original, and the refusal has a command for each', async () => {
      const world = await aProductionCluster();
      await start(world, 'c3', { uid: 'exercise', generation: 1, parent: 'a1' });
      assert.equal(await world.names({ clusterUid: 'production' }), 'a1');
      assert.equal(await world.names({ clusterUid: 'exercise' }), 'c3');
      assert.equal(await world.predecessor({ uid: 'production' }), undefined);
      const deps = { store: world.store, key: undefined, selectWith: 'restore --history ' };
      await assert.rejects(
        chooseSnapshotAndChanges(deps, { kind: 'newest', folder: FOLDER }, world.nowMs, NEVER),
        {
          code: 'HISTORY_AMBIGUOUS',
          message: /c3 .*restored from a1.*`restore --history c3`; a1 .*`restore --history a1`$/,
        },
      );
    });

    it('a rebuilt first site does not disturb the successor', async () => {
      const world = await aProductionCluster();
      await mark(world);
      await start(
        world,
        'b2',
        { uid: 'successor', generation: 1, parent: 'a1' },
        replacing(world, { isTakeover: true }),
      );
      [world.etcd, world.cluster] = [new ModelEtcd('e5'), { uid: 'rebuilt', generation: 1 }];
      await world.backUp();
      assert.equal(await world.names(), 'b2');

      await world.put('e5');
      await world.backUp();
      assert.equal(await world.predecessor({ uid: 'successor' }), undefined);
      assert.equal(await world.predecessor({ uid: 'rebuilt' }), 'b2');
      assert.equal(await world.names({ clusterUid: 'successor' }), 'b2');
      assert.equal(await world.names({ untilRevision: Number(RESTORED) + 1 }), 'b2');
    });

    it('every request that can mean the missing successor is refused', async () => {
      const world = await aProductionCluster();
      const beforeMs = world.nowMs;
      world.jump(60_000);
      await mark(world);
      for (const pick of [
        {},
        { clusterUid: 'production' },
        { untilRevision: Number(RESTORED) },
        { untilRevision: 2 },
        { untilMs: world.nowMs },
      ]) {
        await assert.rejects(world.plan(pick), { code: 'HISTORY_AMBIGUOUS', message: /took over from/ });
      }
      assert.equal(await world.names({ untilMs: beforeMs }), 'a1');
      assert.match((await world.plan({ history: 'a1' })).remark ?? '', /took over from/);
    });

    it('a time or a revision whose backup has expired is not taken from another history', async () => {
      const world = await aProductionCluster();
      await start(world, 'b2', { uid: 'production', generation: 2, parent: 'a1' }, replacing(world));
      const untilMs = world.nowMs;
      await world.put('later');
      await world.backUp();
      await world.prune({ maxBackups: 1 });
      await assert.rejects(world.plan({ untilMs }), { code: 'POINT_MISSING' });
      assert.match((await world.plan({ history: 'a1' })).remark ?? '', /a1 was replaced.* b2 /);

      await start(world, 'd4', { uid: 're-created', generation: 1 });
      await world.put('later');
      await world.backUp();
      await world.prune({ maxBackups: 1 });
      await assert.rejects(world.plan({ untilRevision: 2 }), { code: 'HISTORY_AMBIGUOUS' });
    });

    it('a time before the first backup of a cluster is not taken from its source', async () => {
      const world = await aProductionCluster();
      const earlierMs = world.nowMs - 1_000;
      await world.pass(10);
      const created = isRecorded && { createdAt: timestampOf(world.nowMs) };
      const untilMs = world.nowMs + 60_000;
      await start(world, 'b2', { uid: 'restored', generation: 1, parent: 'a1', ...created });
      assert.equal(await world.names({ clusterUid: 'restored', untilMs: earlierMs }), 'a1');
      await assert.rejects(world.plan({ clusterUid: 'restored', untilMs }), { code: 'POINT_MISSING' });
      if (isRecorded) {
        await assert.rejects(world.plan({ untilMs }), { code: 'HISTORY_AMBIGUOUS' });
      }
    });

    it('a history with only a safety backup links the histories around it', async () => {
      const world = await aProductionCluster();
      world.etcd = new ModelEtcd('b2', RESTORED);
      world.cluster = { uid: 'production', generation: 2, parent: 'a1' };
      await world.safetyBackUp();
      await start(world, 'c3', { uid: 'production', generation: 3 }, replacing(world, { id: 'b2' }));
      assert.equal(await world.names({ clusterUid: 'production' }), 'c3');
    });

    it('a mark that has expired still counts while the old cluster has a backup from its time', async () => {
      const world = await aProductionCluster();
      await mark(world);
      await world.backUp();
      world.memory.objects.delete(
        [...world.memory.objects.keys()].find((name) => name.includes('/takeover/')) ?? '',
      );
      await assert.rejects(world.plan(), { message: /took over from/ });
    });
  });
}

it('a restore in place takes over from a predecessor, and never from its own cluster', async () => {
  const world = new BackupWorld();
  world.cluster = { uid: 'deleted', generation: 1, replaces: [] };
  await world.put('a1');
  const manifest = await world.backUp();
  const request = { author: 'a test', specDigest: '', time: timestampOf(world.nowMs) };
  const restored = { manifest, revision: 2 };
  assert.deepEqual(await takeOver(world.store, restored, { ...request, ownUid: 'deleted' }, NEVER), []);

  const replaces = await takeOver(world.store, restored, { ...request, ownUid: 'new' }, NEVER);
  const transaction = { kind: 'Replace', from: { clusterId: 'e5' }, since: request.time };
  const lineage = lineageAfter({} as never, transaction as never, { parent: 'a1', replaces } as never);
  [world.etcd, world.cluster] = [new ModelEtcd('b2', RESTORED), { uid: 'new', generation: 2, ...lineage }];
  await world.put('b2');
  await world.backUp();
  assert.equal(await world.names(), 'b2');
});

it('does not use the manifests in an index of an earlier release, which lack the lineage', async (t) => {
  const world = await aRunningArchive(t);
  await world.put('a');
  await world.put('b');
  await world.stopArchive();
  const [history = assert.fail()] = await world.histories();
  await writeIndex(
    world.store,
    history,
    nextIndexOf(history, { floor: 0n, margin: 1 }) ?? assert.fail(),
    NEVER,
  );

  const [name, object] = [...world.memory.objects].find(([each]) => isIndexName(each)) ?? assert.fail();
  const earlier = JSON.stringify(JSON.parse(String(zstdDecompressSync(object.bytes))), (key, value) =>
    ['layout', 'isBase'].includes(key) ? undefined : value,
  );
  world.memory.objects.set(name, { ...object, bytes: zstdCompressSync(earlier) });
  assert.equal((await world.histories())[0]?.snapshots.find(isUsable)?.manifest.isBase, true);
});

it('the lineage is unknown only if an earlier release has restored the cluster', () => {
  const finished = { outcome: 'Completed', data: { clusterId: 'b2', parent: 'a1' } };
  const replaces = [{ id: 'a1', since: '2026-03-01T12:00:00Z' }];
  const of = (record: object, id: string) =>
    lineageOf({ history: [], ...record } as unknown as RestoreRecord, id);
  assert.deepEqual(lineageOf(undefined, 'a1'), { replaces: [] });
  assert.deepEqual(of({ history: [{ outcome: 'Completed', reason: 'KeysFinished' }] }, 'a1'), {
    replaces: [],
  });
  assert.deepEqual(of({ history: [finished] }, 'b2'), { parent: 'a1' });
  assert.deepEqual(of({ history: [finished], lineage: { clusterId: 'b2', replaces } }, 'b2'), { replaces });
  assert.deepEqual(of({ history: [finished], lineage: { clusterId: 'b2', replaces } }, 'c3'), {
    replaces: [],
  });
  const active = { from: { clusterId: 'b2' }, since: '2026-03-02T12:00:00Z', offered: [{ clusterId: 'c3' }] };
  assert.deepEqual(of({ active, lineage: { clusterId: 'b2', replaces } }, 'c3'), {
    replaces: [...replaces, { id: 'b2', since: active.since }],
  });
});
