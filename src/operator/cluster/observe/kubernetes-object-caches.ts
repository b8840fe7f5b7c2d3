/** The views: in-memory caches of the API server's objects, reduced to the fields that the operator uses. */

import type { ReflectorNotification } from '../../../adapters/controller-runtime/cache/list-watch.ts';
import { type Change, keyOf } from '../../../adapters/controller-runtime/cache/object-store.ts';
import { createReflector, type Reflector } from '../../../adapters/controller-runtime/cache/reflector.ts';
import type { QueueNotification } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import type { ObjectReader } from '../../../adapters/kube/object-client-interface.ts';
import { POD, type ResourceType } from '../../../adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import { APPLIED_KINDS, CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../../../resources/labels.ts';
import type { TypedCluster } from '../../../resources/read/observed-cluster.ts';
import { readCluster } from '../../../resources/read/parse-cluster-resource.ts';
import type { Clock } from '../../../runtime/clock.ts';
import { type VersionMark, versionMarkOf } from '../../objects/detect-external-changes.ts';
import { type CachedPart, toCachedPart } from './trim-objects-for-cache.ts';

/** A cached child object: its cluster, a version marker that shows changes, and the cached part of its content. */
type Child = VersionMark & {
  /** The key of the cluster that the object belongs to. */
  readonly cluster: string;
  readonly part: CachedPart;
};

/** What every controller needs in order to watch objects. */
export type WatchOptions = {
  readonly reader: ObjectReader;
  /** Undefined means all namespaces. */
  readonly namespaces: readonly string[] | undefined;
  readonly clock: Clock;
  readonly random: () => number;
  readonly onNotification: (type: ResourceType, notification: ReflectorNotification) => void;
};

export type ControllerOptions = WatchOptions & {
  readonly onQueueNotification: (notification: QueueNotification) => void;
};

type ClusterViewsOptions = WatchOptions & {
  /** Called with the key of a cluster whenever one of the cluster's objects changes. */
  readonly onChange: (cluster: string) => void;
};

export type ClusterViews = {
  /** Lists and watches until `signal` aborts. Never rejects. */
  run(signal: AbortSignal): Promise<void>;
  whenSynced(signal: AbortSignal): Promise<void>;
  cluster(key: string): TypedCluster | undefined;
  child(type: ResourceType, namespace: string, name: string): Child | undefined;
};

/** Creates caches for all resource types. The caches are incomplete until `whenSynced` resolves. */
export function createClusterViews(options: ClusterViewsOptions): ClusterViews {
  const clusters = createReflector({
    ...options,
    type: ETCD_CLUSTER,
    transform: readCluster,
    onChange: ({ key }) => options.onChange(key),
    onNotification: (news) => options.onNotification(ETCD_CLUSTER, news),
  });
  const children = new Map(
    [POD, CLAIM, ...APPLIED_KINDS].map((type) => [type.plural, followChildren(options, type)]),
  );
  const all: readonly Reflector<unknown>[] = [clusters, ...children.values()];
  return {
    run: async (signal) => {
      await Promise.all(all.map((reflector) => reflector.run(signal)));
    },
    whenSynced: async (signal) => {
      await Promise.all(all.map((reflector) => reflector.whenSynced(signal)));
    },
    cluster: (key) => clusters.get(...splitKey(key))?.value,
    child: (type, namespace, name) => children.get(type.plural)?.get(namespace, name)?.value,
  };
}

/** Users put the cluster label on their own NetworkPolicies too, so also select by the managed-by label. */
const OWN_POLICIES = `${CLUSTER_LABEL},app.kubernetes.io/managed-by=${MANAGED_BY}`;

function followChildren(options: ClusterViewsOptions, type: ResourceType): Reflector<Child> {
  return createReflector<Child>({
    ...options,
    type,
    labelSelector: type.kind === 'NetworkPolicy' ? OWN_POLICIES : CLUSTER_LABEL,
    transform: (object) => {
      const name = object.metadata.labels?.[CLUSTER_LABEL] ?? '';
      const cluster = keyOf(object.metadata.namespace, name);
      return { ...versionMarkOf(object), cluster, part: toCachedPart(type, name, object) };
    },
    onChange: (change) => {
      for (const cluster of clustersOf(change)) {
        options.onChange(cluster);
      }
    },
    onNotification: (news) => options.onNotification(type, news),
  });
}

/** Returns the clusters that a change affects. There are two if a label edit moved the object to another cluster. */
function clustersOf(change: Change<Child>): ReadonlySet<string> {
  const entries = [...('now' in change ? [change.now] : []), ...('old' in change ? [change.old] : [])];
  return new Set(entries.map(({ value }) => value.cluster));
}

/** Splits a cache key into namespace and name. */
export function splitKey(key: string): [namespace: string | undefined, name: string] {
  const [first = '', second] = key.split('/');
  return second === undefined ? [undefined, first] : [first, second];
}
