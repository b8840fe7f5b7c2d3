import { Readable } from 'node:stream';
import { constants, createZstdCompress, createZstdDecompress, type ZstdDecompress } from 'node:zlib';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorCode } from '../../runtime/error-text.ts';

/**
 * Level 1: level 3 takes half as much processor time again and saves nothing on etcd's databases (measured). Workers
 * of zstd are left alone, since with them the streams of Node 24 fail at random.
 */
const LEVEL = 1;
/** Each is a trip to the thread pool: Node's 16 KiB cost processor time, and 256 KiB memory (measured). */
const CHUNK_BYTES = 65_536;

/** The same bytes, compressed with zstd; any tool that knows it opens them. */
export function compressed(bytes: ByteStream): ByteStream {
  const params = {
    [constants.ZSTD_c_compressionLevel]: LEVEL,
    [constants.ZSTD_c_checksumFlag]: 1,
  };
  const zstd = createZstdCompress({ params, chunkSize: CHUNK_BYTES });
  const source = Readable.from(bytes, { objectMode: false });
  // An error on either side ends both.
  source.on('error', (error) => zstd.destroy(error));
  zstd.on('close', () => source.destroy());
  return source.pipe(zstd);
}

/**
 * What `compressed` was given. It ends only once `bytes` have, so that whatever checks those has had its say: Node 24 often
 * writes an empty frame behind the data, and stops reading before that.
 */
export async function* decompressed(bytes: ByteStream): AsyncGenerator<Uint8Array, void, undefined> {
  const zstd = createZstdDecompress({ chunkSize: CHUNK_BYTES });
  const over = new AbortController();
  const fed = feed(zstd, bytes, over.signal);
  fed.catch((error: Error) => zstd.destroy(error));
  // An error that comes behind the frame has no reader any more, and is told by `fed`.
  zstd.on('error', () => {});
  try {
    yield* zstd;
    await fed;
  } finally {
    over.abort();
    zstd.destroy();
  }
}

/** Whether `decompressed` has thrown `error` because its bytes are not what `compressed` has made. */
export function isDecompressionError(error: unknown): boolean {
  return /^Z(STD)?_/.test(errorCode(error) ?? '');
}

/** Gives zstd one chunk after another until it leaves a part of one: its frame has ended then, and the rest is only read. */
async function feed(zstd: ZstdDecompress, bytes: ByteStream, signal: AbortSignal): Promise<void> {
  let given = 0;
  let taken = Promise.withResolvers<unknown>();
  // A stream that is destroyed may never answer its last write.
  zstd.once('close', () => taken.resolve(undefined));
  for await (const chunk of bytes) {
    signal.throwIfAborted();
    if (zstd.bytesWritten === given) {
      given += chunk.length;
      taken = Promise.withResolvers();
      zstd.write(chunk, taken.resolve);
      await taken.promise;
    }
  }
  zstd.end();
}
