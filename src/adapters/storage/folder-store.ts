import { createReadStream } from 'node:fs';
import { link, open, readdir, rename, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { makeFolder } from '../../runtime/make-folder.ts';
import type { BackupStore, StoredObject, TidyScope } from './backup-store.ts';
import { mapErrors } from './map-errors.ts';
import type { Verdict } from './remote-error.ts';
import { StoreError, type StoreErrorCode } from './store-error.ts';

/** Marks what is still being written. */
const PART = '.part';
const FOLDER_MODE = 0o750;
const FILE_MODE = 0o640;

/** Backups in a folder, such as a mounted volume. */
export function createFolderStore(folder: string, hardLink: typeof link = link): BackupStore {
  const mapped = mapErrors(storeErrorOf);
  const pathOf = (name: string): string => join(folder, ...safeSegments(name));
  return {
    place: folder.endsWith('/') ? folder : `${folder}/`,
    write: (name, bytes, signal) => mapped(name, () => writeWhole(pathOf(name), bytes, hardLink, signal)),
    read: (name, signal) => mapped(name, () => openToRead(pathOf(name), name, signal)),
    list: (prefix, signal) => listIn(folder, prefix, signal),
    remove: (name) => mapped(name, () => removeAt(pathOf(name))),
    tidy: (scope, signal) => mapped(scope.prefix, () => removeParts(folder, scope, signal)),
    close: async () => {},
  };
}

/** A name never leads out of the folder. */
function safeSegments(name: string): readonly string[] {
  const segments = name.split('/');
  if (segments.some((segment) => segment === '' || segment === '.' || segment === '..')) {
    throw new StoreError(
      'STORE_REFUSED',
      `"${name}" is no name of a backup: it has an empty part, "." or ".."`,
    );
  }
  return segments;
}

/** Beside it first, flushed, and then under its name, unless that is taken. */
async function writeWhole(
  path: string,
  bytes: ByteStream,
  hardLink: typeof link,
  signal: AbortSignal,
): Promise<void> {
  makeFolder(dirname(path), FOLDER_MODE);
  const aside = `${path}.${crypto.randomUUID()}${PART}`;
  try {
    const file = await open(aside, 'wx', FILE_MODE);
    try {
      for await (const chunk of bytes) {
        signal.throwIfAborted();
        await file.writeFile(chunk);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await publish(aside, path, hardLink);
  } finally {
    await unlink(aside).catch(() => undefined);
  }
  await flush(dirname(path));
}

/** Unlike a rename, a link fails if the name is taken. Without hard links, the name is checked first. */
async function publish(aside: string, path: string, hardLink: typeof link): Promise<void> {
  try {
    await hardLink(aside, path);
  } catch (error) {
    if (errorCode(error) === 'EEXIST') {
      throw error;
    }
    if ((await stat(path).catch(() => undefined)) !== undefined) {
      throw new StoreError('STORE_OBJECT_EXISTS', `an object of this name already exists (${path})`);
    }
    await rename(aside, path);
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
  // Opened now, so that a file that is missing is told of before anybody reads.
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

async function removeAt(path: string): Promise<void> {
  try {
    await unlink(path);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') {
      throw error;
    }
  }
}

async function* listIn(
  folder: string,
  prefix: string,
  signal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  for (const name of await filesIn(folder, prefix)) {
    signal.throwIfAborted();
    const facts = name.endsWith(PART) ? undefined : await stat(join(folder, name)).catch(() => undefined);
    if (facts !== undefined) {
      yield { name, bytes: facts.size, modifiedAtMs: facts.mtimeMs };
    }
  }
}

async function removeParts(
  folder: string,
  { prefix, isOwn, olderThanMs }: TidyScope,
  signal: AbortSignal,
): Promise<void> {
  for (const name of await filesIn(folder, prefix)) {
    signal.throwIfAborted();
    const [, target] = /^(.+)\.[0-9a-f-]{36}\.part$/.exec(name) ?? [];
    const facts =
      target !== undefined && isOwn(target)
        ? await stat(join(folder, name)).catch(() => undefined)
        : undefined;
    if (facts !== undefined && Date.now() - facts.mtimeMs > olderThanMs) {
      await removeAt(join(folder, name));
    }
  }
}

/** Returns the sorted names that start with `prefix`. Other directories are not opened, because they may be unreadable. */
async function filesIn(folder: string, prefix: string, directory = ''): Promise<readonly string[]> {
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
      lists.push(await filesIn(folder, prefix, `${name}/`));
    } else if (entry.isFile() && name.startsWith(prefix)) {
      lists.push([name]);
    }
  }
  return lists.flat().toSorted();
}

const DENIED: Verdict = [
  'STORE_FORBIDDEN',
  'the user of this process may not read and write the directory; change its owner, or securityContext in podTemplate',
];

const VERDICTS: Readonly<Record<string, readonly [code: StoreErrorCode, remedy: string]>> = {
  ENOENT: ['STORE_OBJECT_MISSING', 'the file does not exist; correct the name, or restore another backup'],
  EEXIST: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
  EACCES: DENIED,
  EPERM: DENIED,
  EROFS: ['STORE_FORBIDDEN', 'the volume is read-only; name a writable one in local.claimName'],
  ENOSPC: ['STORE_FULL', 'the volume is full; enlarge it, or keep fewer backups'],
  EDQUOT: ['STORE_FULL', 'the quota of the volume is used up; enlarge it, or keep fewer backups'],
  EIO: ['STORE_BUSY', 'the volume reports an I/O error'],
  ESTALE: ['STORE_BUSY', 'the file handle of the volume is stale'],
};

/** Errors of whoever gives the bytes stay what they are. */
function storeErrorOf(error: unknown, name: string): unknown {
  const isOfSystem = error instanceof Error && 'syscall' in error;
  if (!isOfSystem) {
    return error;
  }
  const [code, remedy] = VERDICTS[errorCode(error) ?? ''] ?? [
    'STORE_REFUSED',
    'the volume rejects the operation',
  ];
  return new StoreError(code, `${remedy} (${name}: ${errorText(error)})`, error);
}
