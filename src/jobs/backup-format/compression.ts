import { Readable } from 'node:stream';
import { constants, createZstdCompress, createZstdDecompress, type ZstdDecompress } from 'node:zlib';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorCode } from '../../runtime/error-text.ts';

/**
 * Level 3 uses 50% more CPU time than level 1, and saves no space on etcd databases (measured). zstd worker threads are
 * not used, because they make streams fail at random in Node 24.
 */
const LEVEL = 1;
/**
 * Each chunk is one round trip to the thread pool. Node's default of 16 KiB costs CPU time, and 256 KiB costs memory
 * (measured).
 */
const CHUNK_BYTES = 65_536;

/** Compresses a stream with zstd. Any zstd tool can decompress the result. */
export function compressStream(bytes: ByteStream): ByteStream {
  const params = {
    [constants.ZSTD_c_compressionLevel]: LEVEL,
    [constants.ZSTD_c_checksumFlag]: 1,
  };
  const zstd = createZstdCompress({ params, chunkSize: CHUNK_BYTES });
  const source = Readable.from(bytes, { objectMode: false });
  // An error in either stream destroys both streams.
  source.on('error', (error) => zstd.destroy(error));
  zstd.on('close', () => source.destroy());
  // The stream keeps an error for its reader, which may start later.
  zstd.on('error', () => {});
  return source.pipe(zstd);
}

/**
 * Decompresses a zstd stream. The output ends only after `bytes` has ended, so that any check at the end of `bytes` can
 * still fail the stream. This matters because Node 24 often writes an empty frame after the data, and stops reading
 * before that frame.
 */
export async function* decompressStream(bytes: ByteStream): AsyncGenerator<Uint8Array, void, undefined> {
  const zstd = createZstdDecompress({ chunkSize: CHUNK_BYTES });
  const done = new AbortController();
  const fed = feed(zstd, bytes, done.signal);
  fed.catch((error: Error) => zstd.destroy(error));
  // An error after the end of the frame has no reader, so `fed` reports it.
  zstd.on('error', () => {});
  try {
    yield* zstd;
    await fed;
  } finally {
    done.abort();
    zstd.destroy();
  }
}

/** Returns whether `decompressStream` threw `error` because its input is not valid zstd data. */
export function isDecompressionError(error: unknown): boolean {
  return /^Z(STD)?_/.test(errorCode(error) ?? '');
}

/**
 * Writes chunks to zstd until it leaves part of a chunk unconsumed, which means that the frame has ended. The remaining
 * input is read and discarded.
 */
async function feed(zstd: ZstdDecompress, bytes: ByteStream, signal: AbortSignal): Promise<void> {
  let writtenBytes = 0;
  let consumed = Promise.withResolvers<unknown>();
  // A destroyed stream might never call the callback of its last write.
  zstd.once('close', () => consumed.resolve(undefined));
  for await (const chunk of bytes) {
    signal.throwIfAborted();
    if (zstd.bytesWritten === writtenBytes) {
      writtenBytes += chunk.length;
      consumed = Promise.withResolvers();
      zstd.write(chunk, consumed.resolve);
      await consumed.promise;
    }
  }
  zstd.end();
}
