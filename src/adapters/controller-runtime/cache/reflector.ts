import { pause } from '../../../runtime/abort-signals.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { LiveObject } from '../../kube/kubernetes-models.ts';
import type { ObjectReader } from '../../kube/object-client-interface.ts';
import type { ResourceType } from '../../kube/resource-type.ts';
import { listAndWatch, type ReflectorNotification, type ReflectorTiming } from './list-watch.ts';
import { type CacheChange, type CachedObject, keyOf, ObjectStore } from './object-store.ts';

type ReflectorOptions<T> = {
  readonly reader: ObjectReader;
  readonly type: ResourceType;
  /** Each namespace gets its own watch. By default, one watch covers all namespaces. */
  readonly namespaces?: readonly string[] | undefined;
  readonly labelSelector?: string | undefined;
  /** Reduces an object to the fields that are worth caching. */
  readonly transform: (object: LiveObject) => T;
  /** Called after the store has changed. The changes within a namespace are reported in order. */
  readonly onChange: (change: CacheChange<T>) => void;
  readonly onNotification?: (notification: ReflectorNotification) => void;
  readonly clock: Clock;
  readonly random: () => number;
  readonly timing?: ReflectorTiming;
};

/** An in-memory copy of all objects of one type, as the API server last reported them. */
export type Reflector<T> = {
  /** Lists and watches until `signal` fires. Never rejects. */
  run(signal: AbortSignal): Promise<void>;
  get(namespace: string | undefined, name: string): CachedObject<T> | undefined;
  all(): readonly CachedObject<T>[];
  /** Returns whether the initial list is complete. Until then, an object that is not in the store may still exist. */
  isSynced(): boolean;
  /** Resolves when the initial list is complete or `signal` fires. */
  whenSynced(signal: AbortSignal): Promise<void>;
  /**
   * Returns when the API server last sent anything about this type, or undefined if it never did. With several
   * namespaces, this is the oldest such time.
   */
  lastResponseMs(): number | undefined;
};

/**
 * Watches last 5 to 7.5 minutes (client-go's informers: 5 to 10), and everything is relisted every 20 minutes. The API
 * server (1.34) sends a bookmark about once a minute, so the watch is reopened after three minutes without one.
 */
const DEFAULT_TIMING: ReflectorTiming = {
  pageLimit: 250,
  watchMs: 300_000,
  silenceMsMax: 180_000,
  usefulWatchMs: 1_000,
  relistMs: 1_200_000,
  backOff: { baseMs: 200, capMs: 10_000 },
  retryAfterMsMax: 60_000,
};

/** Creates a reflector that recovers from every error and misses no deletion. See `listAndWatch`. */
export function createReflector<T>(options: ReflectorOptions<T>): Reflector<T> {
  const { namespaces } = options;
  const partitions = (namespaces ?? [undefined]).map((namespace) => createPartition(options, namespace));
  const byNamespace = new Map(partitions.map((partition) => [partition.namespace, partition]));
  const partitionOf = (namespace: string | undefined): Partition<T> | undefined =>
    byNamespace.get(namespaces === undefined ? undefined : namespace);
  const synced = Promise.all(partitions.map((partition) => partition.synced));
  return {
    run: async (signal) => {
      await Promise.all(partitions.map((partition) => partition.run(signal)));
    },
    get: (namespace, name) => partitionOf(namespace)?.store.get(keyOf(namespace, name)),
    all: () => partitions.flatMap((partition) => [...partition.store.values()]),
    isSynced: () => partitions.every((partition) => partition.isSynced()),
    whenSynced: (signal) => waitUnlessAborted(synced, signal),
    lastResponseMs: () => oldestOf(partitions.map((partition) => partition.lastResponseMs())),
  };
}

/** The state of one list and watch loop, which covers one namespace or all of them. */
type Partition<T> = {
  readonly namespace: string | undefined;
  readonly store: ObjectStore<T>;
  readonly run: (signal: AbortSignal) => Promise<void>;
  readonly synced: Promise<void>;
  readonly isSynced: () => boolean;
  readonly lastResponseMs: () => number | undefined;
};

function createPartition<T>(options: ReflectorOptions<T>, namespace: string | undefined): Partition<T> {
  const { clock, timing = DEFAULT_TIMING, onNotification = () => {}, labelSelector } = options;
  const store = new ObjectStore(options.transform);
  const synced = Promise.withResolvers<void>();
  let isSynced = false;
  let lastResponseMs: number | undefined;

  return {
    namespace,
    store,
    synced: synced.promise,
    isSynced: () => isSynced,
    lastResponseMs: () => lastResponseMs,
    run: (signal) =>
      listAndWatch(
        {
          reader: options.reader,
          type: options.type,
          scope: { namespace, labelSelector },
          store,
          timing,
          onChange: options.onChange,
          onNotification,
          onResponse: () => {
            lastResponseMs = clock.nowMs();
          },
          onSynced: () => {
            isSynced = true;
            synced.resolve();
          },
          nowMs: () => clock.nowMs(),
          random: options.random,
          pause,
        },
        signal,
      ),
  };
}

function oldestOf(times: readonly (number | undefined)[]): number | undefined {
  const defined = times.filter((time) => time !== undefined);
  return defined.length === times.length && defined.length > 0 ? Math.min(...defined) : undefined;
}

async function waitUnlessAborted(done: Promise<unknown>, signal: AbortSignal): Promise<void> {
  const stopped = Promise.withResolvers<void>();
  const stop = (): void => stopped.resolve();
  signal.addEventListener('abort', stop, { once: true });
  if (!signal.aborted) {
    await Promise.race([done, stopped.promise]);
  }
  signal.removeEventListener('abort', stop);
}
