/**
 * Moves a running cluster to another StorageClass or to smaller volumes. A member whose volume is deleted rejoins as it
 * does after losing a volume, so only one volume is deleted at a time, and only if all other members are healthy,
 * and only after a new volume has passed a check.
 */

import { SKIP_VOLUME_CHECK_ANNOTATION } from '../../../api/annotations.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import { replacesVolumes, storageClassOf } from '../../../api/validation/storage-rules.ts';
import { desiredSizeOf, isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck } from '../../../cluster/members/describe-pod-state.ts';
import {
  formatHealthGaps,
  hasQuorum,
  healthGapsOf,
  isSettled,
} from '../../../cluster/members/find-unhealthy-members.ts';
import { membershipOf, previousMemberStatuses } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus, freshStatuses, isMember, leaderIdOf } from '../../../cluster/members/member-health.ts';
import { quotaFitting, VOLUME_BYTES_MIN } from '../../../model/disk-space-budget.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from '../../../model/member.ts';
import { ordinalsOf } from '../../../model/member-names-and-urls.ts';
import { isDataMismatchReason } from '../../../resources/diagnosis/classify-agent-reasons.ts';
import type {
  ObservedClaim,
  ObservedCluster,
  ObservedPod,
  ObservedVolumeCheck,
} from '../../../resources/read/observed-cluster.ts';
import { volumeBytesOf } from './configuration.ts';
import { isMigrating } from './plan-migration.ts';

export type VolumeReplacement =
  | { readonly kind: 'none' }
  | { readonly kind: 'waiting'; readonly message: string }
  | { readonly kind: 'unsafe'; readonly message: string }
  /** A new volume must pass a check first. */
  | { readonly kind: 'check'; readonly message: string }
  /** The StatefulSet must get the new PVC template first. */
  | { readonly kind: 'template'; readonly message: string; readonly isRepair: boolean }
  | {
      readonly kind: 'replace';
      readonly claim: ObservedClaim;
      readonly pod: ObservedPod;
      readonly isRepair: boolean;
    }
  /** The PVC is already being deleted, and its Pod keeps it in use. */
  | { readonly kind: 'release'; readonly pod: ObservedPod }
  /** The Pod was created while its previous PVC still existed, and Kubernetes has not created a new one. */
  | { readonly kind: 'create'; readonly ordinal: number };

const CHECK: VolumeReplacement = {
  kind: 'check',
  message: 'Checking that a new volume can be provisioned and written, before any volume is deleted.',
};

/** The database must leave some of the new quota free, or the first write would raise the NOSPACE alarm. */
const QUOTA_SHARE_MAX = 0.8;

/** Returns why the members must not be configured for the smaller volumes, or undefined if their data fits. */
export function whyDataDoesNotFit(observed: ObservedCluster): string | undefined {
  const { spec } = observed.cluster;
  const bytes = volumeBytesOf(spec);
  if (
    !(replacesVolumes(spec) || (observed.claimTemplate?.requestedBytes ?? 0) > bytes) ||
    !observed.claims.some(
      ({ requestedBytes = 0, ordinal }) =>
        requestedBytes > bytes && ordinal < Math.max(1, desiredSizeOf(observed)),
    )
  ) {
    return undefined;
  }
  const requestedQuota = parseQuantity(spec.etcd?.quotaBackendBytes ?? 0) ?? 0;
  if (bytes < VOLUME_BYTES_MIN || requestedQuota > quotaFitting(bytes)) {
    return 'spec.storage.size is too small for spec.etcd.quotaBackendBytes, or is less than 512Mi. Increase the size, or decrease the quota.';
  }
  const sizes = observed.pods.flatMap((pod) => freshStatus(observed, pod)?.etcd.dbSizeBytes || []);
  if (sizes.length === 0) {
    return 'No member has reported the size of its database yet, so the data might not fit on the smaller volumes.';
  }
  const limit = Math.floor(quotaFitting(bytes) * QUOTA_SHARE_MAX);
  return Math.max(...sizes) > limit
    ? `The database has ${Math.ceil(Math.max(...sizes) / 2 ** 20)} MiB, but at most ${Math.floor(limit / 2 ** 20)} MiB fit on the requested volumes. Compact and defragment the database, or increase spec.storage.size.`
    : undefined;
}

function hasVolumesToKeep(observed: ObservedCluster): boolean {
  return formationOf(observed) === 'Formed' && !isEphemeral(observed) && !isMigrating(observed);
}

/** Returns whether a replacement is due. Without a quorum, it can be due although it has no next step. */
export function isReplacementDue(observed: ObservedCluster, next: VolumeReplacement): boolean {
  return next.kind !== 'none' || (hasVolumesToKeep(observed) && hasOutdatedTemplate(observed));
}

export function planVolumeReplacement(observed: ObservedCluster): VolumeReplacement {
  const { claims, pods, statefulSet, cluster } = observed;
  if (!hasVolumesToKeep(observed)) {
    return { kind: 'none' };
  }
  const due = findOutdatedVolumes(observed);
  const unclaimed = ordinalsOf(statefulSet?.replicas ?? 0).filter((ordinal) =>
    claims.every((claim) => claim.ordinal !== ordinal),
  );
  if (hasOutdatedTemplate(observed)) {
    // A member without a usable volume has nothing to lose, and may hold the quota that the check would need.
    const isUnusable = ({ pod, claim, isDisposable }: OutdatedVolume): boolean =>
      isDisposable && (claim.problem !== undefined || isStuck(observed, pod) || !hasQuorum(observed));
    const isRepair = unclaimed.length > 0 || due.some(isUnusable);
    if (isRepair || isNewVolumeChecked(observed)) {
      return {
        kind: 'template',
        isRepair,
        message: 'Waiting to re-create the StatefulSet with the new volume settings.',
      };
    }
    return hasQuorum(observed) ? CHECK : { kind: 'none' };
  }
  const orphan = pods.find(
    ({ ordinal, deleting, nodeName, problem }) =>
      unclaimed.includes(ordinal) &&
      !deleting &&
      nodeName === undefined &&
      (replacesVolumes(cluster.spec) || problem?.reason === 'Unschedulable'),
  );
  return orphan === undefined ? planNextVolume(observed, due) : { kind: 'create', ordinal: orphan.ordinal };
}

function planNextVolume(observed: ObservedCluster, due: readonly OutdatedVolume[]): VolumeReplacement {
  const leaderId = leaderIdOf(observed);
  // The volume may be the reason why its member is down, so the replacement does not wait for that member.
  const isDown = ({ pod, claim, isDisposable }: OutdatedVolume): boolean =>
    claim.deleting || isDisposable || (!pod.ready && isStuck(observed, pod));
  const rank = (volume: OutdatedVolume): number =>
    (volume.claim.deleting ? 400 : 0) +
    (volume.claim.hasVolume ? 0 : 200) +
    (isDown(volume) ? 100 : 0) +
    (isMember(observed, volume.pod, leaderId) ? -1 : volume.pod.ordinal);
  const [next] = due.toSorted((a, b) => rank(b) - rank(a));
  if (next === undefined) {
    return { kind: 'none' };
  }
  const { pod, claim, isDisposable } = next;
  const pending = 'Not all volumes match spec.storage yet';
  const why =
    isDisposable && !claim.hasVolume ? undefined : whyNotNow(observed, isDown(next) ? pod : undefined);
  if (why !== undefined) {
    return { kind: why.kind, message: `${pending}; ${why.clause}.` };
  }
  if (!claim.deleting) {
    return isDisposable || isNewVolumeChecked(observed)
      ? { kind: 'replace', pod, claim, isRepair: isDisposable }
      : CHECK;
  }
  return pod.deleting || pod.nodeName === undefined
    ? { kind: 'waiting', message: `${pending}; waiting for PVC ${claim.name} to be deleted.` }
    : { kind: 'release', pod };
}

function whyNotNow(
  observed: ObservedCluster,
  except: ObservedPod | undefined,
): { readonly kind: 'waiting' | 'unsafe'; readonly clause: string } | undefined {
  if ((observed.statefulSet?.replicas ?? 0) < FAULT_TOLERANT_VOTERS_MIN) {
    return {
      kind: 'unsafe',
      clause: `a cluster this small would lose its data with a volume. Set spec.size to ${FAULT_TOLERANT_VOTERS_MIN} first`,
    };
  }
  const gaps = healthGapsOf(observed).filter(({ name }) => name !== except?.name);
  if (gaps.length > 0) {
    return { kind: 'waiting', clause: `waiting for ${formatHealthGaps(gaps)}` };
  }
  const reports = freshStatuses(observed);
  if (reports.some(({ decision, etcd }) => isDataMismatchReason(decision.reason) || etcd.errors.length > 0)) {
    return {
      kind: 'unsafe',
      clause: 'etcd reports an alarm or inconsistent data, which must be resolved first',
    };
  }
  return except !== undefined || isSettled(observed)
    ? undefined
    : { kind: 'waiting', clause: 'waiting for the rollout of the Pod template' };
}

// Compares the members' PVCs and the StatefulSet's PVC template with `spec.storage`.

type OutdatedVolume = {
  readonly pod: ObservedPod;
  readonly claim: ObservedClaim;
  /** Whether the volume holds no data, and is replaced without a check of the new volume. */
  readonly isDisposable: boolean;
};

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
function isNewVolumeChecked(observed: ObservedCluster): boolean {
  const { metadata, spec } = observed.cluster;
  const isSkipped = metadata.annotations?.[SKIP_VOLUME_CHECK_ANNOTATION] === 'true';
  return (
    (isSkipped && storageClassOf(spec.storage) !== undefined) ||
    currentVolumeCheckOf(observed)?.hasPassed === true
  );
}

/** Returns whether Kubernetes would create PVCs of another class than the spec's, or PVCs that are too large. */
function hasOutdatedTemplate({ cluster: { spec }, claimTemplate }: ObservedCluster): boolean {
  return (
    claimTemplate !== undefined &&
    (claimTemplate.storageClassName !== storageClassOf(spec.storage) ||
      claimTemplate.requestedBytes > volumeBytesOf(spec))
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
  if ((claim.requestedBytes ?? 0) > volumeBytesOf(spec)) {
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
