import { createReadStream } from 'node:fs';
import { link, open, opendir, rename, rmdir, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { ensureDirectory } from '../../runtime/ensure-directory.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { BackupStoreClient, IncompleteWriteScope, StoredObject } from './backup-store.ts';
import { directoryEntry } from './bucket-keys.ts';
import { StoreError, type StoreErrorCode } from './store-error.ts';
import { mapErrors, type StoreErrorMapping } from './translate-sdk-error.ts';

/** The suffix of a file that is still being written. */
const PARTIAL_SUFFIX = '.part';
/**
 * Partial files are at most this many directories deep, which is `NAMESPACE/NAME/HISTORY/`. A cleanup therefore finds
 * them without reading the directories of the segments, which can hold millions of files.
 */
const PARTIAL_DEPTH_MAX = 3;
/** Replaces the slashes of the deeper directories in the name of a partial file. */
const ESCAPED_SLASH = '%2F';
/** A write repeats a step only if a deletion removes its directory within microseconds, so a few attempts suffice. */
const DIRECTORY_ATTEMPTS_MAX = 8;
const FOLDER_MODE = 0o750;
const FILE_MODE = 0o640;

/** Creates a store that is backed by a directory, such as a mounted volume. */
export function createLocalDirectoryStore(folder: string, hardLink: typeof link = link): BackupStoreClient {
  const mapped = mapErrors(storeErrorOf);
  const pathOf = (name: string): string => join(folder, ...safeSegments(name));
  return {
    place: folder.endsWith('/') ? folder : `${folder}/`,
    write: (name, bytes, signal) =>
      mapped(name, () => writeAtomically(pathOf(name), pathOf(partialNameOf(name)), bytes, hardLink, signal)),
    read: (name, signal) => mapped(name, () => openToRead(pathOf(name), name, signal)),
    list: (prefix, signal, after) => listObjects(folder, { prefix, after }, signal),
    listChildren: (prefix, signal) => listObjects(folder, { prefix, isShallow: true }, signal),
    remove: (name) => mapped(name, () => removeFile(folder, name)),
    removeIncompleteWrites: (scope, signal) =>
      mapped(scope.prefix, () => removePartialFiles(folder, scope, signal)),
    close: async () => {},
  };
}

/** Splits a name into path segments, and rejects a name that could point outside the directory. */
function safeSegments(name: string): readonly string[] {
  const segments = name.split('/');
  if (!segments.every(isSafeSegment)) {
    throw new StoreError(
      'STORE_REFUSED',
      `"${name}" is not a valid backup name: a path segment is empty, "." or ".."`,
    );
  }
  return segments;
}

function partialNameOf(name: string): string {
  const segments = name.split('/');
  const rest = segments.splice(Math.min(PARTIAL_DEPTH_MAX, segments.length - 1)).join(ESCAPED_SLASH);
  return [...segments, `${rest}.${crypto.randomUUID()}${PARTIAL_SUFFIX}`].join('/');
}

/** Writes and flushes a temporary file, and then gives it the final name unless that name is taken. */
async function writeAtomically(
  path: string,
  temporary: string,
  bytes: ByteStream,
  hardLink: typeof link,
  signal: AbortSignal,
): Promise<void> {
  try {
    const file = await createInDirectory(temporary, () => open(temporary, 'wx', FILE_MODE));
    try {
      for await (const chunk of bytes) {
        signal.throwIfAborted();
        await file.writeFile(chunk);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await createInDirectory(path, () => publish(temporary, path, hardLink));
  } finally {
    await unlink(temporary).catch(() => undefined);
  }
  await flush(dirname(path));
}

/** Creates the directory of `path` and calls `create`. Retries if a concurrent deletion removes the empty directory. */
async function createInDirectory<T>(path: string, create: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      ensureDirectory(dirname(path), FOLDER_MODE);
      return await create();
    } catch (error) {
      if (errorCode(error) !== 'ENOENT' || attempt === DIRECTORY_ATTEMPTS_MAX) {
        throw error;
      }
    }
  }
}

/**
 * Uses a hard link, which unlike a rename fails if the name is taken. Without hard link support, checks the name first.
 */
async function publish(temporary: string, path: string, hardLink: typeof link): Promise<void> {
  try {
    await hardLink(temporary, path);
  } catch (error) {
    if (['EEXIST', 'ENOENT'].includes(errorCode(error) ?? '')) {
      throw error;
    }
    if ((await stat(path).catch(() => undefined)) !== undefined) {
      throw new StoreError('STORE_OBJECT_EXISTS', `an object of this name already exists (${path})`);
    }
    await rename(temporary, path);
  }
}

async function flush(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } catch (error) {
    // Some network file systems cannot flush a directory.
    if (!['EINVAL', 'ENOTSUP'].includes(errorCode(error) ?? '')) {
      throw error;
    }
  } finally {
    await handle.close();
  }
}

async function openToRead(path: string, name: string, signal: AbortSignal): Promise<ByteStream> {
  // Open the file now, so that a missing file is reported before the caller starts reading.
  const file = await open(path, 'r');
  return readAll(createReadStream(path, { fd: file, signal }), name);
}

async function* readAll(stream: ByteStream, name: string): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* stream;
  } catch (error) {
    throw storeErrorOf(error, name);
  }
}

/** Removes a file, and then each directory below `folder` that became empty. */
async function removeFile(folder: string, name: string): Promise<void> {
  await unlink(join(folder, ...safeSegments(name))).catch(ignoreMissing);
  try {
    for (let directory = dirname(name); directory !== '.'; directory = dirname(directory)) {
      await rmdir(join(folder, directory));
    }
  } catch {
    // The directory is not empty or cannot be removed. Neither affects the objects.
  }
}

async function* listObjects(
  folder: string,
  query: DirectoryQuery,
  signal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  try {
    yield* listDirectory(folder, { ...query, includes: (name) => !name.endsWith(PARTIAL_SUFFIX) }, signal);
  } catch (error) {
    throw storeErrorOf(error, join(folder, query.prefix));
  }
}

async function removePartialFiles(
  folder: string,
  { prefix, isOwn, olderThanMs }: IncompleteWriteScope,
  signal: AbortSignal,
): Promise<void> {
  // Earlier releases wrote each partial file next to its object. Only those of snapshots are large.
  const includes = (name: string): boolean =>
    name.endsWith('/')
      ? name.split('/').length - 1 <= PARTIAL_DEPTH_MAX || name.endsWith('/snapshots/')
      : name.endsWith(PARTIAL_SUFFIX);
  for await (const { name, modifiedAtMs } of listDirectory(folder, { prefix, includes }, signal)) {
    const target = /^(.+)\.[0-9a-f-]{36}\.part$/.exec(name)?.[1]?.replaceAll(ESCAPED_SLASH, '/');
    if (target !== undefined && isOwn(target) && Date.now() - modifiedAtMs > olderThanMs) {
      await removeFile(folder, name);
    }
  }
}

const DENIED: StoreErrorMapping = [
  'STORE_FORBIDDEN',
  'the user of this process has no read and write permission on the backup directory; change the owner of the directory, or securityContext in podTemplate',
];

const BY_ERROR_CODE: Readonly<Record<string, readonly [code: StoreErrorCode, remedy: string]>> = {
  ENOENT: ['STORE_OBJECT_MISSING', 'the file does not exist; correct the name, or restore another backup'],
  EEXIST: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
  EACCES: DENIED,
  EPERM: DENIED,
  EROFS: ['STORE_FORBIDDEN', 'the backup volume is read-only; set local.claimName to a writable PVC'],
  ENOSPC: ['STORE_FULL', 'the backup volume is full; expand it, or keep fewer backups'],
  EDQUOT: ['STORE_FULL', 'the quota of the backup volume is exceeded; raise it, or keep fewer backups'],
  EIO: ['STORE_BUSY', 'the backup volume reports an I/O error'],
  ESTALE: ['STORE_BUSY', 'the file handle of the backup volume is stale'],
};

/** Translates a file system error into a StoreError. Errors from the data source are returned unchanged. */
function storeErrorOf(error: unknown, name: string): unknown {
  const isSystemError = error instanceof Error && 'syscall' in error;
  if (!isSystemError) {
    return error;
  }
  const [code, remedy] = BY_ERROR_CODE[errorCode(error) ?? ''] ?? [
    'STORE_REFUSED',
    'the backup volume rejects the operation',
  ];
  return new StoreError(code, `${remedy} (${name}: ${errorText(error)})`, error);
}

// Lists the files below a directory in the order of an object store, lazily and in bounded memory.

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
  /** Whether to list each subdirectory instead of its files. */
  readonly isShallow?: boolean;
  readonly namesMax?: number;
};

/** Returns whether a path segment stays inside its directory. */
function isSafeSegment(segment: string): boolean {
  return segment !== '' && segment !== '.' && segment !== '..';
}

/** Directories outside the query are not opened, because they may be huge or unreadable. @throws the system error */
export async function* listDirectory(
  root: string,
  { prefix, after = '', includes = () => true, isShallow, namesMax = NAMES_PER_PASS_MAX }: DirectoryQuery,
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
        const names = group.map((entry) => `${directory}${entry}`);
        const [first = ''] = names;
        if (first.endsWith('/')) {
          yield* isShallow ? [directoryEntry(first)] : walk(first);
        } else {
          yield* await statFiles(root, names);
        }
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
function ignoreMissing(error: unknown): undefined {
  if (!['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '')) {
    throw error;
  }
}
