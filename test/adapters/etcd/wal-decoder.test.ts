import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Decoding, WalDecoder } from '../../../src/adapters/etcd/wal-decoder.ts';
import type { WalRecord } from '../../../src/adapters/etcd/wal-record.ts';
import fc from '../../support/fast-check.ts';
import { encodePut, encodeSegment, type LogRecord } from '../../support/wal-segment.ts';

const SECTOR_BYTES = 512;

type Read = { readonly types: readonly number[]; readonly end: Decoding };

/** Decodes the segments in order, each in chunks of `batchBytes`. */
function readAll(segments: readonly Uint8Array[], batchBytes = 4096, sizeBytes?: number): Read {
  const types: number[] = [];
  const decoder = new WalDecoder((record) => {
    types.push(record.type);
    return undefined;
  });
  for (const [position, bytes] of segments.entries()) {
    const isLast = position === segments.length - 1;
    decoder.begin({ name: `${position}.wal`, sizeBytes: sizeBytes ?? bytes.length, isLast });
    const end = feed(decoder, bytes, batchBytes);
    if (end !== 'over' || isLast) {
      return { types, end };
    }
  }
  return { types, end: 'over' };
}

function damageOf({ end }: Read): string {
  assert.ok(typeof end === 'object');
  return end.damaged;
}

function feed(decoder: WalDecoder, bytes: Uint8Array, batchBytes: number): Decoding {
  for (let offset = 0; offset < bytes.length; offset += batchBytes) {
    const decoding = decoder.push(bytes.subarray(offset, offset + batchBytes));
    if (decoding !== 'more') {
      return decoding;
    }
  }
  return decoder.finish();
}

const RECORDS: readonly LogRecord[] = [
  { snapshot: 0n },
  { entry: 1n },
  { entry: 2n, data: encodePut(Buffer.alloc(1500, 'x')) },
  { commit: 2n },
];
const TYPES = [4, 1, 5, 2, 2, 3];

describe('the WAL decoder', () => {
  it('yields the same records for any chunk size', () => {
    const { bytes } = encodeSegment(RECORDS);
    fc.assert(
      fc.property(fc.integer({ min: 1, max: bytes.length }), (batchBytes) => {
        assert.deepEqual(readAll([bytes], batchBytes), { types: TYPES, end: 'over' });
      }),
    );
  });

  it('stops at the preallocated zeros of a segment', () => {
    const bytes = Buffer.concat([encodeSegment(RECORDS).bytes, Buffer.alloc(4096)]);
    assert.deepEqual(readAll([bytes], 100), { types: TYPES, end: 'over' });
  });

  it('continues in the next segment only if its checksums continue from the previous segment', () => {
    const first = encodeSegment(RECORDS);
    const second = encodeSegment([{ entry: 3n }], first.crc);
    assert.deepEqual(readAll([first.bytes, second.bytes]), { types: [...TYPES, 4, 1, 2], end: 'over' });
    const unrelated = encodeSegment([{ entry: 3n }], first.crc + 1);
    assert.match(damageOf(readAll([first.bytes, unrelated.bytes])), /^1\.wal: .*previous segment/);
  });

  it('can start with any segment', () => {
    assert.equal(readAll([encodeSegment(RECORDS, 0x1234).bytes]).end, 'over');
  });

  it('stops at a truncation in the last segment, and reports any other truncated segment as damaged', () => {
    const { bytes, offsets, crc } = encodeSegment(RECORDS);
    const next = encodeSegment([{ entry: 3n }], crc).bytes;
    const [, , large = 0] = offsets;
    for (const cut of [large + 1, large + 7, large + 8, large + 1000]) {
      assert.deepEqual(readAll([bytes.subarray(0, cut)], 300), { types: TYPES.slice(0, 4), end: 'over' });
      assert.deepEqual(readAll([bytes.subarray(0, cut), next], 300).end, {
        damaged: '0.wal: it ends in the middle of a record',
      });
    }
  });

  it('stops in the last segment at an entry with an unwritten sector', () => {
    const { bytes, offsets, crc } = encodeSegment(RECORDS);
    const torn = Uint8Array.from(bytes);
    const [, , large = 0] = offsets;
    const sector = Math.ceil((large + 8) / SECTOR_BYTES) * SECTOR_BYTES;
    torn.fill(0, sector, sector + SECTOR_BYTES);
    assert.deepEqual(readAll([torn]), { types: TYPES.slice(0, 4), end: 'over' });
    const next = encodeSegment([{ entry: 3n }], crc).bytes;
    assert.equal(readAll([torn, next]).types.length, TYPES.length + 3, 'etcd detects this case itself');
  });

  it('does not mistake a value of zeros for a torn write', () => {
    const zeros = encodePut(Buffer.alloc(4 * SECTOR_BYTES));
    const { bytes } = encodeSegment([...RECORDS, { entry: 3n, data: zeros }, { entry: 4n }]);
    assert.deepEqual(readAll([bytes]), { types: [...TYPES, 2, 2], end: 'over' });
  });

  it('reports a non-entry record with a wrong checksum, and a corrupt record, as damaged', () => {
    const { bytes, offsets } = encodeSegment(RECORDS);
    const [snapshot = 0, entry = 0] = offsets;
    const flipped = Uint8Array.from(bytes, (byte, index) => (index === entry - 9 ? byte ^ 1 : byte));
    assert.deepEqual(readAll([flipped]).end, { damaged: '0.wal: the checksum of a record is wrong' });
    const garbled = Uint8Array.from(bytes, (byte, index) => (index === snapshot + 8 ? 0xff : byte));
    assert.match(damageOf(readAll([garbled])), /^0\.wal: .*corrupt/);
  });

  it('adds the segment name to an error from the record handler', () => {
    const decoder = new WalDecoder(({ type }) => (type === 3 ? 'no such state' : undefined));
    const { bytes } = encodeSegment(RECORDS);
    decoder.begin({ name: 'a.wal', sizeBytes: bytes.length, isLast: true });
    assert.deepEqual(decoder.push(bytes), { damaged: 'a.wal: no such state' });
  });

  it('passes on the checksum of the previous record', () => {
    const seen: (readonly [WalRecord, number])[] = [];
    const decoder = new WalDecoder((record, previousCrc) => {
      seen.push([record, previousCrc]);
      return undefined;
    });
    const { bytes } = encodeSegment(RECORDS, 0x77);
    decoder.begin({ name: 'a.wal', sizeBytes: bytes.length, isLast: true });
    decoder.push(bytes);
    for (const [position, [, previousCrc]] of seen.entries()) {
      assert.equal(previousCrc, position === 0 ? 0 : seen[position - 1]?.[0].crc);
    }
  });

  it('never throws, and never waits for more bytes than the file has', () => {
    fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 200 }),
        fc.integer({ min: 1, max: 64 }),
        fc.boolean(),
        (noise, batchBytes, behindHead) => {
          const bytes = behindHead ? Buffer.concat([encodeSegment(RECORDS).bytes, noise]) : noise;
          assert.notEqual(readAll([bytes], batchBytes).end, 'more');
        },
      ),
      { numRuns: 1000 },
    );
  });

  it('gives the same result for damaged records with any chunk size', () => {
    const { bytes } = encodeSegment(RECORDS);
    const place = fc.nat({ max: bytes.length - 1 });
    const change = fc.tuple(place, fc.integer({ min: 0, max: 255 }));
    fc.assert(
      fc.property(
        fc.array(change, { minLength: 1, maxLength: 4 }),
        place,
        fc.integer({ min: 1, max: 64 }),
        (changes, lost, batchBytes) => {
          const damaged = Uint8Array.from(bytes.subarray(0, bytes.length - lost));
          for (const [at, byte] of changes) {
            damaged[at] = byte; // has no effect beyond the truncation
          }
          const inOneChunk = readAll([damaged], Math.max(damaged.length, 1));
          assert.notEqual(inOneChunk.end, 'more');
          assert.deepEqual(readAll([damaged], batchBytes), inOneChunk);
        },
      ),
      { numRuns: 2_000 },
    );
  });
});
