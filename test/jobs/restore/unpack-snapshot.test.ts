import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { describe, it } from 'node:test';
import { crc32, deflateRawSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { BackupDamagedError } from '../../../src/backup-catalog/catalog-errors.ts';
import { unpackSnapshot } from '../../../src/jobs/restore/unpack-snapshot.ts';

/** The page header and magic number of a bbolt database, and incompressible content that spans several chunks. */
const DATABASE = Buffer.concat([
  Buffer.alloc(16),
  Buffer.from('edda0ced', 'hex'),
  createHash('shake256', { outputLength: 300_000 }).digest(),
]);
const ZEROS = Buffer.concat([DATABASE.subarray(0, 20), Buffer.alloc(2_000_000)]);
const TEXT = Buffer.from('This file is not a database.');
const EMPTY = { code: 'SNAPSHOT_FORMAT_UNKNOWN', message: /is empty/ };
const SKIPPABLE_FRAME = Buffer.from('502a4d1804000000aabbccdd', 'hex');

/** Returns little-endian 32-bit integers. */
function words(...values: readonly number[]): Buffer {
  return Buffer.from(Uint32Array.from(values).buffer);
}

/** The entries have absolute names, as those of RKE do. */
function zipOf(...files: readonly Buffer[]): Buffer {
  let body = Buffer.alloc(0);
  let index = Buffer.alloc(0);
  for (const [number, file] of files.entries()) {
    const packed = deflateRawSync(file);
    const name = Buffer.from(`/backup/${number}`);
    // Version 2.0, no flags, deflate, no time.
    const shared = Buffer.concat([
      Buffer.from('14000000080000000000', 'hex'),
      words(crc32(file), packed.length, file.length, name.length),
    ]);
    index = Buffer.concat([
      index,
      Buffer.from('504b01021400', 'hex'),
      shared,
      Buffer.alloc(10),
      words(body.length),
      name,
    ]);
    body = Buffer.concat([body, Buffer.from('504b0304', 'hex'), shared, name, packed]);
  }
  return Buffer.concat([
    body,
    index,
    words(0x06054b50, 0, files.length * 0x10001, index.length, body.length),
    Buffer.alloc(2),
  ]);
}

async function unpack(t: TestContext, bytes: Buffer): Promise<Buffer> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'quorate-unpack-'));
  const file = join(directory.path, 'snapshot.db');
  await unpackSnapshot(Readable.from([bytes]), { title: 'the file', file, bytesMax: 1_000_000 }, t.signal);
  assert.deepEqual(readdirSync(directory.path), ['snapshot.db']);
  return readFileSync(file);
}

/**
 * The start of a database, as a zstd frame without a content size: 16 repeated zeros, an empty block, and a raw block.
 * As in real files from a pipe, the magic number of bbolt has the same offset as in a database.
 */
const PIPED_FRAME = Buffer.from(['28b52ffd0058', '82000000', '000000', '210000edda0ced'].join(''), 'hex');

const PACKERS = { gzip: gzipSync, zstd: zstdCompressSync, zip: zipOf };
const HALVES = [DATABASE.subarray(0, 100_000), DATABASE.subarray(100_000)];

describe('a snapshot file', () => {
  const usable = {
    'a database': DATABASE,
    'gzip with two members': Buffer.concat(HALVES.map((half) => gzipSync(half))),
    'zstd with several frames': Buffer.concat(
      HALVES.flatMap((half) => [SKIPPABLE_FRAME, zstdCompressSync(half)]),
    ),
    'zstd that has the magic number of a database': Buffer.concat([
      PIPED_FRAME,
      zstdCompressSync(DATABASE.subarray(20)),
    ]),
    'zip with another file': zipOf(TEXT, DATABASE),
  };
  for (const [format, bytes] of Object.entries(usable)) {
    it(`is unpacked from ${format}`, async (t) => assert.ok(DATABASE.equals(await unpack(t, bytes))));
  }

  for (const [format, pack] of Object.entries<(bytes: Buffer) => Buffer>(PACKERS)) {
    it(`in ${format} format is unpacked`, async (t) =>
      assert.ok(DATABASE.equals(await unpack(t, pack(DATABASE)))));

    it(`in ${format} format is refused if its content is larger than the volume`, (t) =>
      assert.rejects(unpack(t, pack(ZEROS)), { code: 'SNAPSHOT_TOO_LARGE' }));

    it(`in ${format} format is refused if its content is not a database`, (t) =>
      assert.rejects(unpack(t, pack(TEXT)), { code: 'SNAPSHOT_FORMAT_UNKNOWN' }));

    it(`in ${format} format is called empty if its content is empty`, (t) =>
      assert.rejects(unpack(t, pack(Buffer.alloc(0))), EMPTY));

    it(`in ${format} format is refused if it is truncated`, (t) =>
      assert.rejects(unpack(t, pack(DATABASE).subarray(0, 200_000)), BackupDamagedError));
  }

  for (const [content, bytes] of Object.entries({
    'no bytes': Buffer.alloc(0),
    'a zip without entries': zipOf(),
    'a zip with an empty snapshot and another file': zipOf(Buffer.alloc(0), TEXT),
  })) {
    it(`is called empty if it has ${content}`, (t) => assert.rejects(unpack(t, bytes), EMPTY));
  }

  for (const [content, bytes] of Object.entries({
    text: TEXT,
    'two databases': zipOf(DATABASE, DATABASE),
  })) {
    it(`is refused if it contains ${content}`, (t) =>
      assert.rejects(unpack(t, bytes), { code: 'SNAPSHOT_FORMAT_UNKNOWN' }));
  }
});
