/**
 * Appends entries to the WAL of a stopped etcd. On its next start, etcd applies them as if a leader had sent them, five
 * to thirty times as fast as API calls (3.5 to 3.7). The WAL must belong to a cluster that has, or will have, a single
 * member.
 */

import { createReadStream } from 'node:fs';
import { type FileHandle, open, readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { decimalOf, type EtcdId } from '../../model/member.ts';
import { crc32c } from './crc32c.ts';
import { integerFieldsOf } from './protobuf-fields.ts';
import { encodeMessage } from './protobuf-writer.ts';
import { WalDecoder } from './wal-decoder.ts';
import { FRAME_BYTES, firstIndexOf, RECORD_TYPE, SEGMENT_NAME, type WalRecord } from './wal-record.ts';

/** etcd starts a new segment after 64 MiB. Only a larger entry makes a segment exceed that size. */
const SEGMENT_BYTES_MAX = 1_024 ** 3;

/** The size of a write batch. One write per entry would dominate the run time. */
const WRITE_BYTES = 1_024 ** 2;

/** The end of a WAL, and the state that the next record continues from. */
type WalEnd = {
  readonly offset: number;
  readonly crc: number;
  readonly index: bigint;
  /** The highest term in the WAL. The term of the last entry may be lower. */
  readonly term: bigint;
  readonly vote: bigint;
};

type WalAppender = {
  /** `data` is a protobuf-encoded `InternalRaftRequest`. */
  append(data: Uint8Array): Promise<void>;
  /** Makes a learner a voter. etcd rejects the entry without any effect if the member is a voter already. */
  promote(memberId: EtcdId): Promise<void>;
  /** Records that a raft snapshot with this `raftpb.ConfState` replaces all entries up to `index`. */
  skipTo(index: bigint, confState: Uint8Array): Promise<void>;
  /**
   * Marks all entries as committed, syncs the file, and returns the last index. Without this call, the appended entries
   * have no effect. A disposable WAL is not synced, and is usually deleted before it reaches the disk.
   */
  finish(options?: { readonly isDisposable: boolean }): Promise<bigint>;
};

/** Opens the WAL in `dataDirectory`. Rejects if there is no WAL, or if it does not end the way etcd leaves it. */
export async function openWalAppender(dataDirectory: string): Promise<WalAppender> {
  const directory = join(dataDirectory, 'member', 'wal');
  const name = (await readdir(directory))
    .filter((each) => SEGMENT_NAME.test(each))
    .toSorted()
    .at(-1);
  if (name === undefined) {
    throw new Error(`${directory} contains no WAL segment`);
  }
  const file = await open(join(directory, name), 'r+');
  try {
    return appenderOf(file, await findEnd(file, join(directory, name)));
  } catch (error) {
    await file.close();
    throw error;
  }
}

function appenderOf(file: FileHandle, end: WalEnd): WalAppender {
  let { offset, crc, index } = end;
  let pending: Buffer[] = [];
  let pendingBytes = 0;

  const flush = async (): Promise<void> => {
    const bytes = Buffer.concat(pending);
    await file.write(bytes, 0, bytes.length, offset);
    offset += bytes.length;
    pending = [];
    pendingBytes = 0;
  };

  const add = async (type: number, data: Uint8Array): Promise<void> => {
    crc = crc32c(crc, data);
    const framed = frameRecord(
      encodeMessage([
        [1, BigInt(type)],
        [2, BigInt(crc)],
        [3, data],
      ]),
    );
    pending.push(framed);
    pendingBytes += framed.length;
    if (pendingBytes >= WRITE_BYTES) {
      await flush();
    }
  };

  const addEntry = (type: bigint, data: Uint8Array): Promise<void> => {
    index += 1n;
    // raftpb.Entry
    return add(
      RECORD_TYPE.entry,
      encodeMessage([
        [1, type],
        [2, end.term],
        [3, index],
        [4, data],
      ]),
    );
  };

  return {
    append: (data) => addEntry(0n, data),
    promote: (memberId) => addEntry(1n, promotionOf(memberId)),
    skipTo: async (snapshotIndex, confState) => {
      index = snapshotIndex;
      // walpb.Snapshot
      await add(
        RECORD_TYPE.snapshot,
        encodeMessage([
          [1, index],
          [2, end.term],
          [3, confState],
        ]),
      );
    },
    finish: async (options) => {
      try {
        // raftpb.HardState
        await add(
          RECORD_TYPE.state,
          encodeMessage([
            [1, end.term],
            [2, end.vote],
            [3, index],
          ]),
        );
        await flush();
        await (options?.isDisposable ? undefined : file.sync());
        return index;
      } finally {
        await file.close();
      }
    },
  };
}

/** Returns a `raftpb.ConfChange` of the type AddNode. */
function promotionOf(memberId: EtcdId): Uint8Array {
  const id = decimalOf(memberId);
  return encodeMessage([
    [1, 0n],
    [2, 0n],
    [3, BigInt(id)],
    [4, Buffer.from(`{"id":${id},"isPromote":true}`)],
  ]);
}

async function findEnd(file: FileHandle, path: string): Promise<WalEnd> {
  const name = basename(path);
  const { size } = await file.stat();
  if (size > SEGMENT_BYTES_MAX) {
    throw new Error(`the WAL segment ${name} has ${size} bytes, which is more than etcd ever writes`);
  }
  // The name has the index of the segment's first entry, which may not exist yet.
  const nextIndex = firstIndexOf(name);
  const before = nextIndex === 0n ? 0n : nextIndex - 1n;
  let end: Omit<WalEnd, 'offset'> = { crc: 0, index: before, term: 0n, vote: 0n };
  const decoder = new WalDecoder((record) => {
    end = { ...applyRecord(end, record), crc: record.crc };
    return undefined;
  });
  decoder.begin({ name, sizeBytes: size, isLast: true });
  const damage = await decoder.decodeAll(createReadStream(path));
  if (damage !== undefined) {
    throw new Error(damage);
  }
  // Zero the remains of a torn write, which would otherwise follow the new records.
  await file.truncate(decoder.position);
  await file.truncate(size);
  return { ...end, offset: decoder.position };
}

function applyRecord(end: Omit<WalEnd, 'offset'>, { type, data }: WalRecord): Omit<WalEnd, 'offset'> {
  const numberAt = integerFieldsOf(data);
  switch (type) {
    case RECORD_TYPE.entry:
      return { ...end, term: max(end.term, numberAt(2)), index: numberAt(3) };
    case RECORD_TYPE.state:
      return { ...end, term: max(end.term, numberAt(1)), vote: numberAt(2) };
    case RECORD_TYPE.snapshot: {
      const index = numberAt(1);
      return index > end.index ? { ...end, index, term: max(end.term, numberAt(2)) } : end;
    }
    default:
      return end;
  }
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

/** Prefixes a record with its length field, and pads it to a multiple of eight bytes. */
function frameRecord(record: Uint8Array): Buffer {
  const padding = (8 - (record.length % 8)) % 8;
  const framed = Buffer.alloc(FRAME_BYTES + record.length + padding);
  framed.writeUInt32LE(record.length);
  framed[7] = padding === 0 ? 0 : 0x80 | padding;
  framed.set(record, FRAME_BYTES);
  return framed;
}
