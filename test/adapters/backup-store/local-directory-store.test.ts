import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { link } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import {
  createLocalDirectoryStore,
  listDirectory,
} from '../../../src/adapters/backup-store/local-directory-store.ts';
import { inChunks } from '../../jobs/byte-fixtures.ts';
import { itSatisfiesStoreContract } from './store-contract.ts';
import { aStoreDirectory } from './store-directory-fixture.ts';

const NEVER = new AbortController().signal;

function createFiles(folder: string, files: readonly string[]): void {
  for (const file of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
}

describe('a directory store', () => {
  itSatisfiesStoreContract(async () => createLocalDirectoryStore(aStoreDirectory()));

  it("stores an object at the store's location plus the object name", async () => {
    const folder = aStoreDirectory();
    const store = createLocalDirectoryStore(folder);
    await store.write('a/b', inChunks(Buffer.from('c')), NEVER);
    assert.equal(readFileSync(`${store.place}a/b`, 'utf8'), 'c');
  });

  it('removes only old partial files that belong to quorate', async () => {
    const folder = aStoreDirectory();
    const part = `.${crypto.randomUUID()}.part`;
    const files = [
      `other/ours.db${part}`,
      'team/download.part',
      `team/notes.txt${part}`,
      `team/ours.db${part}`,
    ];
    createFiles(folder, files);
    const remainingAfter = async (olderThanMs: number) => {
      await createLocalDirectoryStore(folder).removeIncompleteWrites(
        { prefix: 'team/', isOwn: (name) => name.endsWith('.db'), olderThanMs },
        NEVER,
      );
      return files.filter((file) => existsSync(join(folder, file)));
    };
    assert.deepEqual(await remainingAfter(3_600_000), files);
    assert.deepEqual(await remainingAfter(-60_000), files.slice(0, 3));
  });

  it('removes the partial file of a deeply nested object, without searching the segments', async () => {
    const folder = aStoreDirectory();
    const store = createLocalDirectoryStore(folder);
    const part = `.${crypto.randomUUID()}.part`;
    createFiles(folder, [`team/demo/1/snapshots/old.db${part}`, `team/demo/1/changes/old${part}`]);
    const seen: string[] = [];
    async function* cleanUpWhileWriting(): AsyncGenerator<Uint8Array> {
      const isOwn = (name: string) => seen.push(name) > 0;
      await store.removeIncompleteWrites({ prefix: 'team/demo/', isOwn, olderThanMs: -60_000 }, NEVER);
      yield Buffer.of(1);
    }
    await assert.rejects(store.write('team/demo/1/changes/0/1/new', cleanUpWhileWriting(), NEVER));
    assert.deepEqual(seen.toSorted(), ['team/demo/1/changes/0/1/new', 'team/demo/1/snapshots/old.db']);
    assert.equal(existsSync(join(folder, 'team/demo/1/snapshots')), false);
  });

  it('removes directories that became empty, but not its own directory', async () => {
    const folder = aStoreDirectory();
    const store = createLocalDirectoryStore(folder);
    createFiles(folder, ['a/b/c/1', 'a/2']);
    await store.remove('a/b/c/1', NEVER);
    assert.deepEqual(readdirSync(join(folder, 'a')), ['2']);
    await store.remove('a/2', NEVER);
    assert.deepEqual(readdirSync(folder), []);
  });

  it('completes a write whose directory a concurrent deletion removes', async () => {
    let links = 0;
    const store = createLocalDirectoryStore(aStoreDirectory(), (temporary, path) => {
      if (++links === 1) {
        rmdirSync(dirname(String(path)));
      }
      return link(temporary, path);
    });
    await store.write('a/b/c/d/e', inChunks(Buffer.of(1)), NEVER);
    assert.equal(existsSync(`${store.place}a/b/c/d/e`), true);
  });

  it('reads a directory only when the listing reaches it', async () => {
    const folder = aStoreDirectory();
    createFiles(folder, ['a/1', 'b/1']);
    const names: string[] = [];
    for await (const { name } of createLocalDirectoryStore(folder).list('', NEVER)) {
      names.push(name);
      createFiles(folder, ['b/2']);
    }
    assert.deepEqual(names, ['a/1', 'b/1', 'b/2']);
  });

  it('lists a directory that has more entries than one pass keeps', async () => {
    const folder = aStoreDirectory();
    const files = Array.from({ length: 100 }, (_, index) => (index % 7 === 0 ? `${index}/x` : `${index}`));
    createFiles(folder, files);
    for (const namesMax of [1, 4, 99, 100]) {
      const objects = await Array.fromAsync(listDirectory(folder, { prefix: '', namesMax }, NEVER));
      assert.deepEqual(
        objects.map(({ name }) => name),
        files.toSorted(),
      );
    }
  });

  it('lists nothing outside its directory', async () => {
    const folder = aStoreDirectory();
    createFiles(folder, ['store/a', 'other/a']);
    for (const prefix of ['../', '../other/', './', '/']) {
      assert.deepEqual(
        await Array.fromAsync(createLocalDirectoryStore(join(folder, 'store')).list(prefix, NEVER)),
        [],
      );
    }
  });

  it('does not enter lost+found, which only root can read', async () => {
    const folder = aStoreDirectory();
    mkdirSync(join(folder, 'lost+found'));
    writeFileSync(join(folder, 'lost+found', '#12'), '');
    assert.deepEqual(await Array.fromAsync(createLocalDirectoryStore(folder).list('', NEVER)), []);
  });

  it('rejects a name that could point outside the directory', async () => {
    const store = createLocalDirectoryStore(aStoreDirectory());
    for (const name of ['../x', 'a/../../x', '/x', 'a//b', '.']) {
      await assert.rejects(store.write(name, inChunks(Buffer.of(1)), NEVER), { code: 'STORE_REFUSED' });
    }
  });
});

describe('a volume without hard links, such as Azure Files', () => {
  const unsupported = () =>
    Promise.reject(Object.assign(new Error('link'), { code: 'ENOTSUP', syscall: 'link' }));
  itSatisfiesStoreContract(async () => createLocalDirectoryStore(aStoreDirectory(), unsupported));
});
