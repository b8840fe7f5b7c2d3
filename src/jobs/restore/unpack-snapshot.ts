/** Turns a snapshot file of any tool into an etcd database. The format is detected from the content, not from the name. */

import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { pipeline as connect } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import yauzl, { type Entry } from 'yauzl';
import { BackupDamagedError } from '../../backup-catalog/catalog-errors.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';

export class SnapshotFileError extends Error {
  readonly code:
    | 'SNAPSHOT_FORMAT_UNKNOWN'
    | 'SNAPSHOT_TOO_LARGE'
    | 'SNAPSHOT_WITHOUT_HASH'
    | 'SNAPSHOT_HAS_USERS';

  constructor(code: SnapshotFileError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

type Format = 'database' | 'gzip' | 'zstd' | 'zip' | 'empty' | 'unknown';
type Target = { readonly title: string; readonly file: string; readonly bytesMax: number };

/** Covers the page header and the magic number of a bbolt database. */
const HEAD_BYTES = 20;
/** RKE and k3s pack a snapshot with at most one other file. */
const ZIP_ENTRIES_MAX = 100;
/** Keeps a message short, although the name of a zip entry can have 64 KiB. */
const NAME_CHARS_MAX = 200;

/**
 * Writes the database to `file`, and temporarily uses as much space again for the packed file.
 * @throws SnapshotFileError, BackupDamagedError, or the error of `bytes`
 */
export async function unpackSnapshot(bytes: ByteStream, target: Target, signal: AbortSignal): Promise<void> {
  const packed = `${target.file}.packed`;
  await writeLimited(bytes, { ...target, file: packed }, signal);
  const format = await formatOf(createReadStream(packed));
  if (format === 'database') {
    await rename(packed, target.file);
    return;
  }

  const isPacked = format !== 'unknown' && format !== 'empty';
  if (isPacked) {
    await writeLimited(UNPACKERS[format](packed, target.title), target, signal).catch((error: unknown) => {
      const isOwn =
        error instanceof SnapshotFileError ||
        signal.aborted ||
        (error instanceof Error && 'syscall' in error);
      throw isOwn
        ? error
        : new BackupDamagedError(`${target.title} is a damaged ${format} file (${errorText(error)})`);
    });
    await rm(packed);
  }

  const content = isPacked ? await formatOf(createReadStream(target.file)) : format;
  const what = isPacked ? `the content of the ${format} file ${target.title}` : target.title;
  if (content === 'empty') {
    throw emptyError(what);
  }
  if (content !== 'database') {
    throw new SnapshotFileError(
      'SNAPSHOT_FORMAT_UNKNOWN',
      `${what} is not an etcd snapshot; use a file from \`etcdctl snapshot save\` or a copy of member/snap/db, either as it is or packed with gzip, zstd or zip, and extract a tar archive or decrypt the file first`,
    );
  }
}

const UNPACKERS: Readonly<Record<'gzip' | 'zstd' | 'zip', (path: string, title: string) => ByteStream>> = {
  // The reader of the last stream gets every error.
  gzip: (path) => connect(createReadStream(path), createGunzip(), () => {}),
  zstd: unpackZstd,
  zip: unpackZip,
};

/** Node decodes one frame per stream, and parallel compressors write many. */
async function* unpackZstd(path: string): AsyncGenerator<Uint8Array> {
  const { size } = await stat(path);
  for (let start = 0; start < size; ) {
    const zstd = createZstdDecompress();
    const input = createReadStream(path, { start });
    // After the end of a frame, the decoder must get no more input, or it would lose its position.
    const fed = (async () => {
      let written = 0;
      for await (const chunk of input as AsyncIterable<Buffer>) {
        written += chunk.length;
        await new Promise((resolve) => zstd.write(chunk, resolve));
        if (zstd.bytesWritten < written) {
          break;
        }
      }
      zstd.end();
    })();
    fed.catch((error: Error) => zstd.destroy(error));
    try {
      yield* zstd;
    } finally {
      input.destroy();
    }
    start += Math.max(1, zstd.bytesWritten);
  }
}

async function* unpackZip(path: string, title: string): AsyncGenerator<Uint8Array> {
  // yauzl rejects absolute entry names, which RKE writes, only if it decodes them. No name is used as a path.
  const zip = await yauzl.openPromise(path, { autoClose: false, decodeStrings: false });
  try {
    const databases: Entry[] = [];
    let emptyName: string | undefined;
    for await (const entry of zip.entryCount > ZIP_ENTRIES_MAX ? [] : zip.eachEntry()) {
      const format = await formatOf(await zip.openReadStreamPromise(entry));
      const name = String(entry.fileName);
      if (format === 'database') {
        databases.push(entry);
      } else if (format === 'empty' && !name.endsWith('/')) {
        emptyName ??= name;
      }
    }

    const [only, ...others] = databases;
    if (only === undefined && emptyName !== undefined) {
      const quoted = JSON.stringify(emptyName.slice(0, NAME_CHARS_MAX));
      throw emptyError(`the zip file ${title} contains no etcd snapshot, and its entry ${quoted}`);
    }
    if (zip.entryCount === 0) {
      throw emptyError(`the zip file ${title}`);
    }
    if (only === undefined || others.length > 0) {
      throw new SnapshotFileError(
        'SNAPSHOT_FORMAT_UNKNOWN',
        `the zip file ${title} must contain exactly one etcd snapshot among at most ${ZIP_ENTRIES_MAX} files, but ${databases.length} were found; extract the snapshot to restore`,
      );
    }

    yield* await zip.openReadStreamPromise(only);
  } finally {
    zip.close();
  }
}

async function formatOf(bytes: ByteStream): Promise<Format> {
  let head = Buffer.alloc(0);
  for await (const chunk of bytes) {
    head = Buffer.concat([head, chunk]);
    if (head.length >= HEAD_BYTES) {
      break;
    }
  }
  const hex = head.subarray(0, HEAD_BYTES).toString('hex');
  const formats: readonly (readonly [Format, RegExp])[] = [
    ['empty', /^$/],
    ['gzip', /^1f8b/],
    // A zstd file can start with a skippable frame.
    ['zstd', /^(28b52ffd|5.2a4d18)/],
    ['zip', /^504b(0304|0506)/],
    // This must be last, because a packed database can have the magic number at the same offset.
    ['database', /^.{32}edda0ced/],
  ];
  return formats.find(([, magic]) => magic.test(hex))?.[0] ?? 'unknown';
}

async function writeLimited(
  bytes: ByteStream,
  { title, file, bytesMax }: Target,
  signal: AbortSignal,
): Promise<void> {
  async function* limited(): AsyncGenerator<Uint8Array> {
    let count = 0;
    for await (const chunk of bytes) {
      count += chunk.length;
      if (count > bytesMax) {
        throw tooLargeError(title, bytesMax);
      }
      yield chunk;
    }
  }
  await pipeline(limited(), createWriteStream(file), { signal });
}

function emptyError(what: string): SnapshotFileError {
  return new SnapshotFileError(
    'SNAPSHOT_FORMAT_UNKNOWN',
    `${what} is empty; check the command that saved or copied the snapshot, or restore another backup`,
  );
}

export function tooLargeError(title: string, bytesMax: number): SnapshotFileError {
  return new SnapshotFileError(
    'SNAPSHOT_TOO_LARGE',
    `${title} has more than ${Math.floor(bytesMax / 2 ** 20)} MiB of data, which is the most that fits on the volume`,
  );
}
