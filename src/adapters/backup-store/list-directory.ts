/** Lists the files below a directory in the order of an object store, lazily and in bounded memory. */
import { opendir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode } from '../../runtime/error-text.ts';
import type { StoredObject } from './backup-store.ts';

/** This many names take about 20 MB. A directory with more entries is read in several passes. */
const NAMES_PER_PASS_MAX = 200_000;
/** Each read is a round trip to the thread pool, which dominates at Node's default of 32 entries. */
const ENTRIES_PER_READ = 1_024;
/** Enough to keep the thread pool busy, and little wasted work if the caller stops early. */
const CONCURRENT_STATS = 64;

type DirectoryQuery = {
  readonly prefix: string;
  readonly after?: string | undefined;
  /** Returns whether to list a file, or to enter a directory. The name of a directory ends with a slash. */
  readonly includes?: (name: string) => boolean;
  readonly namesMax?: number;
};

/** Returns whether a path segment stays inside its directory. */
export function isSafeSegment(segment: string): boolean {
  return segment !== '' && segment !== '.' && segment !== '..';
}

/** Directories outside the query are not opened, because they may be huge or unreadable. @throws the system error */
export async function* listDirectory(
  root: string,
  { prefix, after = '', includes = () => true, namesMax = NAMES_PER_PASS_MAX }: DirectoryQuery,
  signal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  const isSelected = (name: string): boolean =>
    (name > after || (name.endsWith('/') && after.startsWith(name))) &&
    name.startsWith(prefix) &&
    includes(name);

  async function* walk(directory: string): AsyncGenerator<StoredObject, void, undefined> {
    for (let last: string | undefined = ''; last !== undefined; ) {
      const from: string = last;
      const isNext = (entry: string): boolean => entry > from && isSelected(`${directory}${entry}`);
      const entries = await readFirstEntries(join(root, directory), isNext, namesMax, signal);
      for (const group of groupFiles(entries)) {
        signal.throwIfAborted();
        yield* group[0]?.endsWith('/')
          ? walk(`${directory}${group[0]}`)
          : await statFiles(
              root,
              group.map((entry) => `${directory}${entry}`),
            );
      }
      last = entries[namesMax - 1];
    }
  }

  const start = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  if (start.split('/').slice(0, -1).every(isSafeSegment) && (prefix > after || after.startsWith(prefix))) {
    yield* walk(start);
  }
}

/** Returns the first `count` selected entries. A directory gets a trailing slash, so that it sorts as its files do. */
async function readFirstEntries(
  path: string,
  isSelected: (entry: string) => boolean,
  count: number,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const entries: string[] = [];
  let ceiling: string | undefined;
  for await (const found of (await opendir(path, { bufferSize: ENTRIES_PER_READ }).catch(ignoreMissing)) ??
    []) {
    signal.throwIfAborted();
    const entry = found.isDirectory() ? `${found.name}/` : found.name;
    const isListable = found.isDirectory() ? found.name !== 'lost+found' : found.isFile();
    if (isListable && (ceiling === undefined || entry < ceiling) && isSelected(entry)) {
      entries.push(entry);
    }
    if (entries.length > 1.25 * count) {
      entries.sort().length = count;
      ceiling = entries.at(-1);
    }
  }
  return entries.sort().slice(0, count);
}

/** Yields each directory alone, and consecutive files in groups. */
function* groupFiles(entries: readonly string[]): Generator<readonly string[], void, undefined> {
  for (let index = 0; index < entries.length; ) {
    const next = entries.slice(index, index + CONCURRENT_STATS);
    const directoryAt = next.findIndex((entry) => entry.endsWith('/'));
    const group = directoryAt === -1 ? next : next.slice(0, Math.max(directoryAt, 1));
    index += group.length;
    yield group;
  }
}

async function statFiles(root: string, names: readonly string[]): Promise<readonly StoredObject[]> {
  const objects = names.map(async (name) => {
    const stats = await stat(join(root, name)).catch(ignoreMissing);
    return stats === undefined ? [] : [{ name, bytes: stats.size, modifiedAtMs: stats.mtimeMs }];
  });
  return (await Promise.all(objects)).flat();
}

/** Rethrows every error except that of a path that does not exist. */
export function ignoreMissing(error: unknown): undefined {
  if (!['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '')) {
    throw error;
  }
}
