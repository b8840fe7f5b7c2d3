import {
  type KeyFormat,
  keysBelow,
  type NumberRanges,
  WriteLedger,
} from '../../../src/playground/demo/write-ledger.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { Scenario } from './cluster-fixture.ts';
import { WAIT_TIMEOUT_MS } from './journal.ts';

/** After this time without an acknowledgment, the writer continues with another key and another member. */
const WRITE_DEADLINE_MS = 1_000;
/** The pause between writes. 200 writes per second are enough, and leave CPU for the cluster. */
const PACE_MS = 5;
const PACE_AFTER_FAILURE_MS = 25;

/** A client that writes continuously and records the acknowledged writes. */
export type Writer = {
  readonly keys: KeyFormat;
  /** The numbers of the acknowledged writes. */
  readonly acknowledged: NumberRanges;
  /** Returns the longest time between two acknowledgments so far, in ms. */
  readonly longestGapMs: () => number;
  /** Resolves after `count` more writes are acknowledged. */
  readonly waitForWrites: (count: number) => Promise<void>;
  /** Stops writing, and resolves when the last write has completed. Safe to call twice. */
  readonly stop: () => Promise<void>;
};

/** Starts a writer that stops when the test ends. No key is written twice, so no response is ambiguous. */
export function startWriter(scenario: Scenario, prefix = 'w'): Writer {
  const keys = keysBelow(prefix);
  const ledger = new WriteLedger(performance.now());
  ledger.recordResumed(performance.now());
  const { acknowledged } = ledger;
  const stopping = new AbortController();
  const waiting = new Set<() => void>();
  const run = async (): Promise<void> => {
    let turn = 0;
    for (let number = 1; !stopping.signal.aborted; number++) {
      if (await write(scenario, turn, keys.keyOf(number), keys.textOf(number))) {
        ledger.recordAcknowledged(number, undefined, performance.now());
        for (const check of waiting) {
          check();
        }
        await pause(PACE_MS, stopping.signal);
      } else {
        turn += 1;
        await pause(PACE_AFTER_FAILURE_MS, stopping.signal);
      }
    }
  };
  const ended = run();
  const stop = async (): Promise<void> => {
    stopping.abort();
    await ended;
  };
  scenario.t.after(stop);
  return {
    keys,
    acknowledged,
    longestGapMs: () => ledger.totals(performance.now()).longestGapInStepMs,
    waitForWrites: (count) => waitForSize(scenario, acknowledged, acknowledged.total + count, waiting),
    stop,
  };
}

async function write(scenario: Scenario, turn: number, key: string, value: string): Promise<boolean> {
  const ordinals = scenario.pods();
  const ordinal = ordinals[turn % Math.max(1, ordinals.length)];
  if (ordinal === undefined) {
    return false;
  }
  try {
    const { kv } = scenario.clients.of(scenario.clientUrl(ordinal));
    const request = { key: Buffer.from(key), value: Buffer.from(value) };
    await kv.put(request, { deadline: Date.now() + WRITE_DEADLINE_MS });
    return true;
  } catch {
    return false;
  }
}

async function waitForSize(
  scenario: Scenario,
  acknowledged: NumberRanges,
  size: number,
  waiting: Set<() => void>,
): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const timeout = setTimeout(() => {
    const what = `only ${acknowledged.total} of ${size} writes were acknowledged within ${WAIT_TIMEOUT_MS / 1000} s`;
    reject(new Error(`${what}\n${scenario.journal.describe()}`));
  }, WAIT_TIMEOUT_MS);
  const check = (): void => {
    if (acknowledged.total >= size) {
      resolve();
    }
  };
  waiting.add(check);
  check();
  await promise.finally(() => {
    clearTimeout(timeout);
    waiting.delete(check);
  });
}
