import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { allOf, inChunks } from '../../jobs/byte-fixtures.ts';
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

  it('lists in the order of full names, after any name, and can be stopped early', async (t) => {
    const store = await open(t);
    const all = [
      'a0',
      'a1-b',
      'a1.2/x',
      'a1/b.c',
      'a1/b/c/1',
      'a1/b/c/2',
      'a1/b/d/1',
      'a1/x',
      'a10/x',
      'b/x',
    ];
    for (const name of all.toReversed()) {
      await store.write(name, inChunks(Buffer.of(1)), NEVER);
    }
    const unused = [
      '',
      '0',
      'a1',
      'a1.',
      'a1/',
      'a1/b',
      'a1/b/',
      'a1/b/c/15',
      'a1/b/cc/1',
      'a1/~',
      'a2/x',
      'z',
    ];
    for (const prefix of ['', 'a1', 'a1/', 'a1/b/c/', 'a0/', 'none/']) {
      for (const after of [undefined, ...all, ...unused]) {
        const expected = all.filter((name) => name.startsWith(prefix) && name > (after ?? ''));
        assert.deepEqual(await names(store, prefix, after), expected, `prefix ${prefix}, after ${after}`);
      }
    }
    for await (const { name } of store.list('a1/', NEVER, 'a1/b/c/1')) {
      assert.equal(name, 'a1/b/c/2');
      break;
    }
    await store.close();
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
