import type { Dirent } from 'node:fs';
import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { VolumeSpace } from '../../model/volume.ts';
import { errorCode } from '../../runtime/error-text.ts';

/** A file system keeps some of its volume to itself; one that is smaller still has not grown yet as it was asked to. */
const GROWN_SHARE_MIN = 3 / 4;

/**
 * How full the volume at `root` is. It was asked to be `askedBytes` large, which nobody may hold it to: the file
 * system of an emptyDir is its node's. What lies on it then is counted, file by file.
 */
export async function measureSpace(
  root: string,
  databasePath: string,
  askedBytes: number | undefined,
): Promise<VolumeSpace> {
  const { blocks, bavail, bsize } = await statfs(root);
  const [wholeBytes, freeBytes] = [blocks * bsize, bavail * bsize];
  const databaseBytes = await bytesOf(databasePath);
  if (askedBytes === undefined || wholeBytes < askedBytes * GROWN_SHARE_MIN) {
    return { sizeBytes: wholeBytes, freeBytes, leftBytes: freeBytes, databaseBytes };
  }
  const leftBytes = Math.max(0, Math.min(freeBytes, askedBytes - (await bytesBelow(root))));
  return { sizeBytes: askedBytes, freeBytes, leftBytes, databaseBytes };
}

/** etcd has a few dozen files, and a copy that was set aside as many. */
async function bytesBelow(folder: string): Promise<number> {
  const entries = await unlessGone(readdir(folder, { withFileTypes: true }), [] as Dirent[]);
  const sizes = entries.map((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? bytesBelow(path) : bytesOf(path);
  });
  return (await Promise.all(sizes)).reduce((sum, bytes) => sum + bytes, 0);
}

/** What a file takes on the disk: etcd's database is sparse, and its log is allotted ahead. */
async function bytesOf(path: string): Promise<number> {
  return unlessGone(
    stat(path).then(({ blocks }) => blocks * STAT_BLOCK_BYTES),
    0,
  );
}

/** stat(2) counts in these, whatever the blocks of the file system are. */
const STAT_BLOCK_BYTES = 512;

/** etcd renames and removes files while they are counted. */
async function unlessGone<T>(asked: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await asked;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return otherwise;
    }
    throw error;
  }
}
