/**
 * Moves a running cluster to another StorageClass or to smaller volumes. A member whose volume is deleted rejoins as it
 * does after losing a volume, so only one volume is deleted at a time, and only in a fully healthy cluster.
 */

import { parseQuantity } from '../../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../../api/types/etcd-cluster.ts';
import { replacesVolumes, storageClassOf, volumeSizeOf } from '../../../api/validation/storage-rules.ts';
import { desiredSizeOf, isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import {
  formatHealthGaps,
  healthGapsOf,
  isSettled,
} from '../../../cluster/members/find-unhealthy-members.ts';
import { freshStatus, isMember, leaderIdOf } from '../../../cluster/members/member-health.ts';
import { quotaFitting, VOLUME_BYTES_MIN } from '../../../model/disk-space-budget.ts';
import { isDataMismatchReason } from '../../../resources/diagnosis/classify-agent-reasons.ts';
import type {
  ObservedClaim,
  ObservedCluster,
  ObservedPod,
} from '../../../resources/read/observed-cluster.ts';
import { isMigrating } from './plan-migration.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from './replace-pods-while-degraded.ts';

type VolumeReplacement =
  | { readonly kind: 'none' }
  | { readonly kind: 'waiting'; readonly message: string }
  | { readonly kind: 'unsafe'; readonly message: string }
  | { readonly kind: 'replace'; readonly claim: ObservedClaim; readonly pod: ObservedPod }
  /** The PVC is already being deleted, and its Pod keeps it in use. */
  | { readonly kind: 'release'; readonly pod: ObservedPod }
  /** The Pod was created while its previous PVC still existed, and Kubernetes has not created a new one. */
  | { readonly kind: 'create'; readonly ordinal: number };

/** The database must leave some of the new quota free, or the first write would raise the NOSPACE alarm. */
const QUOTA_SHARE_MAX = 0.8;

/** Returns whether a PVC or a PVC template differs from the spec in a way that only a new volume can resolve. */
export function needsNewVolume(
  { cluster: { spec } }: ObservedCluster,
  volume: Pick<ObservedClaim, 'storageClassName' | 'requestedBytes'>,
): boolean {
  const desiredClass = storageClassOf(spec.storage);
  const isOtherClass = desiredClass !== undefined && desiredClass !== volume.storageClassName;
  return replacesVolumes(spec) && (isOtherClass || (volume.requestedBytes ?? 0) > desiredBytesOf(spec));
}

function desiredBytesOf({ storage }: EtcdClusterSpec): number {
  return Math.ceil(parseQuantity(volumeSizeOf(storage)) ?? 0);
}

/** Returns why the members must not be configured for the smaller volumes, or undefined if their data fits. */
export function whyDataDoesNotFit(observed: ObservedCluster): string | undefined {
  const { spec } = observed.cluster;
  const bytes = desiredBytesOf(spec);
  if (
    !replacesVolumes(spec) ||
    !observed.claims.some(
      ({ requestedBytes = 0, ordinal }) => requestedBytes > bytes && ordinal < desiredSizeOf(observed),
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

export function planVolumeReplacement(observed: ObservedCluster): VolumeReplacement {
  const { claims, pods, statefulSet, cluster } = observed;
  if (
    !replacesVolumes(cluster.spec) ||
    formationOf(observed) !== 'Formed' ||
    isEphemeral(observed) ||
    isMigrating(observed)
  ) {
    return { kind: 'none' };
  }
  const members = pods
    .filter(({ ordinal }) => ordinal < (statefulSet?.replicas ?? 0))
    .map((pod) => ({ pod, claim: claims.find(({ ordinal }) => ordinal === pod.ordinal) }));
  const orphan = members.find(
    ({ pod, claim }) => claim === undefined && !pod.deleting && pod.nodeName === undefined,
  );
  if (orphan !== undefined) {
    return { kind: 'create', ordinal: orphan.pod.ordinal };
  }
  const due = members.flatMap(({ pod, claim }) =>
    claim !== undefined && needsNewVolume(observed, claim) ? [{ pod, claim }] : [],
  );
  const leaderId = leaderIdOf(observed);
  // A volume that was never bound holds no data. It is replaced first, because it may be the reason why a member is down.
  const rank = ({ pod, claim }: (typeof due)[number]): number =>
    (claim.deleting ? 200 : 0) +
    (claim.hasVolume ? 0 : 100) +
    (isMember(observed, pod, leaderId) ? -1 : pod.ordinal);
  const [next] = due.toSorted((a, b) => rank(b) - rank(a));
  if (next === undefined) {
    return { kind: 'none' };
  }
  const pending = `${due.length === 1 ? '1 volume still needs' : `${due.length} volumes still need`} to be replaced`;
  const why = next.claim.hasVolume
    ? whyNotNow(observed, next.claim.deleting ? next.pod : undefined)
    : undefined;
  if (why !== undefined) {
    return { kind: why.kind, message: `${pending}; ${why.clause}.` };
  }
  if (!next.claim.deleting) {
    return { kind: 'replace', ...next };
  }
  const isReleased = next.pod.deleting || next.pod.nodeName === undefined;
  return isReleased
    ? { kind: 'waiting', message: `${pending}; waiting for PVC ${next.claim.name} to be deleted.` }
    : { kind: 'release', pod: next.pod };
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
  const reports = observed.pods.flatMap((pod) => freshStatus(observed, pod) ?? []);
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
