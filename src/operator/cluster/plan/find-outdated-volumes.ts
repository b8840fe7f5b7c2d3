/** Compares the members' PVCs and the StatefulSet's PVC template with `spec.storage`. */

import { SKIP_VOLUME_CHECK_ANNOTATION } from '../../../api/annotations.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../../api/types/etcd-cluster.ts';
import { replacesVolumes, storageClassOf, volumeSizeOf } from '../../../api/validation/storage-rules.ts';
import { membershipOf, previousMemberStatuses } from '../../../cluster/members/last-known-member-list.ts';
import type {
  ObservedClaim,
  ObservedCluster,
  ObservedPod,
  ObservedVolumeCheck,
} from '../../../resources/read/observed-cluster.ts';

export type OutdatedVolume = {
  readonly pod: ObservedPod;
  readonly claim: ObservedClaim;
  /** Whether the volume holds no data, and is replaced without a check of the new volume. */
  readonly isDisposable: boolean;
};

export function desiredBytesOf({ storage }: EtcdClusterSpec): number {
  return Math.ceil(parseQuantity(volumeSizeOf(storage)) ?? 0);
}

/** Identifies the spec and the PVCs, so that each check permits one deletion, for the spec that was checked. */
export function volumeCheckSubjectOf({ cluster: { metadata }, claims }: ObservedCluster): string {
  const uids = claims.filter(({ deleting }) => !deleting).map(({ uid }) => uid);
  return [metadata.uid, metadata.generation, ...uids].join(' ');
}

/** Returns the check, unless it was started for another spec or other PVCs. */
export function currentVolumeCheckOf(observed: ObservedCluster): ObservedVolumeCheck | undefined {
  const { volumeCheck } = observed;
  return volumeCheck?.subject === volumeCheckSubjectOf(observed) && !volumeCheck.deleting
    ? volumeCheck
    : undefined;
}

/** Returns whether a new volume has passed the check. The check of the default class cannot be skipped. */
export function isNewVolumeChecked(observed: ObservedCluster): boolean {
  const { metadata, spec } = observed.cluster;
  const isSkipped = metadata.annotations?.[SKIP_VOLUME_CHECK_ANNOTATION] === 'true';
  return (
    (isSkipped && storageClassOf(spec.storage) !== undefined) ||
    currentVolumeCheckOf(observed)?.hasPassed === true
  );
}

/** Returns whether Kubernetes would create PVCs of another class than the spec's, or PVCs that are too large. */
export function hasOutdatedTemplate({ cluster: { spec }, claimTemplate }: ObservedCluster): boolean {
  return (
    claimTemplate !== undefined &&
    (claimTemplate.storageClassName !== storageClassOf(spec.storage) ||
      claimTemplate.requestedBytes > desiredBytesOf(spec))
  );
}

/**
 * Returns the volumes that the operator may replace. Without `updateStrategy: Replace`, those are only the unused
 * volumes from an earlier template, which a reverted edit leaves behind.
 */
export function findOutdatedVolumes(observed: ObservedCluster): readonly OutdatedVolume[] {
  const { pods, claims, statefulSet, cluster, claimTemplate } = observed;
  const replaces = replacesVolumes(cluster.spec);
  const inUse = claims.filter(({ ordinal }) => ordinal < (statefulSet?.replicas ?? 0));
  return inUse.flatMap((claim) => {
    const pod = pods.find(({ ordinal }) => ordinal === claim.ordinal);
    const differs = differsFromSpec(observed, claim, inUse);
    if (pod === undefined || differs === 'no') {
      return [];
    }
    const isFromEarlierTemplate =
      claimTemplate !== undefined &&
      (hasOutdatedTemplate(observed) || claim.createdAtMs <= claimTemplate.createdAtMs);
    const isDisposable =
      isUnused(observed, pod, claim) &&
      ((replaces && differs === 'yes') || (isLikeTemplate(claim) && isFromEarlierTemplate));
    return replaces || isDisposable ? [{ pod, claim, isDisposable }] : [];
  });
}

/** A PVC that names its volume or a data source was created by a user, for that data. */
function isLikeTemplate({ isNew, isMatched }: ObservedClaim): boolean {
  return isNew || isMatched === true;
}

/**
 * An omitted class means the default class, which Kubernetes writes into the PVC of the check. Without that PVC, it is
 * known only that members with different classes cannot all have the default class.
 */
function differsFromSpec(
  observed: ObservedCluster,
  claim: ObservedClaim,
  all: readonly ObservedClaim[],
): 'yes' | 'no' | 'maybe' {
  const { spec } = observed.cluster;
  if ((claim.requestedBytes ?? 0) > desiredBytesOf(spec)) {
    return 'yes';
  }
  const named = storageClassOf(spec.storage);
  const desired = named === undefined ? currentVolumeCheckOf(observed) : { storageClassName: named };
  const isOther = (other: { readonly storageClassName?: string | undefined }): boolean =>
    other.storageClassName !== claim.storageClassName;
  if (desired !== undefined) {
    return isOther(desired) ? 'yes' : 'no';
  }
  return claim.deleting || all.some(isOther) ? 'maybe' : 'no';
}

/**
 * Returns whether no member has started on the volume. A member that starts on a new volume gets a new ID, so a bound
 * volume is unused if etcd still lists the member whose last report is older than the PVC.
 */
function isUnused(observed: ObservedCluster, pod: ObservedPod, claim: ObservedClaim): boolean {
  if (!claim.hasVolume) {
    return true;
  }
  const { members, source } = membershipOf(observed);
  const listed = members.find(({ name }) => name === pod.name);
  const last = previousMemberStatuses(observed).find(({ name }) => name === pod.name);
  return (
    isLikeTemplate(claim) &&
    !pod.etcdRuns &&
    source === 'voter' &&
    listed !== undefined &&
    listed.id === last?.id &&
    // Kubernetes rounds the creation time down to a second.
    Date.parse(last.observedAt ?? '') < claim.createdAtMs + 1_000
  );
}
