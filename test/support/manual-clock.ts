import { type Clock, systemClock } from '../../src/runtime/clock.ts';

/** A clock that moves only when `advance` is called. */
export type ManualClock = Clock & { readonly advance: (ms: number) => void };

/** Returns a clock that is stopped at `startMs`. Pauses and timeouts still use real time. */
export function aManualClock(startMs = 1_000_000): ManualClock {
  let nowMs = startMs;
  return {
    ...systemClock,
    nowMs: () => nowMs,
    timestamp: () => new Date(nowMs).toISOString(),
    advance: (ms) => {
      nowMs += ms;
    },
  };
}
