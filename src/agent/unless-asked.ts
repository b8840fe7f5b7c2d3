import type { EtcdGate } from '../adapters/etcd/etcd-gate.ts';
import { stoppable } from '../runtime/abort.ts';
import type { Clock } from '../runtime/clock.ts';

type UnlessAskedDeps = { readonly gate: Pick<EtcdGate, 'state'>; readonly clock: Pick<Clock, 'pause'> };

/** How much longer a restart of etcd may take because of it. */
const LOOK_MS = 500;

/** Does `work` that may take minutes, and gives it up once the etcd beside this agent waits for its configuration. */
export function unlessAsked<T>(
  { gate, clock }: UnlessAskedDeps,
  signal: AbortSignal,
  work: (scope: AbortSignal) => Promise<T>,
): Promise<T> {
  return stoppable(signal, async (scope, stop) => {
    const watch = async (): Promise<void> => {
      while (!scope.aborted && gate.state().kind !== 'asked') {
        await clock.pause(LOOK_MS, scope);
      }
      stop();
    };
    const [done] = await Promise.all([work(scope).finally(() => stop()), watch()]);
    return done;
  });
}
