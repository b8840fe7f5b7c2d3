/** Runs the timers of this thread on the virtual time of a world, so that the production operator runs unchanged. */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import type { World } from '../world.ts';

export function useVirtualTimers(world: World): void {
  const start = (run: () => void, ms = 0) => {
    const event = world.queue.push(world.nowMs + Math.ceil(ms), 'timer', () => {
      world.isAwake = true;
      run();
    });
    const timer = { event, unref: (): unknown => timer };
    return timer;
  };
  const clear = (timer: ReturnType<typeof start> | undefined): void => {
    if (timer !== undefined) {
      timer.event.isCancelled = true;
    }
  };
  const sleep = (ms: number, _value: undefined, { signal }: { readonly signal: AbortSignal }) =>
    new Promise<void>((resolve) => {
      const end = (): void => {
        clear(timer);
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = start(end, signal.aborted ? 0 : ms);
      signal.addEventListener('abort', end);
    });
  Object.assign(globalThis, { setTimeout: start, clearTimeout: clear, setImmediate: queueMicrotask });
  Object.assign(timers, { setTimeout: sleep });
  syncBuiltinESMExports();
}
