import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { readLastEntry, skimToLateEntry } from '../../../src/adapters/etcd/read-last-wal-entry.ts';
import { readUnmanagedLogEnd } from '../../../src/adapters/volume/find-unmanaged-etcd-data.ts';
import { encodePut, encodeSegment, type LogRecord } from '../../support/wal-segment.ts';

const SECTOR = 512;
/** The preallocated zeros that follow the records of a segment. */
const UNWRITTEN = Buffer.alloc(600_000);

/** Returns entries from index 1, each followed by its commit, with values of varying length. */
function writes(count: number, fill = 'x'): readonly LogRecord[] {
  return Array.from({ length: count }, (_, at): readonly LogRecord[] => [
    { entry: BigInt(at + 1), data: encodePut(Buffer.alloc(1_100 + (at % 89), fill)) },
    { commit: BigInt(at + 1) },
  ]).flat();
}

/** Returns the last index of a WAL with these segments, each identified by the index of its first entry. */
async function endOf(t: TestContext, ...segments: readonly (readonly [number, Uint8Array])[]) {
  const end = await readEnd(t, ...segments);
  return 'index' in end ? Number(end.index) : end.unreadable;
}

async function readEnd(t: TestContext, ...segments: readonly (readonly [number, Uint8Array])[]) {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-log-end-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  await mkdir(join(directory, 'member', 'wal'), { recursive: true });
  const hex = (number: number) => number.toString(16).padStart(16, '0');
  for (const [sequence, [first, bytes]] of segments.entries()) {
    await writeFile(join(directory, 'member', 'wal', `${hex(sequence)}-${hex(first)}.wal`), bytes);
  }
  return readLastEntry(directory, t.signal);
}

describe('the end of a WAL', () => {
  for (const wal of ['old.etcd/member/wal', 'separate']) {
    it(`is read in ${wal} before the data is adopted`, async (t) => {
      const root = await mkdtemp(join(tmpdir(), 'quorate-log-end-'));
      t.after(() => rm(root, { recursive: true, force: true }));
      await mkdir(join(root, wal), { recursive: true });
      await writeFile(
        join(root, wal, `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`),
        encodeSegment(writes(3)).bytes,
      );
      const end = await readUnmanagedLogEnd(root, 'old.etcd', t.signal);
      assert.equal('index' in end ? end.index : end.unreadable, 3n);
    });
  }

  for (const [values, fill] of [
    ['text', 'x'],
    ['zeros', '\0'],
  ] as const) {
    const { bytes, offsets } = encodeSegment(writes(4_000, fill));

    it(`with ${values} values is its last entry, whatever follows that entry`, async (t) => {
      assert.equal(await endOf(t, [0, bytes]), 4_000);
      assert.equal(await endOf(t, [0, Buffer.concat([bytes, UNWRITTEN])]), 4_000);
      assert.equal(await endOf(t, [0, bytes.subarray(0, (offsets.at(-2) ?? 0) + 100)]), 3_999);
    });

    it(`with ${values} values is found without decoding the early records`, async () => {
      const all = Buffer.concat([bytes, UNWRITTEN]);
      const chunks = Array.from({ length: all.length / 65_536 + 1 }, (_, at) =>
        all.subarray(at * 65_536, (at + 1) * 65_536),
      );
      const position = await skimToLateEntry(Readable.from(chunks));
      const record = offsets.indexOf(position);
      assert.ok(record > offsets.length / 2 && record % 2 === 0, `record ${record} of ${offsets.length}`);
    });
  }

  it('has the last commit index that follows the entries', async (t) => {
    const end = await readEnd(t, [0, encodeSegment([...writes(3), { entry: 4n }, { commit: 3n }]).bytes]);
    assert.deepEqual('index' in end && [end.index, end.commit], [4n, 3n]);
  });

  it('is before a torn write, even if later writes reached the disk', async (t) => {
    const { bytes, offsets } = encodeSegment(writes(4_000));
    for (const torn of [3_000, 3_700, 3_999]) {
      const sector = Math.ceil(((offsets[2 * (torn - 1)] ?? 0) + 16) / SECTOR) * SECTOR;
      const written = Buffer.concat([bytes, UNWRITTEN]).fill(0, sector, sector + SECTOR);
      assert.equal(await endOf(t, [0, written]), torn - 1);
    }
  });

  it('is an entry that replaced entries with higher indexes', async (t) => {
    assert.equal(await endOf(t, [0, encodeSegment([...writes(500), { entry: 480n }]).bytes]), 480);
  });

  it('is a snapshot only if it is beyond all entries, including those of the previous segment', async (t) => {
    const { bytes, crc } = encodeSegment(writes(10));
    const then = (snapshot: bigint) => [11, encodeSegment([{ snapshot }], crc).bytes] as const;
    assert.equal(await endOf(t, [0, bytes], then(8n)), 10);
    assert.equal(await endOf(t, [0, bytes], then(90n)), 90);
  });

  it('is unreadable if there is no entry', async (t) => {
    assert.match(String(await endOf(t, [0, encodeSegment([{ snapshot: 0n }]).bytes])), /no entries/);
  });
});
