import { once } from 'node:events';
import { createReflector } from '../../src/adapters/controller-runtime/cache/reflector.ts';
import type { ObjectReader } from '../../src/adapters/kube/object-client-interface.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import type { AnyLiveObject } from '../../test/support/any-object.ts';
import { valueAt } from '../../test/support/real-api-server-client.ts';

/** Watches which clusters are ready: their status is for the current generation, Ready, and not Progressing. */
export type ReadinessTracker = {
  run(signal: AbortSignal): Promise<void>;
  /** Waits until `total` clusters are ready and each cluster in `generations` has reached the given generation. */
  waitUntilReady(total: number, generations: ReadonlyMap<string, number>, signal: AbortSignal): Promise<void>;
  /** Waits until the status of the cluster reports that no member is serving. */
  waitUntilUnavailable(key: string, signal: AbortSignal): Promise<void>;
  /** Returns the time at which the cluster first became ready, on the monotonic clock. */
  firstReadyAtMs(key: string): number | undefined;
  ready(): number;
};

type Row = { readonly generation: number; readonly isReady: boolean; readonly isAvailable: boolean };

export function createReadinessTracker(reader: ObjectReader): ReadinessTracker {
  const changes = new EventTarget();
  const firstReady = new Map<string, number>();
  const ready = new Set<string>();
  const reflector = createReflector<Row>({
    reader,
    type: ETCD_CLUSTER,
    transform: rowOf,
    onChange: (change) => {
      if ('now' in change && change.now.value.isReady) {
        ready.add(change.key);
        firstReady.set(change.key, firstReady.get(change.key) ?? performance.now());
      } else {
        ready.delete(change.key);
      }
      changes.dispatchEvent(new Event('change'));
    },
    clock: systemClock,
    random: Math.random,
  });
  const isAt = (key: string, generation: number): boolean => {
    const [namespace, name = ''] = key.split('/');
    return (reflector.get(namespace, name)?.value.generation ?? 0) >= generation;
  };
  return {
    run: (signal) => reflector.run(signal),
    waitUntilReady: async (total, generations, signal) => {
      while (ready.size < total || ![...generations].every(([key, generation]) => isAt(key, generation))) {
        await once(changes, 'change', { signal });
      }
    },
    waitUntilUnavailable: async (key, signal) => {
      const [namespace, name = ''] = key.split('/');
      while (reflector.get(namespace, name)?.value.isAvailable !== false) {
        await once(changes, 'change', { signal });
      }
    },
    firstReadyAtMs: (key) => firstReady.get(key),
    ready: () => ready.size,
  };
}

function rowOf(object: AnyLiveObject): Row {
  const { generation = 0 } = object.metadata;
  const conditions = valueAt(object, 'status.conditions');
  const statusOf = (type: string): unknown =>
    Array.isArray(conditions)
      ? valueAt(
          conditions.find((condition) => valueAt(condition, 'type') === type),
          'status',
        )
      : undefined;
  const isReady =
    valueAt(object, 'status.observedGeneration') === generation &&
    statusOf('Ready') === 'True' &&
    statusOf('Progressing') === 'False';
  return { generation, isReady, isAvailable: statusOf('Available') === 'True' };
}
