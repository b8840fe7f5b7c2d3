import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { readCatalog } from '../../../src/backup-catalog/list-stored-backups.ts';
import { allOf, inChunks } from '../../jobs/byte-fixtures.ts';
import { BackupWorld } from '../../jobs/support/backup-world.ts';
import { seededBytes } from '../../support/test-seed.ts';

const NEVER = new AbortController().signal;

/** Registers the tests that every store must pass. `open` returns an empty store with its own path. */
export function itSatisfiesStoreContract(open: (t: TestContext) => Promise<BackupStoreClient>): void {
  const names = async (store: BackupStoreClient, prefix = '', after?: string): Promise<readonly string[]> =>
    (await Array.fromAsync(store.list(prefix, NEVER, after))).map(({ name }) => name);

  it('returns the stored data, for small and multipart objects', async (t) => {
    const store = await open(t);
    for (const length of [0, 10, 12_000_000]) {
      const bytes = seededBytes(length);
      await store.write(`a/${length}.db`, inChunks(bytes, 60_000), NEVER);
      assert.ok(bytes.equals(await allOf(await store.read(`a/${length}.db`, NEVER))), `${length} bytes`);
    }
    await store.close();
  });

  it('lists by prefix, with sizes, and removes', async (t) => {
    const store = await open(t);
    for (const name of ['x/1.db', 'x/2.db', 'y/1.db']) {
      await store.write(name, inChunks(Buffer.from(name)), NEVER);
    }
    assert.deepEqual(await names(store), ['x/1.db', 'x/2.db', 'y/1.db']);
    assert.deepEqual(await names(store, 'x/'), ['x/1.db', 'x/2.db']);
    const [first] = await Array.fromAsync(store.list('y/', NEVER));
    assert.equal(first?.bytes, 6);
    assert.ok(Math.abs(Date.now() - (first?.modifiedAtMs ?? 0)) < 60_000);
    await store.remove('x/1.db', NEVER);
    await store.remove('x/1.db', NEVER);
    assert.deepEqual(await names(store, 'x/'), ['x/2.db']);
    await store.close();
  });

  it('lists the children of a directory, and everything below a prefix', async (t) => {
    const store = await open(t);
    const all = ['a0', 'a1-b/x', 'a1.2/x', 'a1/b.c', 'a1/b/c/1', 'a1/b/c/2', 'a1/b/d/1', 'a10/x', 'b/x'];
    for (const name of all.toReversed()) {
      await store.write(name, inChunks(Buffer.of(1)), NEVER);
    }
    for (const [directory, expected] of Object.entries({
      '': ['a0', 'a1-b/', 'a1.2/', 'a1/', 'a10/', 'b/'],
      'a1/': ['a1/b.c', 'a1/b/'],
      'a1/b/': ['a1/b/c/', 'a1/b/d/'],
      'a0/': [],
      'none/': [],
    })) {
      const children = await Array.fromAsync(store.listChildren(directory, NEVER), ({ name }) => name);
      assert.deepEqual(children.toSorted(), expected, directory);
      const below = all.filter((name) => name.startsWith(directory));
      assert.deepEqual((await names(store, directory)).toSorted(), below, directory);
    }
    await store.close();
  });

  it('sorts names of one form, starts after any name of that form, and can be stopped early', async (t) => {
    const store = await open(t);
    const all = ['s/1/1/10', 's/1/1/12', 's/1/3/30', 's/3/1/50', 's/3/1/52', 's/3/5/70'];
    for (const name of [...all.toReversed(), 'r/9/9/99', 't/0/0/00']) {
      await store.write(name, inChunks(Buffer.of(1)), NEVER);
    }
    const unused = ['s/', 's/0/9/0', 's/1/1/1', 's/1/1/11', 's/1/2/2', 's/2/0/4', 's/3/5/7', 's/4/0/8'];
    for (const prefix of ['s/', 's/3/1/']) {
      for (const after of [undefined, ...all, ...unused]) {
        const expected = all.filter((name) => name.startsWith(prefix) && name > (after ?? ''));
        assert.deepEqual(await names(store, prefix, after), expected, `prefix ${prefix}, after ${after}`);
      }
    }
    for await (const { name } of store.list('s/', NEVER, 's/1/1/12')) {
      assert.equal(name, 's/1/3/30');
      break;
    }
    await store.close();
  });

  it('finds clusters with similar names, and restores a continuous backup to a time', async (t) => {
    const world = new BackupWorld();
    t.after(() => world.stopArchive());
    world.store = await open(t);
    for (const [namespace, name] of [
      ['team', 'demo-events'],
      ['team-eu', 'demo'],
      ['cafe', 'segments'],
      ['team', 'demo'],
    ] as const) {
      world.place = { namespace, name };
      await world.backUp();
    }
    await world.startArchive();
    for (let count = 0; count < 12; count++) {
      await world.put('counter', String(count));
    }
    const [untilMs, keys] = [world.nowMs - 1, world.etcd.keys];
    await world.put('later');
    await world.stopArchive();
    await world.index();
    world.etcd = world.etcd.rolledBackTo(3n);
    await world.backUp();

    const { histories } = await readCatalog(world.store, '', NEVER);
    assert.deepEqual(
      histories.map(({ folder, id, snapshots }) => `${folder}${id} ${snapshots.length}`),
      [
        'cafe/segments/a1 1',
        'team-eu/demo/a1 1',
        'team/demo-events/a1 1',
        'team/demo/a1 2',
        'team/demo/a1.2 1',
      ],
    );
    assert.deepEqual(await world.restore({ untilMs }), keys);
    await world.store.close();
  });

  it('never overwrites an existing object, small or large', async (t) => {
    const store = await open(t);
    for (const length of [10, 12_000_000]) {
      const name = `${length}.db`;
      const first = seededBytes(length);
      await store.write(name, inChunks(first, 60_000), NEVER);
      const again = store.write(name, inChunks(seededBytes(length), 60_000), NEVER);
      await assert.rejects(again, { code: 'STORE_OBJECT_EXISTS' });
      assert.ok(first.equals(await allOf(await store.read(name, NEVER))));
    }
    await store.close();
  });

  it('does not expose a partially written object', async (t) => {
    const store = await open(t);
    async function* broken(): AsyncGenerator<Uint8Array, void, undefined> {
      yield* inChunks(seededBytes(12_000_000), 60_000);
      throw new Error('the member is gone');
    }
    await assert.rejects(store.write('part.db', broken(), NEVER), /the member is gone/);
    assert.deepEqual(await names(store), []);
    await store.removeIncompleteWrites({ prefix: '', isOwn: () => true, olderThanMs: 0 }, NEVER);
    await store.close();
  });

  it('reports a missing object before the stream is read', async (t) => {
    const store = await open(t);
    await assert.rejects(store.read('nothing.db', NEVER), { code: 'STORE_OBJECT_MISSING' });
    await store.close();
  });
}

/** Writes, lists, reads and deletes one object. */
export async function assertRoundTrip(store: BackupStoreClient): Promise<void> {
  const list = async () => (await Array.fromAsync(store.list('trip/', NEVER))).map(({ name }) => name);
  await store.write('trip/a.db', inChunks(Buffer.from('data')), NEVER);
  assert.deepEqual(await list(), ['trip/a.db']);
  assert.equal((await allOf(await store.read('trip/a.db', NEVER))).toString(), 'data');
  await store.remove('trip/a.db', NEVER);
  assert.deepEqual(await list(), []);
}
