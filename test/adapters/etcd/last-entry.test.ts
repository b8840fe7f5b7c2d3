import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { readLastEntry } from '../../../src/adapters/etcd/last-entry.ts';
import { skimToLateEntry } from '../../../src/adapters/etcd/wal-skim.ts';
import { encodePut, encodeSegment, type LogRecord } from '../../support/wal-segment.ts';

const SECTOR = 512;
/** What etcd has filled a segment with, behind its records. */
const UNWRITTEN = Buffer.alloc(600_000);

/** Entries from 1 on, each followed by its commit, with values of many lengths. */
function writes(count: number, fill = 'x'): readonly LogRecord[] {
  return Array.from({ length: count }, (_, at): readonly LogRecord[] => [
    { entry: BigInt(at + 1), data: encodePut(Buffer.alloc(1_100 + (at % 89), fill)) },
    { commit: BigInt(at + 1) },
  ]).flat();
}

/** Where the log of these segments ends, which are given by the index of their first entry. */
async function endOf(t: TestContext, ...segments: readonly (readonly [number, Uint8Array])[]) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-log-end-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  await mkdir(join(folder, 'member', 'wal'), { recursive: true });
  const hex = (number: number) => number.toString(16).padStart(16, '0');
  for (const [sequence, [first, bytes]] of segments.entries()) {
    await writeFile(join(folder, 'member', 'wal', `${hex(sequence)}-${hex(first)}.wal`), bytes);
  }
  const end = await readLastEntry(folder, t.signal);
  return 'index' in end ? Number(end.index) : end.unreadable;
}

describe('the end of a log', () => {
  for (const [values, fill] of [
    ['text', 'x'],
    ['zeros', '\0'],
  ] as const) {
    const { bytes, offsets } = encodeSegment(writes(4_000, fill));

    it(`of ${values} is its last entry, whatever follows it`, async (t) => {
      assert.equal(await endOf(t, [0, bytes]), 4_000);
      assert.equal(await endOf(t, [0, Buffer.concat([bytes, UNWRITTEN])]), 4_000);
      assert.equal(await endOf(t, [0, bytes.subarray(0, (offsets.at(-2) ?? 0) + 100)]), 3_999);
    });

    it(`of ${values} is found without decoding the records long before it`, async () => {
      const all = Buffer.concat([bytes, UNWRITTEN]);
      const chunks = Array.from({ length: all.length / 65_536 + 1 }, (_, at) =>
        all.subarray(at * 65_536, (at + 1) * 65_536),
      );
      const position = await skimToLateEntry(Readable.from(chunks));
      const record = offsets.indexOf(position);
      assert.ok(record > offsets.length / 2 && record % 2 === 0, `record ${record} of ${offsets.length}`);
    });
  }

  it('is before a write that was torn, although later ones have reached the disk', async (t) => {
    const { bytes, offsets } = encodeSegment(writes(4_000));
    for (const torn of [3_000, 3_700, 3_999]) {
      const sector = Math.ceil(((offsets[2 * (torn - 1)] ?? 0) + 16) / SECTOR) * SECTOR;
      const written = Buffer.concat([bytes, UNWRITTEN]).fill(0, sector, sector + SECTOR);
      assert.equal(await endOf(t, [0, written]), torn - 1);
    }
  });

  it('is the entry that took the place of later ones', async (t) => {
    assert.equal(await endOf(t, [0, encodeSegment([...writes(500), { entry: 480n }]).bytes]), 480);
  });

  it('is a snapshot only where that goes beyond all entries, those of the segment before included', async (t) => {
    const { bytes, crc } = encodeSegment(writes(10));
    const then = (snapshot: bigint) => [11, encodeSegment([{ snapshot }], crc).bytes] as const;
    assert.equal(await endOf(t, [0, bytes], then(8n)), 10);
    assert.equal(await endOf(t, [0, bytes], then(90n)), 90);
  });

  it('cannot be told where there is no entry', async (t) => {
    assert.equal(await endOf(t, [0, encodeSegment([{ snapshot: 0n }]).bytes]), 'its log has no entry');
  });
});
