/** Volumes are expanded through their PVCs, because a StatefulSet's volumeClaimTemplates are immutable. */
import { parseQuantity } from '../../../api/quantity.ts';
import { volumeSizeOf } from '../../../api/validation/storage-rules.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';

type VolumeGrowth = {
  /** The size from the spec, such as `20Gi`. */
  readonly size: string;
  /** PVCs that request less than `size`. Only a bound PVC can be expanded (Kubernetes 1.24 and later). */
  readonly claims: readonly ObservedClaim[];
};

/** Returns the PVCs to expand. */
export function planVolumeGrowth({ cluster, claims }: ObservedCluster): VolumeGrowth {
  const { storage } = cluster.spec;
  const size = String(volumeSizeOf(storage));
  const desired = storage?.medium === 'Ephemeral' ? 0 : (parseQuantity(size) ?? 0);
  return {
    size,
    claims: claims.filter(
      ({ deleting, requestedBytes, capacityBytes }) =>
        !deleting && capacityBytes !== undefined && requestedBytes !== undefined && requestedBytes < desired,
    ),
  };
}

/** Returns the capacity of the smallest member volume in bytes while it is below the spec, otherwise undefined. */
export function bytesWhileGrowing({ cluster, claims, statefulSet }: ObservedCluster): number | undefined {
  const desired = parseQuantity(volumeSizeOf(cluster.spec.storage)) ?? 0;
  // The volumes of members that a scale-down removed may not be expanded until they are used again.
  const used = claims.filter(({ ordinal }) => ordinal < (statefulSet?.replicas ?? 0));
  const smaller = used.flatMap(({ capacityBytes = desired }) =>
    capacityBytes < desired ? [capacityBytes] : [],
  );
  return smaller.length === 0 ? undefined : Math.min(...smaller);
}

/**
 * Returns a sentence that names the volumes that are still smaller than their PVCs request, or undefined if there are
 * none.
 */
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
    : `Waiting for Kubernetes to expand PVC ${small.map(({ name }) => name).join(', ')}. etcd keeps running during the expansion.`;
}
