/** Volumes grow through their claims, since the claim templates of a StatefulSet are immutable. */
import { numberOf } from '../../../api/quantity.ts';
import { volumeSizeOf } from '../../../api/validation/storage-rules.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';

type VolumeGrowth = {
  /** As in the spec, such as `20Gi`. */
  readonly size: string;
  /** Claims that request less. Only a bound claim may request more (Kubernetes 1.24 and later). */
  readonly claims: readonly ObservedClaim[];
};

/** Which claims have to request more. */
export function planVolumeGrowth({ cluster, claims }: ObservedCluster): VolumeGrowth {
  const { storage } = cluster.spec;
  const size = String(volumeSizeOf(storage));
  const wanted = storage?.medium === 'Ephemeral' ? 0 : (numberOf(size) ?? 0);
  return {
    size,
    claims: claims.filter(
      ({ deleting, requestedBytes, capacityBytes }) =>
        !deleting && capacityBytes !== undefined && requestedBytes !== undefined && requestedBytes < wanted,
    ),
  };
}

/** What a member's smallest volume has, in bytes, as long as the spec wants more; undefined after that. */
export function bytesWhileGrowing({ cluster, claims, statefulSet }: ObservedCluster): number | undefined {
  const wanted = numberOf(volumeSizeOf(cluster.spec.storage)) ?? 0;
  // Volumes of members that were scaled away may grow only when they are used again.
  const used = claims.filter(({ ordinal }) => ordinal < (statefulSet?.replicas ?? 0));
  const smaller = used.flatMap(({ capacityBytes = wanted }) =>
    capacityBytes < wanted ? [capacityBytes] : [],
  );
  return smaller.length === 0 ? undefined : Math.min(...smaller);
}

/** Which volumes are still smaller than their claims request, in a sentence; undefined: none. */
export function volumesGrowing({ claims }: ObservedCluster): string | undefined {
  const small = claims.filter(
    ({ deleting, requestedBytes, capacityBytes }) =>
      !deleting &&
      capacityBytes !== undefined &&
      requestedBytes !== undefined &&
      capacityBytes < requestedBytes,
  );
  return small.length === 0
    ? undefined
    : `Waiting for Kubernetes to enlarge ${small.map(({ name }) => name).join(', ')}; etcd runs on meanwhile.`;
}
