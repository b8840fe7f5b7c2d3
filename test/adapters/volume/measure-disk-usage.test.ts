import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { measureDiskUsage } from '../../../src/adapters/volume/measure-disk-usage.ts';

const MEBIBYTE = 1024 ** 2;

/** Creates a volume with a sparse database that uses 1 MiB, and a WAL of 1 MiB. */
function aVolume(t: TestContext): { readonly root: string; readonly database: string } {
  const root = mkdtempSync(join(tmpdir(), 'quorate-space-'));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'data/member/snap'), { recursive: true });
  mkdirSync(join(root, 'data/member/wal'));
  const database = join(root, 'data/member/snap/db');
  writeFileSync(database, Buffer.alloc(MEBIBYTE, 1));
  truncateSync(database, 16 * MEBIBYTE);
  writeFileSync(join(root, 'data/member/wal/0.wal'), Buffer.alloc(MEBIBYTE, 1));
  return { root, database };
}

describe('the space on a volume', () => {
  it('is that of the file system if no size was requested', async (t) => {
    const { root, database } = aVolume(t);
    const { blocks, bsize } = statfsSync(root);
    const space = await measureDiskUsage(root, database, undefined);
    assert.equal(space.sizeBytes, blocks * bsize);
    assert.equal(space.leftBytes, space.freeBytes);
  });

  it('is the requested size minus all files if the file system is shared', async (t) => {
    const { root, database } = aVolume(t);
    const space = await measureDiskUsage(root, database, 8 * MEBIBYTE);
    assert.equal(space.sizeBytes, 8 * MEBIBYTE);
    const taken = space.sizeBytes - space.leftBytes;
    assert.ok(taken >= 2 * MEBIBYTE && taken < 3 * MEBIBYTE, String(taken));
  });

  it('is never negative', async (t) => {
    const { root, database } = aVolume(t);
    assert.equal((await measureDiskUsage(root, database, MEBIBYTE)).leftBytes, 0);
  });

  it('is that of the file system until it has been expanded to the requested size', async (t) => {
    const { root, database } = aVolume(t);
    const { blocks, bsize } = statfsSync(root);
    assert.equal((await measureDiskUsage(root, database, 2 * blocks * bsize)).sizeBytes, blocks * bsize);
  });

  it('counts the allocated size of a sparse database, and 0 for a missing database', async (t) => {
    const { root, database } = aVolume(t);
    const { databaseBytes } = await measureDiskUsage(root, database, undefined);
    assert.ok(databaseBytes >= MEBIBYTE && databaseBytes < 2 * MEBIBYTE, String(databaseBytes));
    assert.equal((await measureDiskUsage(root, join(root, 'none'), undefined)).databaseBytes, 0);
  });
});
