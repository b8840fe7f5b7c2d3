import { createHash } from 'node:crypto';
import { copyFile, mkdir, readFile, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectoryOf } from '../tools/cache-directory.ts';

export type PinnedFile = {
  readonly name: string;
  /** The algorithm and digest in lock file format: `sha512-…` in base64. */
  readonly integrity: string;
};

/** Returns the cache path of a downloaded file. Files are cached because their source might remove them later. */
export function pathOfPinned({ name }: PinnedFile): string {
  return join(cacheDirectoryOf(process.env), 'quorate', 'release', name);
}

/** Returns whether the file is cached and has the pinned digest. */
export async function isPinnedFileCached(file: PinnedFile): Promise<boolean> {
  const bytes = await readFile(pathOfPinned(file)).catch(() => undefined);
  return bytes !== undefined && integrityOf(bytes, file.integrity) === file.integrity;
}

/** Adds a downloaded file to the cache. @throws Error if the file does not have the pinned digest */
export async function cachePinnedFile(file: PinnedFile, downloaded: string): Promise<void> {
  const found = integrityOf(await readFile(downloaded), file.integrity);
  if (found !== file.integrity) {
    throw new Error(`${file.name} has the digest ${found}, but ${file.integrity} is pinned`);
  }
  const path = pathOfPinned(file);
  await mkdir(dirname(path), { recursive: true });
  // Rename atomically, so that a concurrent reader never sees a partial file.
  const partial = `${path}.${process.pid}`;
  await copyFile(downloaded, partial);
  await rename(partial, path);
}

function integrityOf(bytes: Uint8Array, reference: string): string {
  const [algorithm = ''] = reference.split('-');
  return `${algorithm}-${createHash(algorithm).update(bytes).digest('base64')}`;
}
