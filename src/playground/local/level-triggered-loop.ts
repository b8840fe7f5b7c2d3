/** After a pass fails, for example on a full disk, the next pass starts within this time. */
const RETRY_MS = 1_000;

export type LevelTriggered = { readonly wake: () => void; readonly stop: () => void };

/**
 * Creates a loop that runs `pass` soon after `wake` is called. Calls to `wake` before a pass begins are coalesced.
 * Passes never nest: a call during a pass schedules one more pass. If a pass throws, the error is reported and the pass
 * is retried.
 */
export function levelTriggered(pass: () => void, onError: (error: unknown) => void): LevelTriggered {
  let state: 'idle' | 'due' | 'stopped' = 'idle';
  let retry: NodeJS.Timeout | undefined;

  const run = (): void => {
    if (state === 'stopped') {
      return;
    }
    state = 'idle';
    try {
      pass();
    } catch (error) {
      onError(error);
      clearTimeout(retry);
      retry = setTimeout(wake, RETRY_MS);
    }
  };

  const wake = (): void => {
    if (state === 'idle') {
      state = 'due';
      queueMicrotask(run);
    }
  };

  return {
    wake,
    stop: () => {
      state = 'stopped';
      clearTimeout(retry);
    },
  };
}
