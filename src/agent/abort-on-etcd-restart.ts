import type { EtcdGate } from '../adapters/etcd/startup-gate-interface.ts';
import { withAbortScope } from '../runtime/abort-signals.ts';
import type { Clock } from '../runtime/clock.ts';

type AbortOnRestartDeps = { readonly gate: Pick<EtcdGate, 'state'>; readonly clock: Pick<Clock, 'pause'> };

/** The polling interval, which is also the longest that `work` can delay a restart of etcd. */
const POLL_MS = 500;

/**
 * Runs `work`, which may take minutes, and aborts it as soon as the local etcd waits at the gate for its configuration.
 */
export function abortOnEtcdRestart<T>(
  { gate, clock }: AbortOnRestartDeps,
  signal: AbortSignal,
  work: (scope: AbortSignal) => Promise<T>,
): Promise<T> {
  return withAbortScope(signal, async (scope, stop) => {
    const watch = async (): Promise<void> => {
      while (!scope.aborted && gate.state().kind !== 'asked') {
        await clock.pause(POLL_MS, scope);
      }
      stop();
    };
    const [done] = await Promise.all([work(scope).finally(() => stop()), watch()]);
    return done;
  });
}
