import { setTimeout as delay } from 'node:timers/promises';
import type { Clients } from '../../test/contract/stored-cluster-fixture.ts';

const VALUE = Buffer.alloc(512, 'v');
const KEYS = 10_000;

/** Sends writes at a fixed rate, without waiting for earlier writes to finish. */
export type WriteLoad = AsyncDisposable & {
  /**
   * Returns the latency of each write since the last call, in milliseconds from its scheduled time. Throws if a write
   * failed.
   */
  readonly take: () => readonly number[];
  /** By revision. */
  readonly acknowledgedAtMs: ReadonlyMap<number, number>;
};

/** Starts sending `perSecond` writes per second to the members in round-robin order. Each key has one of `leases`. */
export function startWrites(
  clients: Clients,
  urls: readonly string[],
  perSecond: number,
  leases: readonly string[] = ['0'],
): WriteLoad {
  const startedMs = performance.now();
  const inFlight = new Set<Promise<void>>();
  let latencies: number[] = [];
  const acknowledgedAtMs = new Map<number, number>();
  let isStopped = false;
  let failure: { readonly error: unknown } | undefined;
  const write = async (number: number, dueMs: number): Promise<void> => {
    const request = {
      key: Buffer.from(`load/${number % KEYS}`),
      value: VALUE,
      lease: leases[number % leases.length] ?? '0',
    };
    const { header } = await clients.of(urls[number % urls.length] ?? '').kv.put(request);
    acknowledgedAtMs.set(Number(header.revision), performance.now());
    latencies.push(performance.now() - dueMs);
  };
  const running = (async () => {
    for (let number = 0; !isStopped; number++) {
      const dueMs = startedMs + (number * 1_000) / perSecond;
      const restMs = dueMs - performance.now();
      if (restMs > 0) {
        await delay(restMs);
      }
      const writing = write(number, dueMs).catch((error: unknown) => {
        failure ??= { error };
      });
      inFlight.add(writing);
      void writing.finally(() => inFlight.delete(writing));
    }
  })();
  return {
    acknowledgedAtMs,
    take: () => {
      if (failure !== undefined) {
        throw failure.error;
      }
      const result = latencies;
      latencies = [];
      return result;
    },
    [Symbol.asyncDispose]: async () => {
      isStopped = true;
      await running;
      await Promise.all(inFlight);
    },
  };
}
