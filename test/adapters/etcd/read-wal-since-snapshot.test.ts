import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { readWalSinceSnapshot } from '../../../src/adapters/etcd/read-wal-since-snapshot.ts';
import type { LogTail } from '../../../src/model/wal-v2-entry-scan-result.ts';
import fc from '../../support/fast-check.ts';
import { encodePut, encodeSegment, encodeV2Request, type LogRecord } from '../../support/wal-segment.ts';

const PUT = encodePut(Buffer.from('value'));
const V2 = encodeV2Request();

async function createTempDirectory(t: TestContext): Promise<string> {
  const tempDirectory = await mkdtemp(join(tmpdir(), 'quorate-log-'));
  t.after(() => rm(tempDirectory, { recursive: true, force: true }));
  return tempDirectory;
}

/** One segment of a synthetic WAL: the index of its first entry, and its records. */
type Piece = readonly [firstIndex: bigint, records: readonly LogRecord[]];

/** Creates a data directory with these segments, and a snapshot file for each term and index. */
async function aDataDirectory(
  t: TestContext,
  pieces: readonly Piece[],
  snapshots: readonly (readonly [term: bigint, index: bigint])[] = [],
): Promise<string> {
  const directory = await createTempDirectory(t);
  await mkdir(join(directory, 'member', 'wal'), { recursive: true });
  await mkdir(join(directory, 'member', 'snap'));
  let crc = 0;
  for (const [sequence, [firstIndex, records]] of pieces.entries()) {
    const segment = encodeSegment(records, crc);
    crc = segment.crc;
    await writeFile(walPath(directory, sequence, firstIndex), segment.bytes);
  }
  for (const [term, index] of snapshots) {
    await writeFile(join(directory, 'member', 'snap', `${hex(term)}-${hex(index)}.snap`), '');
  }
  return directory;
}

function walPath(directory: string, sequence: number, firstIndex: bigint): string {
  return join(directory, 'member', 'wal', `${hex(BigInt(sequence))}-${hex(firstIndex)}.wal`);
}

function hex(value: bigint): string {
  return value.toString(16).padStart(16, '0');
}

function read(entries: bigint, lastIndex: bigint, lastV2Index: bigint | null = null): LogTail {
  return { kind: 'read', entries, lastIndex, lastV2Index };
}

const FIRST: Piece = [
  0n,
  [{ snapshot: 0n, term: 0n }, { entry: 1n, data: V2 }, { entry: 2n, data: PUT }, { commit: 2n }],
];
const SECOND: Piece = [3n, [{ commit: 2n }, { entry: 3n, data: PUT }, { snapshot: 2n }, { commit: 3n }]];
const THIRD: Piece = [4n, [{ commit: 3n }, { entry: 4n, data: PUT }, { commit: 4n }]];

describe('the WAL in a data directory', () => {
  it('is read from its first segment if there is no snapshot', async (t) => {
    assert.deepEqual(
      await readWalSinceSnapshot(await aDataDirectory(t, [FIRST]), 6, t.signal),
      read(2n, 2n, 1n),
    );
  });

  it('is read across segments, from the snapshot that etcd would start with', async (t) => {
    const pieces = [FIRST, SECOND, THIRD];
    const withFile = await aDataDirectory(t, pieces, [[1n, 2n]]);
    assert.deepEqual(await readWalSinceSnapshot(withFile, 6, t.signal), read(2n, 4n));
    const withoutFile = await aDataDirectory(t, pieces);
    assert.deepEqual(
      await readWalSinceSnapshot(withoutFile, 6, t.signal),
      read(4n, 4n, 1n),
      '3.6 requires the snapshot file',
    );
    assert.deepEqual(
      await readWalSinceSnapshot(withoutFile, 7, t.signal),
      read(2n, 4n),
      '3.7 does not require the snapshot file',
    );
  });

  it('is read from the start if the newest snapshot file has no record', async (t) => {
    const later: Piece = [4n, [{ commit: 3n }, { entry: 4n, data: PUT }, { commit: 4n }]];
    const directory = await aDataDirectory(
      t,
      [FIRST, SECOND, later],
      [
        [1n, 2n],
        [1n, 4n],
      ],
    );
    assert.deepEqual(await readWalSinceSnapshot(directory, 6, t.signal), read(2n, 4n));
  });

  it('is not read before the snapshot’s segment, so earlier corruption is ignored', async (t) => {
    const directory = await aDataDirectory(t, [FIRST, SECOND, THIRD], [[1n, 3n]]);
    const recorded: Piece = [5n, [{ commit: 4n }, { snapshot: 3n }, { entry: 5n, data: V2 }]];
    const complete = await aDataDirectory(t, [FIRST, SECOND, THIRD, recorded], [[1n, 3n]]);
    for (const each of [directory, complete]) {
      await truncate(walPath(each, 0, 0n), 30);
    }
    assert.deepEqual(await readWalSinceSnapshot(complete, 6, t.signal), read(2n, 5n, 5n));
    const tail = await readWalSinceSnapshot(directory, 6, t.signal);
    assert.match(tail.kind === 'unknown' ? tail.why : '', /^0{16}-0{16}\.wal: it ends in the middle/);
  });

  it('is unknown, never clean, if it is missing, has a gap, or cannot be read', async (t) => {
    const why = async (directory: string): Promise<string> => {
      const tail = await readWalSinceSnapshot(directory, 6, t.signal);
      assert.equal(tail.kind, 'unknown');
      return tail.why;
    };
    assert.match(await why(await createTempDirectory(t)), /ENOENT/);
    assert.match(await why(await aDataDirectory(t, [])), /\b0 bytes/);
    const gap = await aDataDirectory(t, [FIRST, SECOND, THIRD]);
    await rm(walPath(gap, 1, 3n));
    assert.match(await why(gap), /before 0{15}2-0{15}4\.wal/);
    const withoutFirst = await aDataDirectory(t, [FIRST, SECOND, THIRD]);
    await rm(walPath(withoutFirst, 0, 0n));
    assert.match(await why(withoutFirst), /no usable snapshot/);
    const strange = await aDataDirectory(t, [FIRST]);
    await rm(walPath(strange, 0, 0n));
    await mkdir(walPath(strange, 0, 0n));
    assert.match(await why(strange), /EISDIR/);
    const notADirectory = await aDataDirectory(t, [FIRST]);
    await rm(join(notADirectory, 'member', 'snap'), { recursive: true });
    await writeFile(join(notADirectory, 'member', 'snap'), '');
    assert.match(await why(notADirectory), /ENOTDIR/);
  });

  it('is read without a snapshot directory', async (t) => {
    const directory = await aDataDirectory(t, [FIRST]);
    await rm(join(directory, 'member', 'snap'), { recursive: true });
    assert.deepEqual(await readWalSinceSnapshot(directory, 6, t.signal), read(2n, 2n, 1n));
  });

  it('ends at a truncated last write, at any offset', async (t) => {
    const directory = await aDataDirectory(t, [FIRST, SECOND, THIRD], [[1n, 2n]]);
    const { bytes, offsets } = encodeSegment(THIRD[1]);
    const path = walPath(directory, 2, 4n);
    const [, entry = 0, commit = 0] = offsets;
    const { crc: start } = encodeSegment(FIRST[1]);
    const complete = encodeSegment(THIRD[1], encodeSegment(SECOND[1], start).crc).bytes;
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 0, max: bytes.length }), async (cut) => {
        await writeFile(path, complete.subarray(0, cut));
        const entries = cut >= commit ? 2n : 1n;
        assert.deepEqual(await readWalSinceSnapshot(directory, 6, t.signal), read(entries, entries + 2n));
      }),
      { examples: [[0], [entry], [entry + 8], [commit - 1], [commit]], numRuns: 40 },
    );
  });

  it('is no longer read after an abort', async (t) => {
    const reason = new Error('enough');
    const directory = await aDataDirectory(t, [FIRST]);
    await assert.rejects(readWalSinceSnapshot(directory, 6, AbortSignal.abort(reason)), reason);
  });
});
