import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { LastEntry, LogEnd } from '../../model/last-entry.ts';
import { errorText } from '../../runtime/error-text.ts';
import { decodeProtobufFields } from './protobuf-fields.ts';
import { WalDecoder } from './wal-decoder.ts';
import { firstIndexOf, RECORD_TYPE, SEGMENT_NAME, type WalRecord } from './wal-record.ts';
import { skimToLateEntry } from './wal-skim.ts';

/** So much is in memory at once, or one entry where that is larger. */
const CHUNK_BYTES = 256 * 1024;

/**
 * Where the log in `dataDirectory` ends, committed or not; or one clause that says why that cannot be told. Reads the
 * end of the newest segment, and older ones only as long as there was no entry. Works beside a running etcd.
 */
export async function readLastEntry(dataDirectory: string, signal: AbortSignal): Promise<LogEnd> {
  const folder = join(dataDirectory, 'member', 'wal');
  try {
    const names = (await readdir(folder)).filter((name) => SEGMENT_NAME.test(name)).toSorted();
    for (const name of names.toReversed()) {
      const found = await lastIn(join(folder, name), name, name === names.at(-1), signal);
      if (found !== undefined) {
        return found;
      }
    }
    return { unreadable: 'its log has no entry' };
  } catch (error) {
    signal.throwIfAborted();
    return { unreadable: errorText(error) };
  }
}

async function lastIn(
  path: string,
  name: string,
  isLast: boolean,
  signal: AbortSignal,
): Promise<LogEnd | undefined> {
  const firstIndex = firstIndexOf(name);
  let last: LastEntry | undefined;
  const decoder = new WalDecoder((record) => {
    last = after(last, record, firstIndex);
    return undefined;
  });
  const chunksFrom = (start: number) => createReadStream(path, { start, highWaterMark: CHUNK_BYTES, signal });
  const position = await skimToLateEntry(chunksFrom(0));
  decoder.begin({ name, sizeBytes: (await stat(path)).size, isLast }, position);
  for await (const chunk of chunksFrom(position)) {
    const decoding = decoder.push(chunk);
    if (decoding !== 'more') {
      return decoding === 'over' ? last : { unreadable: decoding.damaged };
    }
  }
  const end = decoder.finish();
  return typeof end === 'object' ? { unreadable: end.damaged } : last;
}

/**
 * An entry takes the place of those of its index and above. A snapshot counts where it goes beyond all of them, also those of
 * earlier segments, which end before `firstIndex`.
 */
function after(
  last: LastEntry | undefined,
  { type, data }: WalRecord,
  firstIndex: bigint,
): LastEntry | undefined {
  const fields = decodeProtobufFields(data);
  const numberAt = (field: number): bigint => {
    const value = fields?.get(field) ?? 0n;
    return typeof value === 'bigint' ? value : 0n;
  };
  if (type === RECORD_TYPE.entry) {
    return { term: numberAt(2), index: numberAt(3) };
  }
  const index = numberAt(1);
  const isBeyond = last === undefined ? index > 0n && index >= firstIndex : index > last.index;
  return type === RECORD_TYPE.snapshot && isBeyond ? { term: numberAt(2), index } : last;
}
