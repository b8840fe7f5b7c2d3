/** Watches EtcdRestores, and reconciles all restores of a cluster together, so that they cannot race. */

import { createReflector } from '../../adapters/controller-runtime/cache/reflector.ts';
import { createWorkQueue } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { isRehearsal } from '../../api/validation/restore-rules.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { type CachedRestore, isFinished, readRestore } from '../../resources/read/parse-restore-resource.ts';
import type { ControllerOptions } from '../cluster/observe/kubernetes-object-caches.ts';
import { LastingError } from '../objects/lasting-error.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { reconcileRehearsals } from './reconcile-rehearsals.ts';
import { reconcileRestores } from './reconcile-restores.ts';
import { writeStatus } from './write-finalizer-and-status.ts';

type RestoreController = {
  /** Reconciles the restores of the cluster `namespace/name`. This is cheap if there are none. */
  readonly enqueue: (cluster: string) => void;
  /** Returns the rehearsals that users have created. */
  readonly rehearsals: () => readonly CachedRestore[];
  /** Runs until `signal` fires. */
  readonly run: (signal: AbortSignal) => Promise<void>;
};

const WORKERS = 2;
/** Rehearsals and restores of keys have their own queue key, so that they never reach the state machine of a cluster. */
const REHEARSALS = '/rehearsals';

export function createRestoreController(options: RestoreDeps & ControllerOptions): RestoreController {
  const { reader, namespaces, clock, random, onNotification } = options;
  const clusterOf = ({ namespace, spec }: CachedRestore): string =>
    `${namespace}/${spec.clusterName}${isRehearsal(spec) || (spec.keys ?? spec.restoreType === 'Keys') ? REHEARSALS : ''}`;

  const restores = createReflector<CachedRestore>({
    reader,
    namespaces,
    clock,
    random,
    type: ETCD_RESTORE,
    transform: readRestore,
    onChange: (change) =>
      void queue.add(clusterOf((change.kind === 'removed' ? change.old : change.now).value)),
    onNotification: (notification) => onNotification(ETCD_RESTORE, notification),
  });
  const restoresOf = (key: string): readonly CachedRestore[] =>
    restores
      .all()
      .map(({ value }) => value)
      .filter((restore) => clusterOf(restore) === key)
      .toSorted((a, b) => a.createdAtMs - b.createdAtMs || a.name.localeCompare(b.name));

  const errors = new Map<string, LastingError>();
  const queue = createWorkQueue({
    workers: WORKERS,
    clock,
    random,
    onNotification: options.onQueueNotification,
    work: (key, signal) => {
      const all = restoresOf(key);
      const reconcile =
        key.split('/').length > 2
          ? reconcileRehearsals(options, all, signal)
          : reconcileRestores(options, key, all, signal);
      const error = errors.get(key) ?? new LastingError(clock);
      errors.set(key, error);
      // Only keys that are failing keep their entry.
      void reconcile.then(() => errors.delete(key)).catch(() => undefined);
      return error.watch(reconcile, (problem) => reportLastingError(options, key, all, problem, signal));
    },
  });

  return {
    enqueue: (cluster) => void queue.add(cluster),
    rehearsals: () =>
      restores.all().flatMap(({ value }) => (isRehearsal(value.spec) && !value.scheduleUid ? [value] : [])),
    run: async (signal) => {
      // A running restore whose object is not in the cache counts as canceled, so the cache must be synced first.
      await Promise.all([restores.run(signal), restores.whenSynced(signal).then(() => queue.run(signal))]);
    },
  };
}

async function reportLastingError(
  deps: RestoreDeps,
  key: string,
  restores: readonly CachedRestore[],
  problem: Problem,
  signal: AbortSignal,
): Promise<void> {
  const record = deps.observe(key)?.record;
  const active = record?.kind === 'present' ? record.restores?.active : undefined;
  for (const restore of restores.filter((each) => !isFinished(each))) {
    const { phase = 'Pending' } = restore.status;
    await writeStatus(
      deps,
      restore,
      { ...problem, phase, ...(active?.uid === restore.uid && { active }) },
      signal,
    );
  }
}
