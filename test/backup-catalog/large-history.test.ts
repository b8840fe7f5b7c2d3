/** The cost of each task in a history with many segments, counted in listed and read objects. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import { countOf, segmentNameOf } from '../../src/backup-catalog/segment-names.ts';
import { summarizeStoredBackups } from '../../src/backup-catalog/summarize-stored-backups.ts';
import { encodeChange, encodeHeader } from '../../src/jobs/backup-format/change-segment-codec.ts';
import { BackupWorld, FOLDER } from '../jobs/support/backup-world.ts';

const SEGMENTS = 20_000;

/** Returns a world with one snapshot and many segments, as an archive of this layout would have left them. */
async function aLargeHistory(layout: 2 | 3) {
  const world = new BackupWorld();
  const { etcd, memory } = world;
  await world.backUp('nightly', undefined, true);
  const startMs = world.nowMs;
  for (let count = 0; count < SEGMENTS; count++) {
    const [revision, seenAtMs] = [etcd.put('key', String(count)), startMs + count * 1_000];
    const events = [
      { kind: 'put', key: Buffer.from('key'), value: Buffer.from(String(count)), lease: 0n },
    ] as const;
    const content = [encodeHeader(etcd.clusterId), encodeChange({ revision, seenAtMs, events, leases: [] })];
    const name = segmentNameOf(`${FOLDER}a1/`, {
      first: revision,
      last: revision,
      lastSeenAtMs: seenAtMs,
      isLate: false,
      keyId: null,
    });
    const object = { bytes: zstdCompressSync(Buffer.concat(content)), modifiedAtMs: seenAtMs };
    memory.objects.set(layout === 2 ? name.replace(/segments\/\d+\/\d+/, 'changes') : name, object);
  }
  world.nowMs = startMs + SEGMENTS * 1_000;
  let requests = 0;
  world.store = {
    ...memory,
    read: (...args) => {
      requests += 1;
      return memory.read(...args);
    },
    list: async function* (...args) {
      for await (const object of memory.list(...args)) {
        requests += 1;
        yield object;
      }
    },
  };
  const costOf = async (work: () => Promise<unknown>): Promise<number> => {
    requests = 0;
    await work();
    return requests;
  };
  return { world, startMs, costOf };
}

for (const layout of [2, 3] as const) {
  describe(`a large history of layout ${layout}`, () => {
    it('gets a backup, and is continued without a gap, before it has an index', async (t) => {
      const { world, costOf } = await aLargeHistory(layout);
      t.after(() => world.stopArchive());
      assert.ok((await costOf(() => world.backUp())) < SEGMENTS / 4);
      await world.put('while away');
      await world.startArchive();
      await world.waitForNotification('listed');
      assert.ok(world.notifications.every(({ kind }) => kind !== 'needs-snapshot'));
      assert.partialDeepStrictEqual(summarizeStoredBackups(await world.histories()), [
        { id: 'a1', ranges: [{ from: { revision: 1 }, to: { revision: SEGMENTS + 2 } }] },
      ]);
      assert.equal(world.state.segments, SEGMENTS + 1);
    });

    it('shows a rollback before it has an index', async () => {
      const { world } = await aLargeHistory(layout);
      world.etcd = world.etcd.rolledBackTo(world.etcd.revision - 2n);
      for (const key of ['a', 'b', 'c']) {
        world.etcd.put(key, 'x');
      }
      assert.equal((await world.backUp()).cluster.timeline, 2);
    });

    it('is indexed by retention, which deletes nothing, and is then cheap to list and to restore', async () => {
      const { world, startMs, costOf } = await aLargeHistory(layout);
      const before = summarizeStoredBackups(await world.histories());
      const objects = world.memory.objects.size;
      assert.deepEqual(await world.prune({}), { removed: [], refused: undefined });
      assert.equal(world.memory.objects.size, objects + 1);
      assert.deepEqual(summarizeStoredBackups(await world.histories()), before);
      assert.equal(countOf((await world.histories())[0]?.segments ?? []), SEGMENTS);
      assert.ok((await costOf(() => world.histories())) < 2_100);
      assert.ok((await costOf(() => world.prune({}))) < 2_100);
      assert.deepEqual(await world.restore({ untilMs: startMs + 1_234_500 }), { key: '1234' });
      assert.ok((await costOf(() => world.plan({ untilMs: startMs + 12_345_500 }))) < 3_200);
    });
  });
}

describe('an index', () => {
  it('is not needed: a damaged one is ignored and replaced', async () => {
    const { world } = await aLargeHistory(3);
    await world.prune({});
    const [
      {
        indexNames: [name = ''],
      } = assert.fail(),
    ] = await world.histories();
    world.memory.objects.set(name, { bytes: Buffer.from('damaged'), modifiedAtMs: 0 });
    assert.equal((await world.plan()).revision, world.etcd.revision);
    await world.prune({});
    assert.notEqual((await world.histories())[0]?.index, undefined);
  });

  it('does not hide from a restore that a segment has been lost since', async () => {
    const { world } = await aLargeHistory(3);
    await world.prune({});
    world.memory.objects.delete(
      [...world.memory.objects.keys()].find((name) => name.includes('0050-0')) ?? '',
    );
    assert.deepEqual(await world.restore({ untilRevision: 49 }), { key: '47' });
    await assert.rejects(world.restore({ untilRevision: 60 }), {
      code: 'CHANGES_UNREADABLE',
      message: /revision 49 or earlier/,
    });
  });

  it('does not hide the segments that an earlier release stores after a rollback of quorate', async () => {
    const { world } = await aLargeHistory(3);
    await world.prune({});
    await world.put('old release');
    await world.startArchive();
    await world.stopArchive();
    const [name, object] =
      [...world.memory.objects].findLast(([each]) => each.includes('/segments/')) ?? assert.fail();
    world.memory.objects.delete(name);
    world.memory.objects.set(name.replace(/segments\/\d+\/\d+/, 'changes'), object);
    assert.equal((await world.plan()).revision, world.etcd.revision);
  });

  it('saves reading the manifests', async () => {
    const world = new BackupWorld();
    for (let count = 0; count < 40; count++) {
      await world.backUp();
    }
    await world.prune({});
    const names: string[] = [];
    world.store = {
      ...world.memory,
      read: (name, signal) => (names.push(name) ? world.memory.read(name, signal) : assert.fail()),
    };
    assert.equal((await world.histories())[0]?.snapshots.length, 40);
    assert.deepEqual(names, [`${FOLDER}a1/catalog/9999999999.json.zst`]);
  });
});
