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
  await using file = await open(path, 'w');
  let flushing = Promise.resolve();
  async function* withFlushes(): ByteStream {
    let unflushedBytes = 0;
    for await (const chunk of bytes) {
      yield chunk;
      unflushedBytes += chunk.length;
      if (unflushedBytes >= FLUSH_BYTES) {
        unflushedBytes = 0;
        await flushing;
        flushing = file.datasync();
        // The next `await flushing` reports a failure.
        flushing.catch(() => undefined);
      }
    }
    await flushing;
  }
  await pipeline(withFlushes(), file.createWriteStream({ highWaterMark: WRITE_BEHIND_BYTES }), { signal });
}
