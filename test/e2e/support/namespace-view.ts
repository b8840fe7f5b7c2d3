/** Watches the objects of one namespace, and lets tests wait for a state. */

import { createReflector, type Reflector } from '../../../src/adapters/controller-runtime/cache/reflector.ts';
import type { ObjectReader } from '../../../src/adapters/kube/object-client-interface.ts';
import { POD, type ResourceType } from '../../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../../src/api/custom-resource-kinds.ts';
import type { EtcdCluster } from '../../../src/api/types/etcd-cluster.ts';
import { type FormationRecord, parseFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../../src/resources/kubernetes-resource-kinds.ts';
import { readCluster } from '../../../src/resources/read/parse-cluster-resource.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import type { AnyLiveObject, AnyObject } from '../../support/any-object.ts';
import { seededRandom } from '../../support/test-seed.ts';
import { describeView } from './describe-view.ts';
import { type EventView, eventView } from './event-view.ts';
import { type PodView, podView } from './pod-view.ts';

const EVENT: ResourceType<AnyObject> = { apiVersion: 'v1', kind: 'Event', plural: 'events' };
const FOLLOWED = [ETCD_CLUSTER, POD, CLAIM, CONFIG_MAP, STATEFUL_SET, EVENT] as const;

/** The default timeout of a wait. Its only purpose is to turn a hang into a failure. */
export const WAIT_TIMEOUT_MS = 180_000;

/** One observed change. */
export type ObservedChange = {
  readonly atMs: number;
  readonly kind: string;
  readonly name: string;
  readonly change: 'added' | 'changed' | 'removed';
  readonly object: AnyLiveObject;
};

export type NamespaceView = {
  readonly namespace: string;
  /** Every change since the view was opened, oldest first. */
  readonly history: readonly ObservedChange[];
  readonly cluster: (name: string) => EtcdCluster | undefined;
  readonly clusters: () => readonly EtcdCluster[];
  /** Returns the member Pods of `cluster`, or all Pods of the namespace if no cluster is given, sorted by name. */
  readonly pods: (cluster?: string) => readonly PodView[];
  readonly pod: (name: string) => PodView | undefined;
  /** Returns the UIDs of the existing PVCs, by name. */
  readonly claims: () => ReadonlyMap<string, string>;
  /** Returns the formation record, or undefined if it is missing or invalid. */
  readonly record: (cluster: string) => FormationRecord | undefined;
  readonly statefulSet: (name: string) => AnyLiveObject | undefined;
  readonly events: () => readonly EventView[];
  /** Calls `evaluate` after every change, and resolves with its first result that is neither undefined nor false. */
  readonly until: <T>(what: string, check: () => T | undefined | false, timeoutMs?: number) => Promise<T>;
  /** Calls `listener` with each future change. Returns a function that unsubscribes. */
  readonly onSeen: (listener: (seen: ObservedChange) => void) => () => void;
  /** Describes the current state, for error messages. */
  readonly describe: () => string;
};

/** Watches a namespace until `signal` aborts. Resolves once the initial lists are complete. */
export async function openNamespaceView(
  reader: ObjectReader,
  namespace: string,
  signal: AbortSignal,
): Promise<NamespaceView> {
  const history: ObservedChange[] = [];
  const listeners = new Set<(seen: ObservedChange) => void>();
  const recordChange = (seen: ObservedChange): void => {
    history.push(seen);
    for (const listener of [...listeners]) {
      listener(seen);
    }
  };
  const reflectors = new Map(
    FOLLOWED.map((type) => [type, followType(reader, type, namespace, recordChange)]),
  );
  const running = [...reflectors.values()].map((reflector) => reflector.run(signal));
  // The reflectors never reject. They stop when the signal aborts.
  void Promise.all(running);
  await Promise.all([...reflectors.values()].map((reflector) => reflector.whenSynced(signal)));
  signal.throwIfAborted();
  const all = (type: ResourceType): readonly AnyLiveObject[] =>
    (reflectors.get(type)?.all() ?? [])
      .map(({ value }) => value)
      .toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const get = (type: ResourceType, name: string): AnyLiveObject | undefined =>
    reflectors.get(type)?.get(namespace, name)?.value;
  const facts = factsOf(all, get);
  const view: NamespaceView = {
    namespace,
    history,
    ...facts,
    onSeen: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    until: (what, check, timeoutMs = WAIT_TIMEOUT_MS) => waitUntil(view, what, check, timeoutMs, signal),
    describe: () => describeView(view),
  };
  return view;
}

type Facts = Omit<NamespaceView, 'namespace' | 'history' | 'onSeen' | 'until' | 'describe'>;

function factsOf(
  all: (type: ResourceType) => readonly AnyLiveObject[],
  get: (type: ResourceType, name: string) => AnyLiveObject | undefined,
): Facts {
  const parsed = <T>(
    object: AnyLiveObject | undefined,
    parse: (object: AnyLiveObject) => T,
  ): T | undefined => (object === undefined ? undefined : parse(object));
  return {
    cluster: (name) => parsed(get(ETCD_CLUSTER, name), readCluster),
    clusters: () => all(ETCD_CLUSTER).map(readCluster),
    pods: (cluster) =>
      all(POD)
        .filter(({ metadata: { labels } }) => cluster === undefined || isMemberOf(cluster, labels))
        .map(podView),
    pod: (name) => parsed(get(POD, name), podView),
    claims: () => new Map(all(CLAIM).map(({ metadata }) => [metadata.name, metadata.uid])),
    record: (cluster) => recordIn(get(CONFIG_MAP, `${cluster}-formation`)),
    statefulSet: (name) => get(STATEFUL_SET, name),
    events: () => all(EVENT).map(eventView),
  };
}

/** Returns whether the labels are those of a member. Backup and restore Pods can also have the cluster label. */
function isMemberOf(cluster: string, labels: AnyLiveObject['metadata']['labels']): boolean {
  return labels?.[CLUSTER_LABEL] === cluster && labels['app.kubernetes.io/component'] === 'database';
}

const CLUSTER_LABEL = 'etcd.etcd.io/cluster';

function followType(
  reader: ObjectReader,
  type: ResourceType,
  namespace: string,
  recordChange: (seen: ObservedChange) => void,
): Reflector<AnyLiveObject> {
  return createReflector<AnyLiveObject>({
    reader,
    type,
    namespaces: [namespace],
    transform: (object) => object,
    onChange: (change) => {
      const { value: object } = change.kind === 'removed' ? change.old : change.now;
      const { name } = object.metadata;
      recordChange({ atMs: Date.now(), kind: type.kind, name, change: change.kind, object });
    },
    clock: systemClock,
    random: seededRandom,
  });
}

async function waitUntil<T>(
  view: NamespaceView,
  what: string,
  check: () => T | undefined | false,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const fail = (why: string): void => reject(new Error(`${why}: ${what}\n${view.describe()}`));
  const tooLong = setTimeout(() => fail(`timed out after ${timeoutMs / 1000} s`), timeoutMs);
  const onAbort = (): void => fail('the test timed out during a wait');
  const evaluate = (): void => {
    try {
      const value = check();
      if (value !== undefined && value !== false) {
        resolve(value);
      }
    } catch (error) {
      reject(error);
    }
  };
  const stop = view.onSeen(evaluate);
  signal.addEventListener('abort', onAbort, { once: true });
  if (signal.aborted) {
    onAbort();
  }
  evaluate();
  return promise.finally(() => {
    clearTimeout(tooLong);
    stop();
    signal.removeEventListener('abort', onAbort);
  });
}

function recordIn(configMap: AnyLiveObject | undefined): FormationRecord | undefined {
  const data = configMap?.['data'];
  const text = typeof data === 'object' && data !== null && 'record' in data ? data.record : undefined;
  const record = typeof text === 'string' ? parseFormationRecord(text) : undefined;
  return record === undefined || 'invalid' in record ? undefined : record;
}
