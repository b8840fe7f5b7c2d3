/** Copies in memory of the objects that the API server has, reduced to what is used of them. */

import type { FollowNews } from '../../../adapters/controller-runtime/cache/follow-scope.ts';
import { type Change, keyOf } from '../../../adapters/controller-runtime/cache/object-store.ts';
import { createReflector, type Reflector } from '../../../adapters/controller-runtime/cache/reflector.ts';
import type { ObjectReader } from '../../../adapters/kube/object-api.ts';
import { POD, type ResourceType } from '../../../adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../../api/own-kinds.ts';
import { APPLIED_KINDS, CLAIM } from '../../../resources/kinds.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../../../resources/labels.ts';
import type { TypedCluster } from '../../../resources/read/observed-cluster.ts';
import { readCluster } from '../../../resources/read/read-cluster.ts';
import type { Clock } from '../../../runtime/clock.ts';
import { type LiveMark, markOf } from '../../objects/live-mark.ts';
import { type KeptPart, keepPart } from './keep-parts.ts';

/** A child object: its cluster, a mark that shows changes, and what is kept of its content. */
type Child = LiveMark & {
  /** Key of the cluster it belongs to. */
  readonly cluster: string;
  readonly part: KeptPart;
};

type ClusterViewsOptions = {
  readonly reader: ObjectReader;
  /** Undefined: all. */
  readonly namespaces: readonly string[] | undefined;
  readonly clock: Clock;
  readonly random: () => number;
  /** Called with the key of a cluster whenever one of its objects has changed. */
  readonly onChange: (cluster: string) => void;
  readonly onNews: (type: ResourceType, news: FollowNews) => void;
};

export type ClusterViews = {
  /** Follows until `signal` fires; never rejects. */
  run(signal: AbortSignal): Promise<void>;
  whenSynced(signal: AbortSignal): Promise<void>;
  cluster(key: string): TypedCluster | undefined;
  child(type: ResourceType, namespace: string, name: string): Child | undefined;
};

/** Follows all types at once. Before `whenSynced` resolves, nothing is known. */
export function createClusterViews(options: ClusterViewsOptions): ClusterViews {
  const clusters = createReflector({
    ...options,
    type: ETCD_CLUSTER,
    keep: readCluster,
    onChange: ({ key }) => options.onChange(key),
    onNews: (news) => options.onNews(ETCD_CLUSTER, news),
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

/** People label NetworkPolicies of their own by the cluster that these are about. */
const OWN_POLICIES = `${CLUSTER_LABEL},app.kubernetes.io/managed-by=${MANAGED_BY}`;

function followChildren(options: ClusterViewsOptions, type: ResourceType): Reflector<Child> {
  return createReflector<Child>({
    ...options,
    type,
    labelSelector: type.kind === 'NetworkPolicy' ? OWN_POLICIES : CLUSTER_LABEL,
    keep: (object) => {
      const name = object.metadata.labels?.[CLUSTER_LABEL] ?? '';
      const cluster = keyOf(object.metadata.namespace, name);
      return { ...markOf(object), cluster, part: keepPart(type, name, object) };
    },
    onChange: (change) => {
      for (const cluster of clustersOf(change)) {
        options.onChange(cluster);
      }
    },
    onNews: (news) => options.onNews(type, news),
  });
}

/** Two where a label was edited, so that the object now belongs to another cluster. */
function clustersOf(change: Change<Child>): ReadonlySet<string> {
  const kept = [...('now' in change ? [change.now] : []), ...('old' in change ? [change.old] : [])];
  return new Set(kept.map(({ value }) => value.cluster));
}

/** The namespace and the name in a key of the views. */
export function splitKey(key: string): [namespace: string | undefined, name: string] {
  const [first = '', second] = key.split('/');
  return second === undefined ? [undefined, first] : [first, second];
}
