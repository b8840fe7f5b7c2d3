import { createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { ByteStream } from '../../runtime/byte-stream.ts';

/** The download continues while this much data waits to be written. */
const WRITE_BEHIND_BYTES = 4 * 1024 ** 2;
const FLUSH_BYTES = 32 * 1024 ** 2;

/**
 * Writes a download to a file, and flushes the file in the background. etcdutl syncs a database before it hashes it, so
 * the disk would otherwise be idle during the download, and delay the hash.
 */
export async function writeDownload(bytes: ByteStream, path: string, signal: AbortSignal): Promise<void> {
  let flushing = Promise.resolve();
  async function* withFlushes(): ByteStream {
    let unflushedBytes = 0;
    for await (const chunk of bytes) {
      yield chunk;
      unflushedBytes += chunk.length;
      if (unflushedBytes >= FLUSH_BYTES) {
        unflushedBytes = 0;
        await flushing;
        flushing = flush(path);
        // The next `await flushing` reports a failure.
        flushing.catch(() => undefined);
      }
    }
    await flushing;
  }
  // Nothing is awaited before this call, because an error of a response that has no reader would be unhandled.
  await pipeline(withFlushes(), createWriteStream(path, { highWaterMark: WRITE_BEHIND_BYTES }), { signal });
}

async function flush(path: string): Promise<void> {
  await using file = await open(path, 'r+');
  await file.datasync();
}
