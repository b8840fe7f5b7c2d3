import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { measureSpace } from '../../../src/adapters/volume/measure-space.ts';

const MEBIBYTE = 1024 ** 2;

/** A volume with a database of 1 MiB, in a file that says it is larger, and 1 MiB of log. */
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
  it('is what its file system says, where nobody asked for a size', async (t) => {
    const { root, database } = aVolume(t);
    const { blocks, bsize } = statfsSync(root);
    const space = await measureSpace(root, database, undefined);
    assert.equal(space.sizeBytes, blocks * bsize);
    assert.equal(space.leftBytes, space.freeBytes);
  });

  it('is what was asked for, less every file, where the file system is somebody else’s', async (t) => {
    const { root, database } = aVolume(t);
    const space = await measureSpace(root, database, 8 * MEBIBYTE);
    assert.equal(space.sizeBytes, 8 * MEBIBYTE);
    const taken = space.sizeBytes - space.leftBytes;
    assert.ok(taken >= 2 * MEBIBYTE && taken < 3 * MEBIBYTE, String(taken));
  });

  it('is never less than none', async (t) => {
    const { root, database } = aVolume(t);
    assert.equal((await measureSpace(root, database, MEBIBYTE)).leftBytes, 0);
  });

  it('is what the file system says while that has not grown as it was asked to', async (t) => {
    const { root, database } = aVolume(t);
    const { blocks, bsize } = statfsSync(root);
    assert.equal((await measureSpace(root, database, 2 * blocks * bsize)).sizeBytes, blocks * bsize);
  });

  it('counts what a database takes, not what its file says, and none as nothing', async (t) => {
    const { root, database } = aVolume(t);
    const { databaseBytes } = await measureSpace(root, database, undefined);
    assert.ok(databaseBytes >= MEBIBYTE && databaseBytes < 2 * MEBIBYTE, String(databaseBytes));
    assert.equal((await measureSpace(root, join(root, 'none'), undefined)).databaseBytes, 0);
  });
});
