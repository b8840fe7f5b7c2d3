/** Adds a timeout to the calls of a store whose client library has no idle timeout. */

import type { ByteStream } from '../../runtime/byte-stream.ts';
import type { BackupStoreClient } from './backup-store.ts';
import { StoreError } from './store-error.ts';

/** This allows for several retries in the library, and for a block of 8 MiB on a link of 0.3 Mbit/s. */
const IDLE_PERIODS = 4;

export function stallGuardedStore(store: BackupStoreClient, idleMs: number): BackupStoreClient {
  const limitMs = IDLE_PERIODS * idleMs;
  const guarded = <T>(name: string, work: (guard: Guard) => Promise<T>): Promise<T> =>
    withStallTimeout(limitMs, `${store.place}${name}`, work);

  async function* guardListing<T>(
    prefix: string,
    signal: AbortSignal,
    list: (scope: AbortSignal) => AsyncIterable<T>,
  ): AsyncGenerator<T, void, undefined> {
    const scope = new AbortController();
    const objects = list(AbortSignal.any([signal, scope.signal]))[Symbol.asyncIterator]();
    try {
      for (;;) {
        const next = await guarded(prefix, () => objects.next());
        if (next.done === true) {
          return;
        }
        yield next.value;
      }
    } finally {
      scope.abort();
      // Do not wait, because a stalled listing would never return.
      objects.return?.().catch(() => undefined);
    }
  }

  return {
    ...store,
    write: (name, bytes, signal) =>
      guarded(name, (guard) =>
        store.write(name, reportProgress(bytes, guard), AbortSignal.any([signal, guard.signal])),
      ),
    read: (name, signal) =>
      guarded(name, (guard) => store.read(name, AbortSignal.any([signal, guard.signal]))),
    remove: (name, signal) =>
      guarded(name, (guard) => store.remove(name, AbortSignal.any([signal, guard.signal]))),
    list: (prefix, signal, after) =>
      guardListing(prefix, signal, (scope) => store.list(prefix, scope, after)),
    listChildren: (directory, signal) =>
      guardListing(directory, signal, (scope) => store.listChildren(directory, scope)),
  };
}

type Guard = {
  /** Fires when the limit is reached. */
  readonly signal: AbortSignal;
  /**
   * Restarts the timer. While `isWaitingForSource` is true, the store is not causing the delay, so the call does not
   * time out.
   */
  readonly progress: (isWaitingForSource: boolean) => void;
};

/** Rejects after `limitMs` without progress, even if `work` ignores its signal. */
export async function withStallTimeout<T>(
  limitMs: number,
  url: string,
  work: (guard: Guard) => Promise<T>,
): Promise<T> {
  const stalled = Promise.withResolvers<never>();
  const scope = new AbortController();
  let isSuspended = false;

  const timer = setTimeout(() => {
    if (!isSuspended) {
      stalled.reject(
        new StoreError(
          'STORE_UNREACHABLE',
          `the backup store did not respond for ${limitMs / 1_000} s (${url})`,
        ),
      );
      scope.abort();
    }
  }, limitMs);
  const progress = (isWaitingForSource: boolean): void => {
    isSuspended = isWaitingForSource;
    timer.refresh();
  };

  try {
    return await Promise.race([stalled.promise, work({ signal: scope.signal, progress })]);
  } finally {
    isSuspended = true;
    clearTimeout(timer);
  }
}

async function* reportProgress(
  bytes: ByteStream,
  { progress }: Guard,
): AsyncGenerator<Uint8Array, void, undefined> {
  progress(true);
  for await (const chunk of bytes) {
    progress(false);
    yield chunk;
    progress(true);
  }
  progress(false);
}
