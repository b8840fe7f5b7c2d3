/** The caches of the fake controllers. Like the caches of real controllers, they are filled by watches. */

import { createHash } from 'node:crypto';
import * as v from 'valibot';
import type { CacheChange, CachedObject } from '../../src/adapters/controller-runtime/cache/object-store.ts';
import { createReflector, type Reflector } from '../../src/adapters/controller-runtime/cache/reflector.ts';
import type { ObjectReader } from '../../src/adapters/kube/object-client-interface.ts';
import { POD, type ResourceType } from '../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import { type FormationRecord, parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { ordinalOfPodName, podNameOf } from '../../src/model/member-names-and-urls.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { claimNameOf, objectNamesOf } from '../../src/resources/object-names.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import type { AnyLiveObject } from './any-object.ts';
import { seededRandom } from './test-seed.ts';

const metadataSchema = v.looseObject({
  name: v.string(),
  namespace: v.string(),
  uid: v.string(),
  generation: v.optional(v.number(), 0),
  deletionTimestamp: v.optional(v.string()),
  finalizers: v.optional(v.array(v.string()), []),
  labels: v.optional(v.record(v.string(), v.string()), {}),
  ownerReferences: v.optional(v.array(v.looseObject({ uid: v.string() })), []),
});
const templateSchema = v.looseObject({
  metadata: v.looseObject({ labels: v.record(v.string(), v.string()) }),
  spec: v.looseObject({
    containers: v.array(v.looseObject({ name: v.string(), image: v.string() })),
    initContainers: v.optional(v.array(v.looseObject({ name: v.string(), image: v.string() })), []),
  }),
});
const setSchema = v.object({
  metadata: metadataSchema,
  spec: v.looseObject({
    replicas: v.number(),
    template: templateSchema,
    volumeClaimTemplates: v.optional(
      v.array(v.looseObject({ metadata: v.looseObject({ name: v.string() }), spec: v.looseObject({}) })),
      [],
    ),
  }),
});
const volumeSchema = v.looseObject({
  persistentVolumeClaim: v.optional(v.looseObject({ claimName: v.string() })),
});
const podSchema = v.object({
  metadata: metadataSchema,
  spec: v.looseObject({ volumes: v.optional(v.array(volumeSchema), []), nodeName: v.optional(v.string()) }),
});
const quantities = v.optional(v.looseObject({ storage: v.optional(v.string()) }));
const claimSchema = v.object({
  metadata: metadataSchema,
  spec: v.looseObject({
    resources: v.looseObject({ requests: quantities }),
    storageClassName: v.optional(v.string()),
  }),
  status: v.optional(v.looseObject({ capacity: quantities })),
});
const recordSchema = v.looseObject({ metadata: metadataSchema, data: v.looseObject({ record: v.string() }) });

export type CachedSet = {
  readonly metadata: v.InferOutput<typeof metadataSchema>;
  readonly spec: v.InferOutput<typeof setSchema>['spec'];
  /** The revision name of the Pod template. */
  readonly revision: string;
};
export type CachedPod = {
  readonly metadata: v.InferOutput<typeof metadataSchema>;
  readonly ordinal: number;
  /** The etcd version from the Pod's label. */
  readonly version: string;
  /** Whether the Pod uses a PVC. Otherwise, its volume is deleted with the Pod. */
  readonly hasClaim: boolean;
  /** Whether the Pod is bound to a node. */
  readonly isPlaced: boolean;
  /** The names and images of all containers, including init containers. */
  readonly containers: { readonly init: readonly Image[]; readonly main: readonly Image[] };
};
export type Image = { readonly name: string; readonly image: string };
export type CachedClaim = {
  readonly metadata: v.InferOutput<typeof metadataSchema>;
  readonly requested: string | undefined;
  readonly capacity: string | undefined;
  readonly storageClass: string | undefined;
};
type CachedRecord = {
  /** The entire ConfigMap, which is needed to write it back. */
  readonly object: v.InferOutput<typeof recordSchema>;
  readonly record: FormationRecord;
};

export type FakeControllerCaches = {
  run(signal: AbortSignal): Promise<void>;
  set(key: string): CachedSet | undefined;
  pods(key: string): readonly CachedPod[];
  claim(key: string, ordinal: number): CachedClaim | undefined;
  record(key: string): CachedRecord | undefined;
};

export type FakeControllerCacheOptions = {
  readonly reader: ObjectReader;
  /** Called when an object of the cluster `NAMESPACE/NAME` changes. */
  readonly onChange: (key: string) => void;
  /** Called when an EtcdCluster is deleted. */
  readonly onOwnerGone: (owner: CachedObject<unknown>) => void;
};

export function createFakeControllerCaches({
  reader,
  onChange,
  onOwnerGone,
}: FakeControllerCacheOptions): FakeControllerCaches {
  const follow = <T>(
    type: ResourceType,
    read: (object: AnyLiveObject, name: string) => T,
  ): Reflector<CacheEntry<T>> =>
    createReflector<CacheEntry<T>>({
      reader,
      type,
      labelSelector: CLUSTER_LABEL,
      transform: (object) => {
        const name = object.metadata.labels?.[CLUSTER_LABEL] ?? '';
        return { cluster: `${object.metadata.namespace}/${name}`, value: read(object, name) };
      },
      onChange: (change) => onChange(('now' in change ? change.now : change.old).value.cluster),
      clock: systemClock,
      random: seededRandom,
    });
  const sets = follow(STATEFUL_SET, readSet);
  const pods = follow(POD, readPod);
  const claims = follow(CLAIM, readClaim);
  const records = follow(CONFIG_MAP, readRecord);
  const owners = createReflector({
    reader,
    type: ETCD_CLUSTER,
    transform: () => null,
    onChange: (change: CacheChange<null>) => {
      if (change.kind === 'removed') {
        onOwnerGone(change.old);
      }
    },
    clock: systemClock,
    random: seededRandom,
  });
  return {
    run: async (signal) => {
      await Promise.all([sets, pods, claims, records, owners].map((each) => each.run(signal)));
    },
    set: (key) => sets.get(...split(key))?.value.value,
    pods: (key) => {
      const [namespace, name] = split(key);
      return ORDINALS.flatMap((ordinal) => pods.get(namespace, podNameOf(name, ordinal))?.value.value ?? []);
    },
    claim: (key, ordinal) => {
      const [namespace, name] = split(key);
      return claims.get(namespace, claimNameOf(name, ordinal))?.value.value;
    },
    record: (key) => {
      const [namespace, name] = split(key);
      return records.get(namespace, objectNamesOf(name).formation)?.value.value;
    },
  };
}

type CacheEntry<T> = { readonly cluster: string; readonly value: T };

const ORDINALS: readonly number[] = [0, 1, 2, 3, 4, 5, 6, 7, 8];

function split(key: string): [namespace: string, name: string] {
  const [namespace = '', name = ''] = key.split('/');
  return [namespace, name];
}

function readSet(object: AnyLiveObject, name: string): CachedSet {
  const { metadata, spec } = v.parse(setSchema, object);
  const hash = createHash('sha256').update(JSON.stringify(spec.template)).digest('hex').slice(0, 10);
  return { metadata, spec, revision: `${name}-${hash}` };
}

function readPod(object: AnyLiveObject, name: string): CachedPod {
  const { metadata, spec } = v.parse(podSchema, object);
  const { containers, initContainers } = v.parse(templateSchema.entries.spec, spec);
  const images = (list: readonly Image[]): readonly Image[] =>
    list.map((each) => ({ name: each.name, image: each.image }));
  return {
    metadata,
    ordinal: ordinalOfPodName(name, metadata.name) ?? -1,
    version: metadata.labels['app.kubernetes.io/version'] ?? '',
    isPlaced: spec.nodeName !== undefined,
    hasClaim: spec.volumes.some((volume) => volume.persistentVolumeClaim !== undefined),
    containers: { init: images(initContainers), main: images(containers) },
  };
}

function readClaim(object: AnyLiveObject): CachedClaim {
  const { metadata, spec, status } = v.parse(claimSchema, object);
  return {
    metadata,
    requested: spec.resources.requests?.storage,
    capacity: status?.capacity?.storage,
    storageClass: spec.storageClassName,
  };
}

/** Returns undefined for other ConfigMaps and for an invalid record. */
function readRecord(object: AnyLiveObject): CachedRecord | undefined {
  const parsed = v.safeParse(recordSchema, object);
  const record = parsed.success ? parseFormationRecord(parsed.output.data.record) : undefined;
  return !parsed.success || record === undefined || 'invalid' in record
    ? undefined
    : { object: parsed.output, record };
}
