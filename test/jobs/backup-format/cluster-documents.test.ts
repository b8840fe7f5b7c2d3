import assert from 'node:assert/strict';
import { it } from 'node:test';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { readDocument, storeDocument } from '../../../src/jobs/backup-format/cluster-documents.ts';
import type { BackupKey } from '../../../src/jobs/backup-format/encryption.ts';
import { aKey, FOLDER } from '../support/backup-world.ts';
import { aMemoryStore } from '../support/memory-store.ts';

const NEVER = new AbortController().signal;
const DIRECTORY = `${FOLDER}clusters/uid-1/spec/`;

function aPlace() {
  const store = aMemoryStore();
  const at = (key: BackupKey | undefined) => ({ store, key, folder: FOLDER, clusterUid: 'uid-1' });
  return {
    store,
    write: (size: unknown, key?: BackupKey) => storeDocument(at(key), 'spec', () => ({ size }), NEVER, 0),
    read: async (key?: BackupKey) => (await readDocument(at(key), 'spec', NEVER))?.content['size'],
    names: () => [...store.objects.keys()].map((name) => name.slice(DIRECTORY.length)).toSorted(),
    put: (name: string, text: string) =>
      store.objects.set(DIRECTORY + name, { bytes: Buffer.from(text), modifiedAtMs: 0 }),
  };
}

it('adds a document only for a change, and keeps the newest three', async () => {
  const { write, read, names } = aPlace();
  for (const size of [1, 1, 3, 5, 7, 7]) {
    await write(size);
  }
  assert.deepEqual(names(), ['0000000002.json', '0000000003.json', '0000000004.json']);
  assert.equal(await read(), 7);
});

it('replaces a document that was moved to an archive class', async (t) => {
  const { store, write, names } = aPlace();
  await write(1);
  t.mock.method(store, 'read', () => Promise.reject(new StoreError('STORE_OBJECT_ARCHIVED', 'archived')));
  await write(3);
  assert.equal(names().length, 2);
});

it('reads format 1', async () => {
  const { put, read } = aPlace();
  put('0000000001.json', '{"format":1,"spec":{"size":5}}');
  assert.equal(await read(), 5);
});

it('does not let a writer without the key change an encrypted spec', async () => {
  const { write, read, put, names } = aPlace();
  const key = aKey('a');
  await write(3, key);
  await write(9);
  assert.equal(await read(key), 3);
  put(`0000000003-${key.id}.json.enc`, '{"format":1,"spec":{"size":9}}');
  await assert.rejects(read(key), { code: 'BACKUP_UNDECIPHERABLE' });
  await write(3, key);
  assert.equal(await read(key), 3, `a new document replaces the damaged one: ${names()}`);
});

it('writers with different keys do not answer each other with new documents', async () => {
  const { write, names } = aPlace();
  for (const key of [aKey('a'), aKey('b'), undefined, aKey('a'), aKey('b'), undefined]) {
    await write(3, key);
  }
  assert.equal(names().length, 3);
});

it('stores an unchanged spec again after a key rotation, so that the old key can be dropped', async () => {
  const { write, read } = aPlace();
  await write(3, aKey('old'));
  assert.equal(await read(aKey('new', 'old')), 3);
  await write(3, aKey('new', 'old'));
  assert.equal(await read(aKey('new')), 3);
});

it('rejects a document that is too large, malformed or too new', async () => {
  const { write, read, put } = aPlace();
  await assert.rejects(write('x'.repeat(400_000)), /too large/);
  for (const [text, code] of [
    [`{"format":1,"spec":{"size":"${'x'.repeat(400_000)}"}}`, 'BACKUP_DAMAGED'],
    ['{"format":1,"spec":7}', 'BACKUP_DAMAGED'],
    ['{"format":2}', 'BACKUP_TOO_NEW'],
  ] as const) {
    put('0000000001.json', text);
    await assert.rejects(read(), { code });
  }
});
