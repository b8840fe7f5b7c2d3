/** The part of each kind of object that is cached in memory. A thousand clusters have about twenty thousand objects. */

import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { POD, type ResourceType } from '../../../adapters/kube/resource-type.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import type { PassThrough } from '../../../api/types/kubernetes.ts';
import { ETCD_CONTAINER } from '../../../resources/etcd-container.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { DATA_VOLUME, objectNamesOf } from '../../../resources/object-names.ts';
import type {
  ObservedClaim,
  ObservedClaimTemplate,
  ObservedRecord,
  ObservedStatefulSet,
  ObservedVolumeCheck,
} from '../../../resources/read/observed-cluster.ts';
import {
  type PodFacts,
  readClaim,
  readPod,
  readRecord,
  readStatefulSet,
} from '../../../resources/read/parse-kubernetes-objects.ts';
import { readVolumeCheck } from '../../../resources/volume-check.ts';
import { isKeptByChart, ownerUidOf } from '../../objects/ownership.ts';

/** The StatefulSet, with the volumeClaimTemplates that must be repeated when it is applied again. */
type CachedSet = {
  readonly set: ObservedStatefulSet;
  readonly claimTemplates: readonly PassThrough[] | undefined;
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
    case STATEFUL_SET: {
      const set = readStatefulSet(object);
      return set === undefined
        ? MARK
        : {
            kind: 'set',
            value: { set, claimTemplates: claimTemplatesIn(object), claimTemplate: claimTemplateIn(object) },
          };
    }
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

function claimTemplatesIn({ spec }: LiveObject): readonly PassThrough[] | undefined {
  const templates = isRecord(spec) ? spec['volumeClaimTemplates'] : undefined;
  return Array.isArray(templates) ? templates.filter(isRecord) : undefined;
}

function claimTemplateIn(set: LiveObject): ObservedClaimTemplate | undefined {
  const [template] = claimTemplatesIn(set) ?? [];
  const { storageClassName, resources } = Object(template?.['spec']);
  const requestedBytes = parseQuantity(resources?.requests?.storage ?? 0) ?? 0;
  const createdAtMs = Date.parse(set.metadata.creationTimestamp ?? '');
  return template && { storageClassName, requestedBytes, createdAtMs };
}

function isRecord(value: unknown): value is PassThrough {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
