import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { it } from 'node:test';
import { writeDownload } from '../../../src/jobs/restore/download-snapshot.ts';
import { streamOf } from '../../../src/runtime/byte-stream.ts';

/** Large enough for two flushes. */
const CHUNKS = Array.from({ length: 65 }, (_, index) => Buffer.alloc(1024 ** 2, index));

it('writes every byte in order', async ({ signal }) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-download-'));
  const path = join(folder.path, 'snapshot.db');
  await writeDownload(streamOf(CHUNKS), path, signal);
  assert.ok(readFileSync(path).equals(Buffer.concat(CHUNKS)));
});

it('reports the error of a download that fails during a flush', async ({ signal }) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-download-'));
  async function* broken() {
    yield* CHUNKS.slice(0, 32);
    throw new Error('wrong checksum');
  }
  await assert.rejects(writeDownload(broken(), join(folder.path, 'snapshot.db'), signal), /wrong checksum/);
});

it('reports a failure of the last flush', async ({ signal }) => {
  // This device accepts writes, but cannot be flushed.
  await assert.rejects(writeDownload(streamOf(CHUNKS.slice(0, 33)), '/dev/null', signal), {
    syscall: 'fdatasync',
  });
});

it('reports the error of a response that breaks before the file is open', async ({ signal }) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-download-'));
  const response = new PassThrough().destroy(new Error('connection reset'));
  await assert.rejects(writeDownload(response, join(folder.path, 'snapshot.db'), signal), /connection reset/);
});
