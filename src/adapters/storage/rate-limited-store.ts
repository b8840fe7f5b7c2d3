import { pause } from '../../runtime/abort.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import type { BackupStore } from './backup-store.ts';

/** The same store, to which and from which no more than so many bytes a second go. Whoever sends them waits as well. */
export function rateLimitedStore(store: BackupStore, bytesPerSecond: number): BackupStore {
  return {
    place: store.place,
    write: (name, bytes, signal) => store.write(name, limited(bytes, bytesPerSecond, signal), signal),
    read: async (name, signal) => limited(await store.read(name, signal), bytesPerSecond, signal),
    list: (prefix, signal) => store.list(prefix, signal),
    remove: (name, signal) => store.remove(name, signal),
    tidy: (scope, signal) => store.tidy(scope, signal),
    close: () => store.close(),
  };
}

/** Each chunk pays for itself before the next one is asked for, so time that was lost is never made good by a burst. */
async function* limited(
  bytes: ByteStream,
  bytesPerSecond: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const chunk of bytes) {
    const sentAtMs = performance.now();
    yield chunk;
    const restMs = (chunk.length * 1_000) / bytesPerSecond - (performance.now() - sentAtMs);
    if (restMs > 0) {
      await pause(restMs, signal);
    }
  }
}
