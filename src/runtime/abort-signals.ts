import { setTimeout as sleep } from 'node:timers/promises';

/** Returns a signal that aborts when `signal` aborts or after `timeoutMs`, whichever is first. */
export function signalWithTimeout(signal: AbortSignal, timeoutMs: number): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
}

/** Resolves after `ms`, or as soon as `signal` aborts. Never rejects. */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  try {
    await sleep(ms, undefined, { signal });
  } catch {
    // The signal aborted; the caller checks the signal next.
  }
}

/** Waits for `promise`, but rejects as soon as `signal` aborts. The underlying operation is not canceled. */
export function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(signal.reason);
  if (signal.aborted) {
    onAbort();
  }
  signal.addEventListener('abort', onAbort, { once: true });
  return Promise.race([aborted, promise]).finally(() => signal.removeEventListener('abort', onAbort));
}

/** Shared by all scopes, because creating an error costs more than the rest of a scope. */
const CANCELED = new DOMException('the operation was canceled', 'AbortError');

/**
 * Runs `work` with its own signal, which aborts when `signal` aborts or `stop` is called. No listener remains on
 * `signal` afterwards.
 */
export async function withAbortScope<T>(
  signal: AbortSignal,
  work: (scope: AbortSignal, stop: (why?: unknown) => void) => Promise<T>,
): Promise<T> {
  const scope = new AbortController();
  const stop = (why: unknown = CANCELED): void => scope.abort(why);
  const forwardAbort = (): void => stop(signal.reason);
  if (signal.aborted) {
    forwardAbort();
  }
  signal.addEventListener('abort', forwardAbort, { once: true });
  try {
    return await work(scope.signal, stop);
  } finally {
    signal.removeEventListener('abort', forwardAbort);
  }
}
