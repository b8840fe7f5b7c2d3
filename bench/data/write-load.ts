import { setTimeout as delay } from 'node:timers/promises';
import type { Clients } from '../../test/contract/a-stored-cluster.ts';

const VALUE = 'v'.repeat(512);
const KEYS = 10_000;

/** Writes at a steady pace, whether or not the last write was answered. */
export type WriteLoad = AsyncDisposable & {
  /** How long each write has taken since the last call, in ms, from when it was due. */
  readonly take: () => readonly number[];
};

/** `perSecond` writes to the members in turn, each of them awaited by somebody as clients do. */
export function startWrites(clients: Clients, urls: readonly string[], perSecond: number): WriteLoad {
  const beganAtMs = performance.now();
  const underWay = new Set<Promise<void>>();
  let taken: number[] = [];
  let isOver = false;
  let failure: { readonly error: unknown } | undefined;
  const write = async (number: number, dueMs: number): Promise<void> => {
    await clients
      .of(urls[number % urls.length] ?? '')
      .put(`load/${number % KEYS}`)
      .value(VALUE);
    taken.push(performance.now() - dueMs);
  };
  const running = (async () => {
    for (let number = 0; !isOver; number++) {
      const dueMs = beganAtMs + (number * 1_000) / perSecond;
      const restMs = dueMs - performance.now();
      if (restMs > 0) {
        await delay(restMs);
      }
      const writing = write(number, dueMs).catch((error: unknown) => {
        failure ??= { error };
      });
      underWay.add(writing);
      void writing.finally(() => underWay.delete(writing));
    }
  })();
  return {
    take: () => {
      if (failure !== undefined) {
        throw failure.error;
      }
      const given = taken;
      taken = [];
      return given;
    },
    [Symbol.asyncDispose]: async () => {
      isOver = true;
      await running;
      await Promise.all(underWay);
    },
  };
}
