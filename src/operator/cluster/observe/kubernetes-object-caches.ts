/** The views: in-memory caches of the API server's objects, reduced to the fields that the operator uses. */

import { type CacheChange, keyOf } from '../../../adapters/controller-runtime/cache/object-store.ts';
import { createReflector, type Reflector } from '../../../adapters/controller-runtime/cache/reflector.ts';
import type { QueueNotification } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import type { ClaimTemplate, LiveObject, StatefulSet } from '../../../adapters/kube/kubernetes-models.ts';
import { POD, type ResourceType } from '../../../adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import { ETCD_CONTAINER } from '../../../resources/etcd-container.ts';
import {
  APPLIED_KINDS,
  CLAIM,
  CONFIG_MAP,
  STATEFUL_SET,
} from '../../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../../../resources/labels.ts';
import { DATA_VOLUME, objectNamesOf } from '../../../resources/object-names.ts';
import type { ObservedNode } from '../../../resources/read/node-placement.ts';
import type {
  ObservedClaim,
  ObservedClaimTemplate,
  ObservedRecord,
  ObservedStatefulSet,
  ObservedVolumeCheck,
  TypedCluster,
} from '../../../resources/read/observed-cluster.ts';
import { readCluster } from '../../../resources/read/parse-cluster-resource.ts';
import {
  type PodFacts,
  readClaim,
  readPod,
  readRecord,
  readStatefulSet,
} from '../../../resources/read/parse-kubernetes-objects.ts';
import { readVolumeCheck } from '../../../resources/volume-check.ts';
import { type VersionMark, versionMarkOf } from '../../objects/applied-objects.ts';
import { isKeptByChart, ownerUidOf } from '../../objects/ownership.ts';
import type { PodSelector, WatchOptions } from './platform-caches.ts';
import { followEgressPolicies, followNodes } from './platform-caches.ts';

/** A cached child object: its cluster, a version marker that shows changes, and the cached part of its content. */
type Child = VersionMark & {
  /** The key of the cluster that the object belongs to. */
  readonly cluster: string;
  readonly part: CachedPart;
};

export type ControllerOptions = WatchOptions & {
  readonly onQueueNotification: (notification: QueueNotification) => void;
};

type ObjectCachesOptions = WatchOptions & {
  /** Called with the key of a cluster whenever one of the cluster's objects changes. */
  readonly onChange: (cluster: string) => void;
};

export type ObjectCaches = {
  /** Lists and watches until `signal` aborts. Never rejects. */
  run(signal: AbortSignal): Promise<void>;
  whenSynced(signal: AbortSignal): Promise<void>;
  cluster(key: string): TypedCluster | undefined;
  child(type: ResourceType, namespace: string, name: string): Child | undefined;
  /** Returns undefined if the operator cannot read Nodes, or has not read them yet. */
  nodes(): readonly ObservedNode[] | undefined;
  /** Returns the selectors of the NetworkPolicies of other owners that restrict egress in a namespace. */
  egressSelectors(namespace: string): readonly PodSelector[];
  /** Returns the keys of the clusters whose StatefulSet records a turn in an operator upgrade. */
  upgrading(): readonly string[];
};

/** Creates caches for all resource types. The caches are incomplete until `whenSynced` resolves. */
export function createObjectCaches(options: ObjectCachesOptions): ObjectCaches {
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
  const egress = followEgressPolicies(options, (namespace) => {
    for (const {
      value: { metadata, spec },
    } of clusters.all()) {
      if (metadata.namespace === namespace && spec.security?.networkPolicy === true) {
        options.onChange(keyOf(namespace, metadata.name));
      }
    }
  });
  const nodes = followNodes(options, () => {
    for (const {
      value: { metadata },
    } of clusters.all()) {
      options.onChange(keyOf(metadata.namespace, metadata.name));
    }
  });
  const all: readonly Reflector<unknown>[] = [clusters, egress.reflector, ...children.values()];
  return {
    run: async (signal) => {
      await Promise.all([...all, nodes].map((reflector) => reflector.run(signal)));
    },
    whenSynced: async (signal) => {
      await Promise.all(all.map((reflector) => reflector.whenSynced(signal)));
    },
    cluster: (key) => clusters.get(...splitKey(key))?.value,
    child: (type, namespace, name) => children.get(type.plural)?.get(namespace, name)?.value,
    nodes: nodes.all,
    egressSelectors: egress.selectorsIn,
    upgrading: () =>
      (children.get(STATEFUL_SET.plural)?.all() ?? []).flatMap(({ value: { cluster, part } }) =>
        part.kind === 'set' && part.value.set.appliedBy?.hasTurn === true ? [cluster] : [],
      ),
  };
}

/** Users put the cluster label on their own NetworkPolicies too, so also select by the managed-by label. */
const OWN_POLICIES = `${CLUSTER_LABEL},app.kubernetes.io/managed-by=${MANAGED_BY}`;

function followChildren(options: ObjectCachesOptions, type: ResourceType): Reflector<Child> {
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
function clustersOf(change: CacheChange<Child>): ReadonlySet<string> {
  const entries = [...('now' in change ? [change.now] : []), ...('old' in change ? [change.old] : [])];
  return new Set(entries.map(({ value }) => value.cluster));
}

/** Splits a cache key into namespace and name. */
export function splitKey(key: string): [namespace: string | undefined, name: string] {
  const [first = '', second] = key.split('/');
  return second === undefined ? [undefined, first] : [first, second];
}

// The part of each kind of object that is cached in memory. A thousand clusters have about twenty thousand objects.

/** The StatefulSet, with the volumeClaimTemplates that must be repeated when it is applied again. */
type CachedSet = {
  readonly set: ObservedStatefulSet;
  readonly claimTemplates: readonly ClaimTemplate[] | undefined;
  readonly claimTemplate: ObservedClaimTemplate | undefined;
};

/** The cached part of a child object, by kind. `mark` means that only the version marker is needed, to detect edits. */
export type CachedPart =
  | { readonly kind: 'set'; readonly value: CachedSet }
  | { readonly kind: 'pod'; readonly value: PodFacts }
  | { readonly kind: 'claim'; readonly value: ObservedClaim }
  | { readonly kind: 'volume-check'; readonly value: ObservedVolumeCheck }
  | {
      readonly kind: 'record';
      readonly value: ObservedRecord;
      readonly ownerUid: string | undefined;
      readonly isOfChart: boolean;
    }
  | { readonly kind: 'mark' };

const MARK: CachedPart = { kind: 'mark' };

/** Reduces an object of the cluster named `cluster` to its cached part. */
export function toCachedPart(type: ResourceType, cluster: string, object: LiveObject): CachedPart {
  const parts = { cluster, claims: `${DATA_VOLUME}-${cluster}`, etcdContainer: ETCD_CONTAINER };
  switch (type) {
    case STATEFUL_SET:
      return toCachedSet(object);
    case POD: {
      const value = readPod(object, parts);
      return value === undefined ? MARK : { kind: 'pod', value };
    }
    case CLAIM: {
      const check = readVolumeCheck(cluster, object);
      if (check !== undefined) {
        return { kind: 'volume-check', value: check };
      }
      const value = readClaim(object, parts);
      return value === undefined ? MARK : { kind: 'claim', value };
    }
    case CONFIG_MAP:
      return object.metadata.name === objectNamesOf(cluster).formation
        ? {
            kind: 'record',
            value: readRecord(object),
            ownerUid: ownerUidOf(object),
            isOfChart: isKeptByChart(object, cluster),
          }
        : MARK;
    default:
      return MARK;
  }
}

function toCachedSet(object: LiveObject<StatefulSet>): CachedPart {
  const set = readStatefulSet(object);
  const claimTemplates = object.spec?.volumeClaimTemplates;
  return set === undefined
    ? MARK
    : { kind: 'set', value: { set, claimTemplates, claimTemplate: claimTemplateIn(object) } };
}

function claimTemplateIn(set: LiveObject<StatefulSet>): ObservedClaimTemplate | undefined {
  const [template] = set.spec?.volumeClaimTemplates ?? [];
  const { storageClassName, resources } = template?.spec ?? {};
  const requestedBytes = parseQuantity(resources?.requests?.storage ?? 0) ?? 0;
  const createdAtMs = Date.parse(set.metadata.creationTimestamp ?? '');
  return template && { storageClassName, requestedBytes, createdAtMs };
}
