import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';

/** Together, these limit the memory for objects that are read ahead to 4 MiB. */
const OBJECTS_AHEAD = 8;
const OBJECT_BYTES_MAX = 512 * 1024;

type Prefetched = readonly Uint8Array[] | undefined;

/**
 * Yields each object with its content, while the next objects are being downloaded. Most change segments are so small
 * that the latency of the store dominates. The content is undefined if the caller must read the object: the first
 * object, a large object, or one that failed to download.
 */
export async function* readAhead<T extends { readonly name: string }>(
  store: Pick<BackupStore, 'read'>,
  objects: readonly T[],
  signal: AbortSignal,
): AsyncGenerator<readonly [T, Prefetched], void, undefined> {
  const done = new AbortController();
  const scope = AbortSignal.any([signal, done.signal]);
  const pending: Promise<Prefetched>[] = [Promise.resolve(undefined)];
  try {
    for (const [index, object] of objects.entries()) {
      for (const { name } of objects.slice(index + pending.length, index + 1 + OBJECTS_AHEAD)) {
        pending.push(readIfSmall(store, name, scope).catch(() => undefined));
      }
      yield [object, await pending.shift()];
    }
  } finally {
    done.abort();
  }
}

async function readIfSmall(
  store: Pick<BackupStore, 'read'>,
  name: string,
  signal: AbortSignal,
): Promise<Prefetched> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of await store.read(name, signal)) {
    bytes += chunk.length;
    if (bytes > OBJECT_BYTES_MAX) {
      return undefined;
    }
    chunks.push(chunk);
  }
  return chunks;
}
