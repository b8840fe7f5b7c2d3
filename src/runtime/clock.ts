import { pause, withAbortScope } from './abort-signals.ts';

/** The source of time and delays. Tests and the simulator provide their own implementations. */
export type Clock = {
  /** Returns milliseconds on a monotonic clock. Only differences are meaningful. */
  nowMs(): number;
  /** Returns the wall-clock time in RFC 3339, for display only. No decision depends on this value (F67). */
  timestamp(): string;
  /** Resolves after `ms`, or as soon as `signal` aborts. Never rejects. */
  pause(ms: number, signal: AbortSignal): Promise<void>;
  /** Runs `work` with a signal that aborts when `signal` aborts or after `ms`, whichever is first. */
  bounded<T>(ms: number, signal: AbortSignal, work: (scope: AbortSignal) => Promise<T>): Promise<T>;
};

/** The real clock. */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  timestamp: () => new Date().toISOString(),
  pause,
  bounded: (ms, signal, work) =>
    withAbortScope(signal, async (scope, stop) => {
      const timer = setTimeout(() => stop(new DOMException('no answer in time', 'TimeoutError')), ms);
      try {
        return await work(scope);
      } finally {
        clearTimeout(timer);
      }
    }),
};
