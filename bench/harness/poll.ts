import { pause } from '../../src/runtime/abort-signals.ts';

/**
 * Calls `check` immediately and then after each `intervalMs`. Returns its first result that is neither undefined nor
 * false.
 *
 * @throws the abort reason if `signal` is aborted first
 */
export async function poll<T>(
  intervalMs: number,
  signal: AbortSignal,
  check: () => Promise<T | undefined | false>,
): Promise<T> {
  for (;;) {
    const result = await check();
    if (result !== undefined && result !== false) {
      return result;
    }
    signal.throwIfAborted();
    await pause(intervalMs, signal);
  }
}
