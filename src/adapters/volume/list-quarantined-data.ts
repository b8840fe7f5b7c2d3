/** Reads `quarantine/`, which has one directory per copy, with `data/`, a `note.json` and sometimes a marker. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import type { EtcdId } from '../../model/member.ts';
import { MARKER_FILE, type Marker } from '../../model/volume-identity-marker.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readWal } from '../etcd/read-wal-member-identity.ts';
import { readMarker } from './read-volume-identity-marker.ts';

/** Records why the data was quarantined, for users and for an agent that may have to move the data back. */
export const NOTE_FILE = 'note.json';

export type QuarantinedCopy = {
  /** The name of the copy's directory. It starts with a timestamp, so the oldest copy sorts first. */
  readonly name: string;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  /** Set only for data that a restore quarantined. See `DiscardedCopy`. */
  readonly discarded?: { readonly generation: number; readonly marker?: Marker } | undefined;
};

export type CopyReader = {
  /** Lists all copies whose WAL identifies their cluster and member, oldest first. */
  readonly list: (signal: AbortSignal) => Promise<readonly QuarantinedCopy[]>;
  /** Clears the cache. Must be called after a copy is moved or deleted. */
  readonly clearCache: () => void;
};

/** Creates a reader that caches each copy by name. A quarantined copy never changes. */
export function createQuarantineLister(quarantine: string): CopyReader {
  const cache = new Map<string, QuarantinedCopy>();
  return {
    list: async (signal) => {
      const copies: QuarantinedCopy[] = [];
      for (const name of (await namesIn(quarantine)).toSorted()) {
        const copy = cache.get(name) ?? (await readCopy(quarantine, name, signal));
        if (copy !== undefined) {
          cache.set(name, copy);
          copies.push(copy);
        }
      }
      return copies;
    },
    clearCache: () => cache.clear(),
  };
}

/** Returns undefined for an unreadable copy, which belongs to no known cluster. The next listing tries again. */
async function readCopy(
  quarantine: string,
  name: string,
  signal: AbortSignal,
): Promise<QuarantinedCopy | undefined> {
  const copyDirectory = join(quarantine, name);
  try {
    const wal = await readWal(join(copyDirectory, 'data'), signal);
    if (wal.kind !== 'present') {
      return undefined;
    }
    const { clusterId, memberId } = wal;
    const discarded = await readDiscarded(copyDirectory);
    return { name, clusterId, memberId, discarded };
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

const recordSchema = v.object({ reason: v.literal('DataDiscarded'), generation: v.number() });

async function readDiscarded(copyDirectory: string): Promise<QuarantinedCopy['discarded']> {
  const text = await readFile(join(copyDirectory, NOTE_FILE), 'utf8');
  const record = v.safeParse(v.pipe(v.string(), v.parseJson(), recordSchema), text);
  if (!record.success) {
    return undefined;
  }
  const { generation } = record.output;
  const found = await readMarker(join(copyDirectory, MARKER_FILE));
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
