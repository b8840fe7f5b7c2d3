import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Wal } from '../../model/member-volume-state.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readWal } from '../etcd/read-wal-member-identity.ts';

/** The data that an unmanaged etcd left on a volume that no agent has written to. */
export type UnmanagedData = Wal | { readonly kind: 'several'; readonly places: readonly string[] };

/** The volume root as a data directory: etcd's `member/` is directly at the root. */
export const ROOT_PLACE = '.';

/** The directory that restored files are downloaded to before it becomes `data/`. Its contents may be incomplete. */
export const FETCHED_PLACE = 'restored';

/** Directories of quorate and of the file system. Their contents are never adopted. */
const RESERVED_DIRECTORIES: ReadonlySet<string> = new Set([
  'data',
  'quarantine',
  'restore',
  FETCHED_PLACE,
  'lost+found',
]);

/**
 * Searches `root` and its direct subdirectories for the data of an unmanaged etcd. Any name is accepted: etcd's default
 * is `NAME.etcd`, and Helm charts differ. The caller has checked that `data/` has no WAL.
 * @throws {VolumeUnreadableError} or a file system error, because an unreadable directory does not count as empty
 */
export async function findUnmanagedData(root: string, signal: AbortSignal): Promise<UnmanagedData> {
  const found: { readonly place: string; readonly wal: Exclude<Wal, { kind: 'none' }> }[] = [];
  const names = (await readdir(root)).filter((name) => !RESERVED_DIRECTORIES.has(name)).toSorted();
  for (const place of [ROOT_PLACE, ...names]) {
    const wal = await dataAt(join(root, place), signal);
    if (wal.kind !== 'none') {
      found.push({ place, wal });
    }
  }
  const [only, ...others] = found;
  if (only === undefined) {
    return { kind: 'none' };
  }
  const isDataThere = (await typeAt(join(root, 'data', 'member'))) === 'directory';
  return others.length > 0 || isDataThere
    ? { kind: 'several', places: [...(isDataThere ? ['data'] : []), ...found.map(({ place }) => place)] }
    : { ...only.wal, place: only.place };
}

/**
 * Reads a candidate directory. A database without a WAL does not count as empty, although etcd would treat it that way.
 */
async function dataAt(directory: string, signal: AbortSignal): Promise<Wal> {
  if ((await typeAt(join(directory, 'member'))) !== 'directory') {
    return { kind: 'none' };
  }
  const wal = await readWal(directory, signal);
  return wal.kind === 'none' && (await typeAt(join(directory, 'member', 'snap', 'db'))) !== 'nothing'
    ? { kind: 'unreadable', why: 'the directory has a database but no WAL' }
    : wal;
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
