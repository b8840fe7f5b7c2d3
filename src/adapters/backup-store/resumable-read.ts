import type { Readable } from 'node:stream';
import { errorCode } from '../../runtime/error-text.ts';
import { StoreError } from './store-error.ts';

/** Without this limit, a store that sends a few bytes on each connection could keep a download going indefinitely. */
const CONNECTIONS_MAX = 8;

/** A connection that transfers no data for this long is considered dead. */
export const IDLE_MS_MAX = 60_000;

type Download = {
  readonly body: Readable;
  /** The size of the object, if the store has reported it. */
  readonly bytes: number | undefined;
  /** Opens the same version of the object again, at this offset. */
  readonly reopen: (offset: number) => Promise<Readable>;
  readonly errorOf: (error: unknown) => unknown;
  readonly idleMs: number;
};

/**
 * Yields a complete object, and resumes the download if the connection breaks, stalls or ends early. Some client
 * libraries report none of these failures.
 * @throws StoreError
 */
export async function* resumableRead(
  { body: first, bytes, reopen, errorOf, idleMs }: Download,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  let count = 0;
  for (let [body, connections] = [first, 1]; ; connections++) {
    try {
      for await (const chunk of readWithIdleTimeout(body, idleMs, signal)) {
        count += chunk.length;
        yield chunk;
      }
      if (count < (bytes ?? 0)) {
        throw connectionError(`the download ended after ${count} of ${bytes} bytes`, 'ECONNRESET');
      }
      return;
    } catch (error) {
      signal.throwIfAborted();
      const mapped = errorOf(
        isClosedEarly(error) ? connectionError('the connection was closed', 'ECONNRESET') : error,
      );
      if (!isTransient(mapped) || connections === CONNECTIONS_MAX) {
        throw mapped;
      }
    }

    if (count === bytes) {
      return;
    }
    // The Azure SDK does not retry a request that gets no response.
    body = await reopen(count).catch((error: unknown) =>
      isTransient(error) && !signal.aborted ? reopen(count) : Promise.reject(error),
    );
  }
}

function isTransient(error: unknown): boolean {
  return error instanceof StoreError && error.isTransient;
}

/**
 * Returns whether the connection was closed early. The Azure SDK reports a closed socket as if the caller had aborted.
 */
function isClosedEarly(error: unknown): boolean {
  return (
    error instanceof Error &&
    (error.name === 'AbortError' || errorCode(error) === 'ERR_STREAM_PREMATURE_CLOSE')
  );
}

/** Yields the body, and fails if no data arrives for `idleMs`. Time spent in the consumer does not count as idle. */
async function* readWithIdleTimeout(
  body: Readable,
  idleMs: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let isWaiting = true;
  const timer = setTimeout(() => {
    if (isWaiting) {
      body.destroy(connectionError(`no data arrived for ${idleMs / 1_000} s`, 'ETIMEDOUT'));
    }
  }, idleMs);
  const stop = (): void => void body.destroy(signal.reason);
  signal.addEventListener('abort', stop, { once: true });
  try {
    for await (const chunk of body) {
      isWaiting = false;
      yield chunk;
      isWaiting = true;
      timer.refresh();
    }
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}

function connectionError(message: string, code: string): Error {
  return Object.assign(new Error(message), { code });
}
