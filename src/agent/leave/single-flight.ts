/** Concurrent calls to `run` share one result. */
export type SingleFlight<T> = { readonly run: () => Promise<T>; readonly isRunning: () => boolean };

/** Runs at most one `start` at a time. The kubelet may call a hook more than once. */
export function singleFlight<T>(start: () => Promise<T>): SingleFlight<T> {
  let current: Promise<T> | undefined;
  return {
    isRunning: () => current !== undefined,
    run: () => {
      current ??= start().finally(() => {
        current = undefined;
      });
      return current;
    },
  };
}
