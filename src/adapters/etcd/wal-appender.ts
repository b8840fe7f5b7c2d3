/**
 * Writes entries behind the log of an etcd that does not run: at its next start it applies them as if a leader had
 * sent them, five to thirty times as fast as calls would be (3.5 to 3.7). The log is that of a single member, or will be.
 */
import { type FileHandle, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from './crc32c.ts';
import { decodeProtobufFields } from './protobuf-fields.ts';
import { encodeMessage } from './protobuf-writer.ts';
import { WalDecoder } from './wal-decoder.ts';
import { FRAME_BYTES, firstIndexOf, RECORD_TYPE, SEGMENT_NAME, type WalRecord } from './wal-record.ts';

/** etcd begins another segment behind 64 MiB; only an entry that is larger goes beyond. */
const SEGMENT_BYTES_MAX = 1_024 ** 3;

/** Written at once; a write for each entry would take most of the time. */
const WRITE_BYTES = 1_024 ** 2;

/** Where a log ends, and what its next record has to go on from. */
type WalEnd = {
  readonly offset: number;
  readonly crc: number;
  readonly index: bigint;
  /** The highest that it knows: that of an entry may be lower. */
  readonly term: bigint;
  readonly vote: bigint;
};

type WalAppender = {
  /** `data` is an `InternalRaftRequest` in protobuf. */
  append(data: Uint8Array): Promise<void>;
  /** Marks all of it as committed, and flushes it. Without it nothing was appended. */
  finish(): Promise<void>;
};

/** Opens the log in `dataDirectory`. Rejects where it has none, or one that does not end as etcd leaves it. */
export async function openWalAppender(dataDirectory: string): Promise<WalAppender> {
  const folder = join(dataDirectory, 'member', 'wal');
  const name = (await readdir(folder))
    .filter((each) => SEGMENT_NAME.test(each))
    .toSorted()
    .at(-1);
  if (name === undefined) {
    throw new Error(`${folder} holds no log of etcd`);
  }
  const file = await open(join(folder, name), 'r+');
  try {
    return appenderOf(file, await findEnd(file, name));
  } catch (error) {
    await file.close();
    throw error;
  }
}

function appenderOf(file: FileHandle, end: WalEnd): WalAppender {
  let { offset, crc, index } = end;
  let waiting: Buffer[] = [];
  let waitingBytes = 0;
  const flush = async (): Promise<void> => {
    const bytes = Buffer.concat(waiting);
    await file.write(bytes, 0, bytes.length, offset);
    offset += bytes.length;
    waiting = [];
    waitingBytes = 0;
  };
  const add = async (type: number, data: Uint8Array): Promise<void> => {
    crc = crc32c(crc, data);
    const framed = frame(
      encodeMessage([
        [1, BigInt(type)],
        [2, BigInt(crc)],
        [3, data],
      ]),
    );
    waiting.push(framed);
    waitingBytes += framed.length;
    if (waitingBytes >= WRITE_BYTES) {
      await flush();
    }
  };
  return {
    append: async (data) => {
      index += 1n;
      // raftpb.Entry
      await add(
        RECORD_TYPE.entry,
        encodeMessage([
          [1, 0n],
          [2, end.term],
          [3, index],
          [4, data],
        ]),
      );
    },
    finish: async () => {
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
        await file.sync();
      } finally {
        await file.close();
      }
    },
  };
}

async function findEnd(file: FileHandle, name: string): Promise<WalEnd> {
  const { size } = await file.stat();
  if (size > SEGMENT_BYTES_MAX) {
    throw new Error(`${name} has ${size} bytes, more than etcd writes`);
  }
  const bytes = Buffer.alloc(size);
  await file.read(bytes, 0, size, 0);
  // The index in the name is that of the first entry, which may not be there yet.
  const nextIndex = firstIndexOf(name);
  const before = nextIndex === 0n ? 0n : nextIndex - 1n;
  let end: Omit<WalEnd, 'offset'> = { crc: 0, index: before, term: 0n, vote: 0n };
  const decoder = new WalDecoder((record) => {
    end = { ...after(end, record), crc: record.crc };
    return undefined;
  });
  decoder.begin({ name, sizeBytes: size, isLast: true });
  const read = decoder.push(bytes);
  const decoding = read === 'more' ? decoder.finish() : read;
  if (typeof decoding === 'object') {
    throw new Error(decoding.damaged);
  }
  // What a torn write has left would follow on what is written now.
  await file.truncate(decoder.position);
  await file.truncate(size);
  return { ...end, offset: decoder.position };
}

function after(end: Omit<WalEnd, 'offset'>, { type, data }: WalRecord): Omit<WalEnd, 'offset'> {
  const fields = decodeProtobufFields(data);
  const numberAt = (field: number): bigint => {
    const value = fields?.get(field) ?? 0n;
    return typeof value === 'bigint' ? value : 0n;
  };
  switch (type) {
    case RECORD_TYPE.entry:
      return { ...end, term: later(end.term, numberAt(2)), index: numberAt(3) };
    case RECORD_TYPE.state:
      return { ...end, term: later(end.term, numberAt(1)), vote: numberAt(2) };
    case RECORD_TYPE.snapshot: {
      const index = numberAt(1);
      return index > end.index ? { ...end, index, term: later(end.term, numberAt(2)) } : end;
    }
    default:
      return end;
  }
}

function later(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

/** A record behind its length field, filled up to a multiple of eight bytes. */
function frame(record: Uint8Array): Buffer {
  const padding = (8 - (record.length % 8)) % 8;
  const framed = Buffer.alloc(FRAME_BYTES + record.length + padding);
  framed.writeUInt32LE(record.length);
  framed[7] = padding === 0 ? 0 : 0x80 | padding;
  framed.set(record, FRAME_BYTES);
  return framed;
}
