import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { LastEntry, LogEnd } from '../../model/last-wal-entry.ts';
import { etcdIdOfInteger } from '../../model/member.ts';
import { errorText } from '../../runtime/error-text.ts';
import { decodeProtobufFields, integerFieldsOf } from './protobuf-fields.ts';
import { WalDecoder } from './wal-decoder.ts';
import {
  FRAME_BYTES,
  firstIndexOf,
  RECORD_TYPE,
  SECTOR_BYTES,
  SEGMENT_NAME,
  type WalRecord,
} from './wal-record.ts';

/** The most that is held in memory at once, unless a single entry is larger. */
const CHUNK_BYTES = 256 * 1024;

/**
 * Returns the last WAL entry in `dataDirectory`, committed or not, or a clause that explains why it cannot be read.
 * Reads the end of the newest segment, and older segments only until it finds an entry. Safe while etcd is running.
 */
export function readLastEntry(dataDirectory: string, signal: AbortSignal): Promise<LogEnd> {
  return readLastEntryOfWal(join(dataDirectory, 'member', 'wal'), signal);
}

/** Like `readLastEntry`, for the directory that contains the WAL segments. */
export async function readLastEntryOfWal(directory: string, signal: AbortSignal): Promise<LogEnd> {
  try {
    const names = (await readdir(directory)).filter((name) => SEGMENT_NAME.test(name)).toSorted();
    for (const name of names.toReversed()) {
      const found = await readLastEntryOfSegment(join(directory, name), name, name === names.at(-1), signal);
      if (found !== undefined) {
        return found;
      }
    }
    return { unreadable: 'its WAL has no entries' };
  } catch (error) {
    signal.throwIfAborted();
    return { unreadable: errorText(error) };
  }
}

async function readLastEntryOfSegment(
  path: string,
  name: string,
  isLast: boolean,
  signal: AbortSignal,
): Promise<LogEnd | undefined> {
  const firstIndex = firstIndexOf(name);
  let last: LastEntry | undefined;
  let changes: Changes | undefined;
  const decoder = new WalDecoder((record) => {
    last = applyRecord(last, record, firstIndex);
    changes = record.type === RECORD_TYPE.entry ? applyEntry(changes, record.data) : changes;
    return undefined;
  });
  const chunksFrom = (start: number) => createReadStream(path, { start, highWaterMark: CHUNK_BYTES, signal });
  const position = await skimToLateEntry(chunksFrom(0));
  decoder.begin({ name, sizeBytes: (await stat(path)).size, isLast }, position);
  const damage = await decoder.decodeAll(chunksFrom(position));
  if (damage !== undefined) {
    return { unreadable: damage };
  }
  return last && changes?.removal ? { ...last, removal: changes.removal } : last;
}

/** All membership changes after the entry `since` are known. */
type Changes = { readonly since: bigint; readonly removal?: LastEntry['removal'] };

const ENTRY_CONF_CHANGE = 1n;
const REMOVE_NODE = 1n;

/** Follows the membership changes in `raftpb.Entry` records. */
function applyEntry(changes: Changes | undefined, entry: Uint8Array): Changes {
  const fields = decodeProtobufFields(entry);
  const [index, data] = [fields?.get(3), fields?.get(4)];
  if (typeof index !== 'bigint') {
    return changes ?? { since: 0n };
  }

  const { since, removal } = changes ?? { since: index - 1n };
  if (fields?.get(1) !== ENTRY_CONF_CHANGE || typeof data !== 'object') {
    return removal !== undefined && removal.index < index ? { since, removal } : { since };
  }

  // raftpb.ConfChange
  const numberAt = integerFieldsOf(data);
  const memberId = numberAt(2) === REMOVE_NODE ? etcdIdOfInteger(numberAt(3)) : undefined;
  return { since: index, removal: memberId && { memberId, index, since } };
}

/**
 * Returns the last entry after applying a record. An entry replaces all entries with the same or a higher index. A
 * snapshot counts only if it is beyond all entries, including those of earlier segments, which end before `firstIndex`.
 */
function applyRecord(
  last: LastEntry | undefined,
  { type, data }: WalRecord,
  firstIndex: bigint,
): LastEntry | undefined {
  const numberAt = integerFieldsOf(data);
  if (type === RECORD_TYPE.entry) {
    return { ...last, term: numberAt(2), index: numberAt(3) };
  }
  if (type === RECORD_TYPE.state) {
    return last && { ...last, commit: numberAt(3) };
  }
  const index = numberAt(1);
  const isBeyond = last === undefined ? index > 0n && index >= firstIndex : index > last.index;
  return type === RECORD_TYPE.snapshot && isBeyond ? { term: numberAt(2), index } : last;
}

const EMPTY_SECTOR = Buffer.alloc(SECTOR_BYTES);
/** A record starts with the one-byte key of its `type` field, followed by the type. */
const TYPE_OFFSET = FRAME_BYTES + 1;
/** Only the last write can be torn. Zeros further from the end than the largest request are treated as data. */
const TORN_BYTES_MAX = 2 * 1024 ** 2;

/** A chunk that contains a sector of zeros, and the offset of a complete entry that is at least one chunk before it. */
type SuspectChunk = { readonly position: number; readonly whole: number };

/**
 * Returns the offset of an entry near the end of a segment and before the last writes, or 0 if there is none. Reads only
 * lengths and types: an agent takes 16 s to decode a full segment of small records, but 0.2 s to skim it (measured).
 * @param chunks the segment from its start. Every chunk except the last must be a multiple of the sector size.
 */
export async function skimToLateEntry(chunks: AsyncIterable<Buffer>): Promise<number> {
  const suspects: SuspectChunk[] = [];
  let [position, next, whole, current, earlier] = [0, 0, 0, 0, 0];
  for await (const chunk of chunks) {
    if (chunk.includes(EMPTY_SECTOR)) {
      suspects.push({ position, whole: earlier });
    }
    earlier = whole;
    const frames = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    let offset = next - position;
    while (offset + FRAME_BYTES <= chunk.length) {
      const bodyBytes = frames.getUint32(offset, true);
      if (bodyBytes === 0) {
        return lastCompleteBefore(position + offset, suspects) ?? whole;
      }
      whole = current;
      current = chunk[offset + TYPE_OFFSET] === RECORD_TYPE.entry ? position + offset : current;
      // Records are padded to the size of a frame.
      offset += FRAME_BYTES + bodyBytes + (-bodyBytes & (FRAME_BYTES - 1));
    }
    next = position + offset;
    position += chunk.length;
  }
  return lastCompleteBefore(position, suspects) ?? whole;
}

function lastCompleteBefore(end: number, suspects: readonly SuspectChunk[]): number | undefined {
  return suspects.find(({ position }) => end - position <= TORN_BYTES_MAX)?.whole;
}
