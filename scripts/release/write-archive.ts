import { spawn } from 'node:child_process';
import { createHash, type Hash } from 'node:crypto';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { PassThrough, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { runTool } from '../run-command.ts';

/** Makes the archive independent of the current user and of the file order on disk. */
const REPRODUCIBLE_FLAGS = ['--format=ustar', '--sort=name', '--owner=0', '--group=0', '--numeric-owner'];

type ArchiveOptions = {
  /** The contents of this directory are archived, not the directory itself. */
  readonly folder: string;
  readonly file: string;
  /** The timestamp of all entries, in seconds since the Unix epoch. */
  readonly epochSeconds: number;
  readonly isCompressed: boolean;
};

export type Archive = {
  /** The SHA-256 of the file, in hexadecimal. */
  readonly digest: string;
  readonly bytes: number;
  /** The SHA-256 of the uncompressed archive. */
  readonly contentDigest: string;
};

/**
 * Archives a directory with GNU tar. The same names, modes and contents give the same bytes. Compression uses Node's
 * built-in zlib, so the lock file determines its version rather than this machine.
 */
export async function writeArchive({
  folder,
  file,
  epochSeconds,
  isCompressed,
}: ArchiveOptions): Promise<Archive> {
  const names = (await readdir(folder)).toSorted();
  const createFlags = ['--create', '--file=-', `--directory=${folder}`];
  const tar = spawn(
    'tar',
    [...createFlags, ...REPRODUCIBLE_FLAGS, `--mtime=@${epochSeconds}`, '--', ...names],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const [content, packed] = [createHash('sha256'), createHash('sha256')];
  const output = createWriteStream(file);
  const compress = isCompressed ? createGzip() : new PassThrough();
  const [[code]] = await Promise.all([
    once(tar, 'close'),
    pipeline(tar.stdout, createHashingStream(content), compress, createHashingStream(packed), output),
  ]);
  if (code !== 0) {
    throw new Error(`failed to archive ${folder}: tar exited with code ${code}`);
  }
  return { digest: packed.digest('hex'), bytes: output.bytesWritten, contentDigest: content.digest('hex') };
}

/** Returns a pass-through stream that feeds all data into `hash`. */
function createHashingStream(hash: Hash): Transform {
  return new Transform({
    transform(chunk, _encoding, done) {
      hash.update(chunk);
      done(null, chunk);
    },
  });
}

/** Unpacks an archive from another tool into `folder`, which must not exist, and returns `folder`. */
export async function unpackArchive(file: string, folder: string): Promise<string> {
  await mkdir(folder);
  runTool('tar', ['--extract', '--no-same-owner', '--no-same-permissions', `--file=${file}`], folder);
  return folder;
}
