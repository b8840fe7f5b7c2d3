import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { createFolderStore } from '../../../src/adapters/backup-store/local-directory-store.ts';
import { inChunks } from '../../jobs/byte-fixtures.ts';
import { itSatisfiesStoreContract } from './store-contract.ts';
import { aStoreDirectory } from './store-directory-fixture.ts';

const NEVER = new AbortController().signal;

describe('a directory store', () => {
  itSatisfiesStoreContract(async () => createFolderStore(aStoreDirectory()));

  it("stores an object at the store's location plus the object name", async () => {
    const folder = aStoreDirectory();
    const store = createFolderStore(folder);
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
    for (const file of files) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), '');
    }
    const remainingAfter = async (olderThanMs: number) => {
      await createFolderStore(folder).removeIncompleteWrites(
        { prefix: 'team/', isOwn: (name) => name.endsWith('.db'), olderThanMs },
        NEVER,
      );
      return files.filter((file) => existsSync(join(folder, file)));
    };
    assert.deepEqual(await remainingAfter(3_600_000), files);
    assert.deepEqual(await remainingAfter(-60_000), files.slice(0, 3));
  });

  it('does not enter lost+found, which only root can read', async () => {
    const folder = aStoreDirectory();
    mkdirSync(join(folder, 'lost+found'));
    writeFileSync(join(folder, 'lost+found', '#12'), '');
    assert.deepEqual(await Array.fromAsync(createFolderStore(folder).list('', NEVER)), []);
  });

  it('rejects a name that could point outside the directory', async () => {
    const store = createFolderStore(aStoreDirectory());
    for (const name of ['../x', 'a/../../x', '/x', 'a//b', '.']) {
      await assert.rejects(store.write(name, inChunks(Buffer.of(1)), NEVER), { code: 'STORE_REFUSED' });
    }
  });
});

describe('a volume without hard links, such as Azure Files', () => {
  const unsupported = () =>
    Promise.reject(Object.assign(new Error('link'), { code: 'ENOTSUP', syscall: 'link' }));
  itSatisfiesStoreContract(async () => createFolderStore(aStoreDirectory(), unsupported));
});
