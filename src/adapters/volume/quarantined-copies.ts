/** What lies in `quarantine/`: a folder for each copy, with `data/`, a note that says why, and a marker in some. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { MARKER_FILE, type Marker } from '../../model/marker.ts';
import type { EtcdId } from '../../model/member.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readWal } from '../etcd/wal.ts';
import { readMarker } from './marker-file.ts';

/** Beside the data, for people, and for the agent that may have to take the data back. */
export const NOTE_FILE = 'note.json';

export type QuarantinedCopy = {
  /** Its folder. It begins with the time, so the oldest come first. */
  readonly name: string;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  /** Only of data that a restore has set aside; see `DiscardedCopy`. */
  readonly discarded?: { readonly generation: number; readonly marker?: Marker };
};

export type CopyReader = {
  /** All whose log says whose they are, oldest first. */
  readonly list: (signal: AbortSignal) => Promise<readonly QuarantinedCopy[]>;
  /** To be called after one was moved or deleted. */
  readonly forget: () => void;
};

/** Nobody writes to a copy once it is there, so each is read once and then known by its name. */
export function createCopyReader(quarantine: string): CopyReader {
  const known = new Map<string, QuarantinedCopy>();
  return {
    list: async (signal) => {
      const copies: QuarantinedCopy[] = [];
      for (const name of (await namesIn(quarantine)).toSorted()) {
        const copy = known.get(name) ?? (await readCopy(quarantine, name, signal));
        if (copy !== undefined) {
          known.set(name, copy);
          copies.push(copy);
        }
      }
      return copies;
    },
    forget: () => known.clear(),
  };
}

/** What cannot be read is nobody's; it may be legible at the next look. */
async function readCopy(
  quarantine: string,
  name: string,
  signal: AbortSignal,
): Promise<QuarantinedCopy | undefined> {
  const folder = join(quarantine, name);
  try {
    const wal = await readWal(join(folder, 'data'), signal);
    if (wal.kind !== 'present') {
      return undefined;
    }
    const { clusterId, memberId } = wal;
    const discarded = await readDiscarded(folder);
    return { name, clusterId, memberId, ...(discarded === undefined ? {} : { discarded }) };
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

const noteSchema = v.object({ reason: v.literal('DataDiscarded'), generation: v.number() });

async function readDiscarded(folder: string): Promise<QuarantinedCopy['discarded']> {
  const text = await readFile(join(folder, NOTE_FILE), 'utf8');
  const note = v.safeParse(v.pipe(v.string(), v.parseJson(), noteSchema), text);
  if (!note.success) {
    return undefined;
  }
  const { generation } = note.output;
  const found = await readMarker(join(folder, MARKER_FILE));
  return found.kind === 'present' ? { generation, marker: found.marker } : { generation };
}

async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw error;
  }
}
