/** Uses the demo's writer as a client of the measured cluster. The client writes only during a step. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { ContinuousWriteClient } from '../../src/playground/demo/continuous-write-client.ts';
import type { KeyValueApi } from '../../src/playground/demo/etcd3-key-value-api.ts';
import { WriteLedger } from '../../src/playground/demo/write-ledger.ts';

export type Traffic = {
  readonly writer: ContinuousWriteClient;
  /**
   * Writes continuously from before `action` starts until after it finishes. Returns the action's result and the
   * longest write gap.
   *
   * @throws the error of `action`, or the abort reason if `signal` is aborted
   */
  readonly during: <T>(
    action: () => Promise<T>,
    signal: AbortSignal,
  ) => Promise<{ readonly value: T } & WriteGap>;
  readonly stop: () => Promise<void>;
};

export type WriteGap = {
  /** The longest time between two acknowledged writes. */
  readonly gapMs: number;
  /**
   * The longest event loop stall of this process, which acts as client, kubelet and DNS server. A stall can cause a
   * write gap that would not occur on Kubernetes.
   */
  readonly stallMs: number;
};

/** The sampling interval of the event loop monitor. Any delay beyond this interval counts as a stall. */
const RESOLUTION_MS = 2;

const NS_PER_MS = 1_000_000;

/** Starts a client that writes to the URLs that `endpoints` currently returns. */
export function startTraffic(keys: KeyValueApi, endpoints: () => readonly string[]): Traffic {
  const stopping = new AbortController();
  const nowMs = (): number => performance.now();
  const ledger = new WriteLedger(nowMs());
  const writer = new ContinuousWriteClient({
    api: keys,
    ledger,
    nowMs,
    endpoints,
    onGap: () => undefined,
    onUnanswered: () => undefined,
  });
  const running = writer.run(stopping.signal);
  return {
    writer,
    during: async (action, signal) => {
      const delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
      writer.resume();
      try {
        await writer.waitForNewAcknowledgment(signal);
        ledger.beginStep();
        delays.enable();
        const value = await action();
        await writer.waitForNewAcknowledgment(signal);
        const stallMs = Math.max(0, delays.max / NS_PER_MS - RESOLUTION_MS);
        return { value, gapMs: ledger.totals(nowMs()).longestGapInStepMs, stallMs };
      } finally {
        delays.disable();
        writer.pause();
        await writer.idle();
      }
    },
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
}
