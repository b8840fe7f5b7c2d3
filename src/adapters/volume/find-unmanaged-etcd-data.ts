import { readdir, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import type { Wal } from '../../model/member-volume-state.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { readLastEntryOfWal } from '../etcd/read-last-wal-entry.ts';
import { readWal, readWalDirectory } from '../etcd/read-wal-member-identity.ts';

/** The data that an unmanaged etcd left on a volume that no agent has written to. */
export type UnmanagedData = Wal | { readonly kind: 'several'; readonly places: readonly string[] };

/** The volume root as a data directory: etcd's `member/` is directly at the root. */
export const ROOT_PLACE = '.';

/** The directory that restored files are downloaded to before it becomes `data/`. Its contents may be incomplete. */
export const FETCHED_PLACE = 'restored';

/** Directories of quorate and of the file system. Their contents are never adopted. */
const RESERVED_DIRECTORIES: ReadonlySet<string> = new Set([
  'quarantine',
  'restore',
  FETCHED_PLACE,
  'lost+found',
]);

/** etcd's data directory on a volume that an agent manages. */
export const DATA_PLACE = 'data';

/** Searches two levels below the root, which covers a data directory inside a `subPath` mount. */
const DEPTH_MAX = 2;
/** A volume with more directories is not an etcd volume. It counts as unreadable, never as empty. */
const DIRECTORIES_MAX = 1_000;

/**
 * Searches a volume for the data of an unmanaged etcd. Any name is accepted: etcd's default is `NAME.etcd`, and Helm
 * charts differ. The caller has checked that `data/` has no WAL.
 * @throws {VolumeUnreadableError} or a file system error, because an unreadable directory does not count as empty
 */
export async function findUnmanagedData(root: string, signal: AbortSignal): Promise<UnmanagedData> {
  const found: { readonly place: string; readonly wal: Exclude<Wal, { kind: 'none' }> }[] = [];
  for (const place of await listPlaces(root)) {
    const wal = await dataAt(root, place, signal);
    if (wal.kind !== 'none') {
      found.push({ place, wal });
    }
  }
  const [only, ...others] = found;
  if (only === undefined) {
    return { kind: 'none' };
  }
  const isDataThere = (await typeAt(join(root, DATA_PLACE, 'member'))) === 'directory';
  const places = new Set([...(isDataThere ? [DATA_PLACE] : []), ...found.map(({ place }) => place)]);
  return others.length > 0 || places.size > 1
    ? { kind: 'several', places: [...places] }
    : { ...only.wal, place: only.place };
}

/** Returns the last WAL entry of the unmanaged data at `place`, without moving the data. */
export async function readUnmanagedLogEnd(root: string, place: string, signal: AbortSignal): Promise<LogEnd> {
  const own = join(place, 'member', 'wal');
  try {
    const hasOwn = (await readWal(join(root, place), signal)).kind !== 'none';
    const wal = hasOwn ? own : ((await findSeparateWal(root)) ?? own);
    return await readLastEntryOfWal(join(root, wal), signal);
  } catch (error) {
    signal.throwIfAborted();
    return { unreadable: errorText(error) };
  }
}

/** Returns the directory of etcd's `--wal-dir`, if the volume has exactly one such directory. */
export async function findSeparateWal(root: string): Promise<string | undefined> {
  const found: string[] = [];
  for (const place of (await listPlaces(root)).filter((each) => each !== ROOT_PLACE)) {
    const names = await readdir(join(root, place));
    if (!names.includes('member') && names.some((name) => name.endsWith('.wal'))) {
      found.push(place);
    }
  }
  return found.length === 1 ? found[0] : undefined;
}

/** Returns the directories that can be a data directory or a WAL directory, relative to the volume. */
async function listPlaces(root: string): Promise<readonly string[]> {
  const places = [ROOT_PLACE];
  for (const place of places) {
    if (place !== ROOT_PLACE && place.split(sep).length >= DEPTH_MAX) {
      continue;
    }
    for (const name of (await readdir(join(root, place))).toSorted()) {
      const isReserved = name === 'member' || (place === ROOT_PLACE && RESERVED_DIRECTORIES.has(name));
      if (!isReserved && (await typeAt(join(root, place, name))) === 'directory') {
        places.push(join(place, name));
      }
    }
    if (places.length > DIRECTORIES_MAX) {
      throw new Error(
        `the volume has more than ${DIRECTORIES_MAX} directories, which cannot all be searched for etcd data`,
      );
    }
  }
  return places;
}

/**
 * Reads a candidate directory. A database without a WAL does not count as empty, although etcd would treat it that way.
 */
async function dataAt(root: string, place: string, signal: AbortSignal): Promise<Wal> {
  const directory = join(root, place);
  if ((await typeAt(join(directory, 'member'))) !== 'directory') {
    return { kind: 'none' };
  }
  const wal = await readWal(directory, signal);
  if (wal.kind !== 'none' || (await typeAt(join(directory, 'member', 'snap', 'db'))) === 'nothing') {
    return wal;
  }
  const separate = await findSeparateWal(root);
  return separate === undefined
    ? { kind: 'unreadable', why: 'the directory has a database but no WAL' }
    : readWalDirectory(join(root, separate), signal);
}

async function typeAt(path: string): Promise<'directory' | 'other' | 'nothing'> {
  try {
    return (await stat(path)).isDirectory() ? 'directory' : 'other';
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '')) {
      return 'nothing';
    }
    throw error;
  }
}
