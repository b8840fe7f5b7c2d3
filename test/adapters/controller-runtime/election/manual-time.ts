import { setImmediate as settled } from 'node:timers/promises';
import { type Clock, systemClock } from '../../../../src/runtime/clock.ts';

/** A clock whose pauses end only when the test advances it. */
export type ManualTime = Clock & {
  /** Advances the clock. It stops at the end of each pause on the way, and lets pending callbacks run. */
  readonly advance: (ms: number) => Promise<void>;
};

type Pause = { readonly dueMs: number; readonly end: () => void };

/** Creates a clock that starts at `startMs`. */
export function aManualTime(startMs = 1_000_000): ManualTime {
  let nowMs = startMs;
  const pauses = new Set<Pause>();
  return {
    ...systemClock,
    nowMs: () => nowMs,
    timestamp: () => new Date(nowMs).toISOString(),
    pause: (ms, signal) =>
      new Promise((resolve) => {
        const pause = { dueMs: nowMs + ms, end: () => over() };
        const over = (): void => {
          pauses.delete(pause);
          signal.removeEventListener('abort', over);
          resolve();
        };
        pauses.add(pause);
        signal.addEventListener('abort', over);
        if (signal.aborted) {
          over();
        }
      }),
    advance: async (ms) => {
      const endMs = nowMs + ms;
      for (;;) {
        await settled();
        const [next] = [...pauses].toSorted((a, b) => a.dueMs - b.dueMs);
        if (next === undefined || next.dueMs > endMs) {
          break;
        }
        nowMs = Math.max(nowMs, next.dueMs);
        next.end();
      }
      nowMs = endMs;
      await settled();
    },
  };
}
