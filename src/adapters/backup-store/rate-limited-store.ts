import { pause } from '../../runtime/abort-signals.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import type { BackupStoreClient } from './backup-store.ts';

/** Wraps a store to limit uploads and downloads to `bytesPerSecond`. The limit also slows down the data source. */
export function rateLimitedStore(store: BackupStoreClient, bytesPerSecond: number): BackupStoreClient {
  return {
    place: store.place,
    write: (name, bytes, signal) => store.write(name, throttle(bytes, bytesPerSecond, signal), signal),
    read: async (name, signal) => throttle(await store.read(name, signal), bytesPerSecond, signal),
    list: (prefix, signal, after) => store.list(prefix, signal, after),
    listChildren: (directory, signal) => store.listChildren(directory, signal),
    remove: (name, signal) => store.remove(name, signal),
    removeIncompleteWrites: (scope, signal) => store.removeIncompleteWrites(scope, signal),
    close: () => store.close(),
  };
}

/** Waits after each chunk before requesting the next chunk, so that a slow period is never followed by a burst. */
async function* throttle(
  bytes: ByteStream,
  bytesPerSecond: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const chunk of bytes) {
    const sentAtMs = performance.now();
    yield chunk;
    const delayMs = (chunk.length * 1_000) / bytesPerSecond - (performance.now() - sentAtMs);
    if (delayMs > 0) {
      await pause(delayMs, signal);
    }
  }
}
