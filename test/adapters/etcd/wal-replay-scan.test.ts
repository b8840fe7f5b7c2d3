import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WalDecoder } from '../../../src/adapters/etcd/wal-decoder.ts';
import { ReplayScan } from '../../../src/adapters/etcd/wal-replay-scan.ts';
import type { LogTail } from '../../../src/model/wal-v2-entry-scan-result.ts';
import fc from '../../support/fast-check.ts';
import {
  encodeFields,
  encodePut,
  encodeSegment,
  encodeV2Request,
  type LogRecord,
} from '../../support/wal-segment.ts';

const V2 = encodeV2Request();

/** Returns what a replay of these records would encounter, or why they are invalid. */
function tailOf(
  records: readonly LogRecord[],
  isUsable = (_index: bigint): boolean => true,
): LogTail | undefined {
  const { bytes } = encodeSegment(records);
  const scan = new ReplayScan();
  const decoder = new WalDecoder((record, previousCrc) => scan.addRecord(record, previousCrc));
  decoder.begin({ name: 'a.wal', sizeBytes: bytes.length, isLast: true });
  decoder.push(bytes);
  const end = decoder.finish();
  return typeof end === 'object'
    ? { kind: 'unknown', why: end.damaged }
    : scan.tail(({ index }) => isUsable(index));
}

function read(entries: bigint, lastIndex: bigint, lastV2Index: bigint | null = null): LogTail {
  return { kind: 'read', entries, lastIndex, lastV2Index };
}

describe('the replayed part of a WAL', () => {
  it('is the entire WAL if it has only the initial empty snapshot', () => {
    assert.deepEqual(
      tailOf([{ snapshot: 0n, term: 0n }, { entry: 1n }, { entry: 2n }, { commit: 2n }]),
      read(2n, 2n),
    );
  });

  it('begins after the newest snapshot', () => {
    const records = [
      { snapshot: 0n, term: 0n },
      { entry: 1n, data: V2 },
      { entry: 2n },
      { commit: 2n },
      { snapshot: 2n },
      { entry: 3n, data: encodePut() },
    ];
    assert.deepEqual(tailOf(records), read(1n, 3n));
    assert.deepEqual(tailOf(records.slice(0, -1)), read(0n, 2n));
  });

  it('begins after an older snapshot if the newest is not committed or not usable', () => {
    const records = [{ snapshot: 0n, term: 0n }, { entry: 1n, data: V2 }, { entry: 2n }, { snapshot: 2n }];
    assert.deepEqual(tailOf([...records, { commit: 1n }]), read(2n, 2n, 1n));
    assert.deepEqual(
      tailOf([...records, { commit: 2n }], (index) => index === 0n),
      read(2n, 2n, 1n),
    );
  });

  it('is undefined if there is no snapshot to start from', () => {
    assert.equal(tailOf([{ entry: 7n }]), undefined);
  });

  it('continues from a snapshot that a leader sent, ignoring earlier entries', () => {
    const sent = [{ snapshot: 0n, term: 0n }, { entry: 1n, data: V2 }, { snapshot: 500n }, { commit: 500n }];
    assert.deepEqual(tailOf([...sent, { entry: 501n }]), read(1n, 501n));
    assert.deepEqual(tailOf(sent), read(0n, 500n));
  });

  it('is unknown if entries are missing', () => {
    const why = 'entries are missing after the snapshot at index 0';
    const start = { snapshot: 0n, term: 0n };
    assert.deepEqual(tailOf([start, { entry: 1n }, { entry: 3n }]), { kind: 'unknown', why });
    assert.deepEqual(tailOf([start, { entry: 2n }]), { kind: 'unknown', why });
  });

  it('excludes entries that a later leader replaced', () => {
    const start = { snapshot: 0n, term: 0n };
    const lost = [start, { entry: 1n, data: V2 }, { entry: 2n, data: V2 }, { entry: 3n, data: V2 }];
    assert.deepEqual(tailOf([...lost, { entry: 2n }]), read(2n, 2n, 1n));
    assert.deepEqual(tailOf([...lost, { entry: 2n, data: V2 }, { entry: 3n }]), read(3n, 3n, 2n));
    assert.deepEqual(tailOf([...lost, { entry: 1n }]), read(1n, 1n));
  });
});

describe('v2 request detection', () => {
  const kinds: Readonly<
    Record<string, readonly [record: Omit<Extract<LogRecord, { entry: bigint }>, 'entry'>, isV2: boolean]>
  > = {
    'detects a member publishing its name': [{ data: V2 }, true],
    'detects a request that sets the cluster version': [{ data: encodeV2Request('PUT', '/0/version') }, true],
    'detects a request with an empty method, which 3.5 still encodes': [{ data: encodeV2Request('') }, true],
    'detects a v2 request nested in a v3 request': [
      { data: encodeFields([100, encodeFields([1, 1])], [2, V2]) },
      true,
    ],
    'ignores a put': [{ data: encodePut(V2) }, false],
    'ignores a request of an unknown future type': [{ data: encodeFields([100, ''], [9999, V2]) }, false],
    'ignores the empty entry of a new leader': [{ data: new Uint8Array() }, false],
    'ignores an entry without data': [{}, false],
    'ignores a membership change, whose second field is its type': [
      { type: 1, data: encodeFields([1, 1], [2, 0], [3, 7]) },
      false,
    ],
    'ignores a membership change of entry type 2': [{ type: 2, data: encodeFields([2, V2]) }, false],
  };
  for (const [title, [record, isV2]] of Object.entries(kinds)) {
    it(title, () => {
      assert.deepEqual(tailOf([{ snapshot: 0n }, { entry: 1n, ...record }]), read(1n, 1n, isV2 ? 1n : null));
    });
  }

  it('distinguishes v2 requests from puts with any value', () => {
    fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 300 }),
        fc.array(fc.boolean(), { maxLength: 20 }),
        (value, isV2) => {
          const entries = isV2.map((old, position) => ({
            entry: BigInt(position + 1),
            data: old
              ? encodeV2Request('PUT', `/${Buffer.from(value).toString('latin1')}`)
              : encodePut(value),
          }));
          const last = BigInt(isV2.lastIndexOf(true) + 1);
          const tail = tailOf([{ snapshot: 0n }, ...entries]);
          assert.deepEqual(tail, read(BigInt(isV2.length), BigInt(isV2.length), last === 0n ? null : last));
        },
      ),
    );
  });
});

describe('a record is invalid if it', () => {
  const invalid: Readonly<Record<string, readonly [type: number, data: Uint8Array, why: RegExp]>> = {
    'has an unknown type': [9, new Uint8Array(), /record type 9\b/],
    'is a corrupt state': [3, Uint8Array.of(0xff), /state record/],
    'is a state whose commit is not a number': [3, encodeFields([3, 'x']), /state record/],
    'is a corrupt snapshot': [5, Uint8Array.of(0xff), /snapshot record/],
    'is a snapshot whose index is not a number': [5, encodeFields([1, 'x']), /snapshot record/],
    'is a corrupt entry': [2, Uint8Array.of(0xff), /^an entry /],
    'is an entry whose data is a number': [2, encodeFields([4, 1]), /^an entry /],
    'is an entry whose data cannot be parsed': [
      2,
      encodeFields([3, 5], [4, Uint8Array.of(0xff)]),
      /entry at index 5\b/,
    ],
    'is a v2 request with a wrong checksum': [2, encodeFields([3, 5], [4, V2]), /entry at index 5\b/],
  };
  for (const [title, [type, data, why]] of Object.entries(invalid)) {
    it(title, () => {
      assert.match(new ReplayScan().addRecord({ type, crc: 1, data }, 0) ?? '', why);
    });
  }
});
