import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { createLocalDirectoryStore } from '../../../src/adapters/backup-store/local-directory-store.ts';
import { formatManifest, parseManifest } from '../../../src/backup-catalog/manifest.ts';
import { type SnapshotOrigin, storeSnapshot } from '../../../src/jobs/backup/store-snapshot.ts';
import { type BackupKey, parseBackupKey } from '../../../src/jobs/backup-format/encryption.ts';
import { readSnapshot } from '../../../src/jobs/restore/download-snapshot.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import { aStoreDirectory } from '../../adapters/backup-store/store-directory-fixture.ts';
import { seededBytes } from '../../support/test-seed.ts';
import { allOf, aSnapshot, flipped, inChunks } from '../byte-fixtures.ts';

const NEVER = new AbortController().signal;
const ORIGIN: SnapshotOrigin = {
  takenAt: '2026-01-02T03:04:05Z',
  cluster: { name: 'demo', namespace: 'team', uid: 'uid-1', id: 'cdf818194e3a8c32' as EtcdId, generation: 1 },
  schedule: null,
  etcd: {
    version: '3.6.16',
    memberId: '8e9e05c52164694d' as EtcdId,
    revision: 17,
    hash: { value: 1_234, revision: 16, compactRevision: 3 },
  },
};

const aKey = (): BackupKey => {
  const key = parseBackupKey(seededBytes(32).toString('base64'));
  assert.ok('bytes' in key);
  return key;
};

/** Stores a snapshot, and returns it with its store and directory. */
async function stored(key: BackupKey | undefined, compression: 'none' | 'zstd' = 'zstd') {
  const folder = aStoreDirectory();
  const store = createLocalDirectoryStore(folder);
  const snapshot = aSnapshot();
  const progress: number[] = [];
  const deps = { store, key, compression, onProgress: (bytes: number) => void progress.push(bytes) };
  const manifest = await storeSnapshot(deps, 'demo/1', inChunks(snapshot), ORIGIN, NEVER);
  return { folder, store, snapshot, manifest, progress };
}

describe('a stored snapshot', () => {
  it('is read back unchanged using only its manifest, with any compression and encryption', async () => {
    for (const key of [undefined, aKey()]) {
      for (const compression of ['none', 'zstd'] as const) {
        const { folder, store, snapshot, progress } = await stored(key, compression);
        const manifest = parseManifest(readFileSync(join(folder, 'demo/1.json'), 'utf8'));
        assert.ok('format' in manifest);
        assert.deepEqual(await allOf(await readSnapshot(store, manifest, key, NEVER)), snapshot);
        assert.equal(progress.at(-1), snapshot.length);
      }
    }
  });

  it('is not kept if the member sent only part of it', async () => {
    const folder = aStoreDirectory();
    const store = createLocalDirectoryStore(folder);
    const deps = { store, key: undefined, compression: 'zstd' as const, onProgress: () => {} };
    const part = inChunks(aSnapshot().subarray(0, -5_000));
    await assert.rejects(storeSnapshot(deps, 'demo/1', part, ORIGIN, NEVER), { code: 'SNAPSHOT_DAMAGED' });
    assert.deepEqual(await Array.fromAsync(store.list('', NEVER)), []);
  });

  it('never overwrites an existing snapshot', async () => {
    const { store, snapshot, manifest } = await stored(undefined);
    const deps = { store, key: undefined, compression: 'zstd' as const, onProgress: () => {} };
    const second = storeSnapshot(deps, 'demo/1', inChunks(aSnapshot()), ORIGIN, NEVER);
    await assert.rejects(second, { code: 'STORE_OBJECT_EXISTS' });
    assert.deepEqual(await allOf(await readSnapshot(store, manifest, undefined, NEVER)), snapshot);
  });

  it('is not kept if the store returns different data', async () => {
    const store = createLocalDirectoryStore(aStoreDirectory());
    const faultyStore = { ...store, read: async () => inChunks(Buffer.from('other bytes')) };
    const deps = { store: faultyStore, key: undefined, compression: 'none' as const, onProgress: () => {} };
    const storing = storeSnapshot(deps, 'demo/1', inChunks(aSnapshot()), ORIGIN, NEVER);
    await assert.rejects(storing, { code: 'BACKUP_STORED_DIFFERENTLY' });
    assert.deepEqual(await Array.fromAsync(store.list('', NEVER)), []);
  });

  it('is rejected if it is damaged at any position', async () => {
    for (const key of [undefined, aKey()]) {
      const { folder, store, manifest } = await stored(key);
      const path = join(folder, manifest.stored.name);
      const intact = readFileSync(path);
      const longer = Buffer.concat([intact, intact]);
      for (const damaged of [
        longer,
        flipped(intact, 0),
        flipped(intact, intact.length - 1),
        intact.subarray(0, -1),
      ]) {
        writeFileSync(path, damaged);
        await assert.rejects(async () => allOf(await readSnapshot(store, manifest, key, NEVER)));
      }
    }
  });

  it('reports the ID of the required key if the key is wrong or missing', async () => {
    const key = aKey();
    const { store, manifest } = await stored(key);
    for (const other of [undefined, aKey()]) {
      const error = { code: 'BACKUP_KEY_WRONG', message: new RegExp(key.id) };
      await assert.rejects(readSnapshot(store, manifest, other, NEVER), error);
    }
  });
});

describe('a manifest', () => {
  it('in a newer format is rejected with the format number and a remedy', async () => {
    const { manifest } = await stored(undefined);
    const newer = parseManifest(JSON.stringify({ ...manifest, format: 2 }));
    assert.ok('invalid' in newer);
    assert.match(newer.invalid, /format 2.*newer release/);
  });

  it('is reported as damaged if any of its values was changed', async () => {
    const { manifest } = await stored(undefined);
    const text = formatManifest(manifest);
    assert.deepEqual(parseManifest(text), manifest);
    const changed = parseManifest(text.replace('"name": "demo"', '"name": "prod"'));
    assert.ok('invalid' in changed);
    assert.equal(changed.why, 'damaged');
  });

  it('is rejected if it is incomplete', async () => {
    const { manifest } = await stored(undefined);
    for (const text of ['', '{}', '[]', JSON.stringify({ ...manifest, stored: null })]) {
      assert.ok('invalid' in parseManifest(text));
    }
  });
});
