/** Plans the edits of `spec.storage` that delete no data: corrections before the first start, and expansions. */

import { isDeepStrictEqual } from 'node:util';
import type { ClaimSpec, ClaimTemplate } from '../../../adapters/kube/kubernetes-models.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import { volumeSizeOf } from '../../../api/validation/storage-rules.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';

// Storage settings can be corrected until a cluster is formed. A StatefulSet's volumeClaimTemplates and a PVC's
// StorageClass are immutable, so both objects are re-created. Only PVCs that were never bound are deleted.

type StorageCorrection =
  | { readonly kind: 'none' }
  /** The StatefulSet and its Pods are deleted first, because a PVC is not removed while a Pod refers to it. */
  | { readonly kind: 'remove-set' }
  /** Includes PVCs that are already being deleted, so that the reconcile waits for them. */
  | { readonly kind: 'remove-claims'; readonly claims: readonly ObservedClaim[] };

/**
 * Fields that every API server stores unchanged. A field that the server drops would trigger corrections indefinitely.
 */
const COMPARED = ['accessModes', 'selector', 'storageClassName'] as const;

/**
 * Returns the objects to re-create.
 *
 * @param live the volumeClaimTemplates of the StatefulSet
 * @param desired undefined if members have no PVCs
 */
export function planStorageCorrection(
  observed: ObservedCluster,
  live: readonly ClaimTemplate[] | undefined,
  desired: ClaimTemplate | undefined,
): StorageCorrection {
  const { statefulSet, claims } = observed;
  if (!wasNeverFormed(observed)) {
    return { kind: 'none' };
  }
  // Events are read for only one of the PVCs, so apply its result to every PVC of the same StorageClass.
  const missing = claims.filter(({ problem }) => /storageclass/i.test(problem?.message ?? '')).map(classOf);
  const mismatched = claims.filter(
    (claim) => !claim.hasVolume && (claim.deleting || isMismatched(claim, desired, missing)),
  );
  if (statefulSet !== undefined) {
    const isOther = mismatched.length > 0 || !isSameTemplate(live?.[0], desired);
    return isOther ? { kind: 'remove-set' } : { kind: 'none' };
  }
  return mismatched.length === 0 ? { kind: 'none' } : { kind: 'remove-claims', claims: mismatched };
}

/**
 * Returns whether the cluster never had data. During a restore, the record of the new generation is briefly Unformed
 * too.
 */
function wasNeverFormed({ record, cluster }: ObservedCluster): boolean {
  return (
    record.kind === 'present' &&
    (record.record.phase === 'Unformed' || record.record.phase === 'Blocked') &&
    record.record.generation === 1 &&
    record.restore === undefined &&
    record.dataReturn === undefined &&
    cluster.status?.clusterID === undefined
  );
}

/**
 * Returns whether a PVC's request differs from the spec. A PVC with a data source is left alone, because a user created
 * it for that data.
 *
 * @param missing StorageClasses that do not exist
 */
function isMismatched(
  claim: ObservedClaim,
  desired: ClaimTemplate | undefined,
  missing: readonly unknown[],
): boolean {
  const { pendingSpec, isNew } = claim;
  if (pendingSpec === undefined || !isNew) {
    return false;
  }
  // The API server fills in the default StorageClass, so if the spec names none, a PVC of any existing class may be
  // correct.
  const isOfDefault = desired?.spec?.storageClassName === undefined && !missing.includes(classOf(claim));
  const spec: ClaimSpec = isOfDefault ? { ...pendingSpec, storageClassName: undefined } : pendingSpec;
  return desired === undefined || !isSameSpec(spec, desired);
}

function classOf({ pendingSpec }: ObservedClaim): unknown {
  return pendingSpec?.storageClassName;
}

function isSameTemplate(live: ClaimTemplate | undefined, desired: ClaimTemplate | undefined): boolean {
  const spec = live?.spec;
  return spec === undefined || desired === undefined ? spec === desired : isSameSpec(spec, desired);
}

/**
 * Returns whether a PVC spec matches the template. A smaller request matches, because the PVC is expanded after
 * binding.
 */
function isSameSpec(spec: ClaimSpec, { spec: desired = {} }: ClaimTemplate): boolean {
  const [bytes = 0, desiredBytes = 0] = [spec, desired].map(({ resources }) =>
    Math.floor(parseQuantity(resources?.requests?.storage ?? 0) ?? 0),
  );
  return (
    bytes <= desiredBytes &&
    COMPARED.every((field) => isDeepStrictEqual(withoutEmpty(spec[field]), withoutEmpty(desired[field])))
  );
}

/** Removes empty fields, as Kubernetes does. */
function withoutEmpty(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return value ?? undefined;
  }
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const rest = withoutEmpty(field);
    return rest === undefined || (Array.isArray(rest) && rest.length === 0) ? [] : [[name, rest] as const];
  });
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

// Volumes are expanded through their PVCs, because a StatefulSet's volumeClaimTemplates are immutable.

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
export function volumesGrowing({ claims, statefulSet }: ObservedCluster): string | undefined {
  // A file system grows only while a Pod has mounted its volume.
  const small = claims.filter(
    ({ ordinal, deleting, requestedBytes, capacityBytes }) =>
      ordinal < (statefulSet?.replicas ?? 0) &&
      !deleting &&
      capacityBytes !== undefined &&
      requestedBytes !== undefined &&
      capacityBytes < requestedBytes,
  );
  return small.length === 0
    ? undefined
    : `Waiting for Kubernetes to expand PVC ${small.map(({ name }) => name).join(', ')}. etcd keeps running during the expansion.`;
}
