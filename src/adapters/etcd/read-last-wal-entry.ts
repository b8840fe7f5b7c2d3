import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { LastEntry, LogEnd } from '../../model/last-wal-entry.ts';
import { errorText } from '../../runtime/error-text.ts';
import { integerFieldsOf } from './protobuf-fields.ts';
import { skimToLateEntry } from './seek-near-wal-end.ts';
import { WalDecoder } from './wal-decoder.ts';
import { firstIndexOf, RECORD_TYPE, SEGMENT_NAME, type WalRecord } from './wal-record.ts';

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
  const decoder = new WalDecoder((record) => {
    last = applyRecord(last, record, firstIndex);
    return undefined;
  });
  const chunksFrom = (start: number) => createReadStream(path, { start, highWaterMark: CHUNK_BYTES, signal });
  const position = await skimToLateEntry(chunksFrom(0));
  decoder.begin({ name, sizeBytes: (await stat(path)).size, isLast }, position);
  const damage = await decoder.decodeAll(chunksFrom(position));
  return damage === undefined ? last : { unreadable: damage };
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
