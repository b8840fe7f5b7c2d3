import type { Dirent } from 'node:fs';
import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { VolumeSpace } from '../../model/member-volume-state.ts';
import { errorCode } from '../../runtime/error-text.ts';

/**
 * A file system uses part of its volume for overhead. If it is smaller than this share, it has not been expanded yet.
 */
const GROWN_SHARE_MIN = 3 / 4;

/**
 * Measures the disk usage of the volume at `root`. The requested size, `requestedBytes`, may not be enforced: an
 * emptyDir shares its node's file system. Usage is therefore summed file by file.
 */
export async function measureDiskUsage(
  root: string,
  databasePath: string,
  requestedBytes: number | undefined,
): Promise<VolumeSpace> {
  const { blocks, bavail, bsize } = await statfs(root);
  const [totalBytes, freeBytes] = [blocks * bsize, bavail * bsize];
  const databaseBytes = await bytesOf(databasePath);
  if (requestedBytes === undefined || totalBytes < requestedBytes * GROWN_SHARE_MIN) {
    return { sizeBytes: totalBytes, freeBytes, leftBytes: freeBytes, databaseBytes };
  }
  const leftBytes = Math.max(0, Math.min(freeBytes, requestedBytes - (await bytesBelow(root))));
  return { sizeBytes: requestedBytes, freeBytes, leftBytes, databaseBytes };
}

/** Sums the files recursively. etcd has only a few dozen files, and so does each quarantined copy. */
async function bytesBelow(directory: string): Promise<number> {
  const entries = await orIfMissing(readdir(directory, { withFileTypes: true }), [] as Dirent[]);
  const sizes = entries.map((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? bytesBelow(path) : bytesOf(path);
  });
  return (await Promise.all(sizes)).reduce((sum, bytes) => sum + bytes, 0);
}

/** Returns a file's allocated size on disk. etcd's database is sparse, and its WAL is preallocated. */
export async function bytesOf(path: string): Promise<number> {
  return orIfMissing(
    stat(path).then(({ blocks }) => blocks * STAT_BLOCK_BYTES),
    0,
  );
}

/** stat(2) counts in 512-byte blocks, regardless of the file system's block size. */
const STAT_BLOCK_BYTES = 512;

/** Returns `fallback` for a missing file. etcd renames and deletes files while they are being counted. */
export async function orIfMissing<T>(operation: Promise<T>, fallback: T): Promise<T> {
  try {
    return await operation;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return fallback;
    }
    throw error;
  }
}
