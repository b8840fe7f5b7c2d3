import { createReadStream } from 'node:fs';
import { link, open, readdir, rename, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { ensureDirectory } from '../../runtime/ensure-directory.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { BackupStore, IncompleteWriteScope, StoredObject } from './backup-store.ts';
import { mapErrors } from './map-errors.ts';
import { StoreError, type StoreErrorCode } from './store-error.ts';
import type { StoreErrorMapping } from './translate-sdk-error.ts';

/** The suffix of a file that is still being written. */
const PARTIAL_SUFFIX = '.part';
const FOLDER_MODE = 0o750;
const FILE_MODE = 0o640;

/** Creates a store that is backed by a directory, such as a mounted volume. */
export function createFolderStore(folder: string, hardLink: typeof link = link): BackupStore {
  const mapped = mapErrors(storeErrorOf);
  const pathOf = (name: string): string => join(folder, ...safeSegments(name));
  return {
    place: folder.endsWith('/') ? folder : `${folder}/`,
    write: (name, bytes, signal) =>
      mapped(name, () => writeAtomically(pathOf(name), bytes, hardLink, signal)),
    read: (name, signal) => mapped(name, () => openToRead(pathOf(name), name, signal)),
    list: (prefix, signal) => listObjects(folder, prefix, signal),
    remove: (name) => mapped(name, () => removeFile(pathOf(name))),
    removeIncompleteWrites: (scope, signal) =>
      mapped(scope.prefix, () => removePartialFiles(folder, scope, signal)),
    close: async () => {},
  };
}

/** Splits a name into path segments, and rejects a name that could point outside the directory. */
function safeSegments(name: string): readonly string[] {
  const segments = name.split('/');
  if (segments.some((segment) => segment === '' || segment === '.' || segment === '..')) {
    throw new StoreError(
      'STORE_REFUSED',
      `"${name}" is not a valid backup name: a path segment is empty, "." or ".."`,
    );
  }
  return segments;
}

/** Writes and flushes a temporary file next to `path`, and then gives it the final name unless that name is taken. */
async function writeAtomically(
  path: string,
  bytes: ByteStream,
  hardLink: typeof link,
  signal: AbortSignal,
): Promise<void> {
  ensureDirectory(dirname(path), FOLDER_MODE);
  const temporary = `${path}.${crypto.randomUUID()}${PARTIAL_SUFFIX}`;
  try {
    const file = await open(temporary, 'wx', FILE_MODE);
    try {
      for await (const chunk of bytes) {
        signal.throwIfAborted();
        await file.writeFile(chunk);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await publish(temporary, path, hardLink);
  } finally {
    await unlink(temporary).catch(() => undefined);
  }
  await flush(dirname(path));
}

/**
 * Uses a hard link, which unlike a rename fails if the name is taken. Without hard link support, checks the name first.
 */
async function publish(temporary: string, path: string, hardLink: typeof link): Promise<void> {
  try {
    await hardLink(temporary, path);
  } catch (error) {
    if (errorCode(error) === 'EEXIST') {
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

async function removeFile(path: string): Promise<void> {
  try {
    await unlink(path);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') {
      throw error;
    }
  }
}

async function* listObjects(
  folder: string,
  prefix: string,
  signal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  for (const name of await listFiles(folder, prefix)) {
    signal.throwIfAborted();
    const stats = name.endsWith(PARTIAL_SUFFIX)
      ? undefined
      : await stat(join(folder, name)).catch(() => undefined);
    if (stats !== undefined) {
      yield { name, bytes: stats.size, modifiedAtMs: stats.mtimeMs };
    }
  }
}

async function removePartialFiles(
  folder: string,
  { prefix, isOwn, olderThanMs }: IncompleteWriteScope,
  signal: AbortSignal,
): Promise<void> {
  for (const name of await listFiles(folder, prefix)) {
    signal.throwIfAborted();
    const [, target] = /^(.+)\.[0-9a-f-]{36}\.part$/.exec(name) ?? [];
    const stats =
      target !== undefined && isOwn(target)
        ? await stat(join(folder, name)).catch(() => undefined)
        : undefined;
    if (stats !== undefined && Date.now() - stats.mtimeMs > olderThanMs) {
      await removeFile(join(folder, name));
    }
  }
}

/** Returns the sorted names that start with `prefix`. Other directories are not opened, because they may be unreadable. */
async function listFiles(folder: string, prefix: string, directory = ''): Promise<readonly string[]> {
  const entries = await readdir(join(folder, directory), { withFileTypes: true }).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw storeErrorOf(error, join(folder, directory));
  });
  const lists: (readonly string[])[] = [];
  for (const entry of entries) {
    const name = `${directory}${entry.name}`;
    if (
      entry.isDirectory() &&
      entry.name !== 'lost+found' &&
      (prefix.startsWith(`${name}/`) || name.startsWith(prefix))
    ) {
      lists.push(await listFiles(folder, prefix, `${name}/`));
    } else if (entry.isFile() && name.startsWith(prefix)) {
      lists.push([name]);
    }
  }
  return lists.flat().toSorted();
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
