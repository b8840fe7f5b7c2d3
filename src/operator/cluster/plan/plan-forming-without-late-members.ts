/**
 * A new cluster is formed after every member has reported that its volume is empty. If a member cannot report, for
 * example because its Pod cannot be scheduled, the operator can confirm it instead: a volume that was created for this
 * cluster holds no earlier data.
 */

import { isEphemeral } from '../../../cluster/desired-spec.ts';
import { freshStatus, freshStatuses } from '../../../cluster/members/member-health.ts';
import type { UnformedRecord } from '../../../model/cluster-formation-record.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';

type NewVolumesPlan =
  | { readonly kind: 'none' }
  /** Some members have not reported yet, which is normal at every first start. */
  | { readonly kind: 'early'; readonly afterMs: number }
  /** The members that formation does not wait for, to be written to the ConfigMap with this resourceVersion. */
  | {
      readonly kind: 'confirm';
      readonly names: readonly string[];
      readonly record: UnformedRecord;
      readonly resourceVersion: string;
    };

/** Long enough for a node to pull an image, and for an existing volume to be bound to its PVC. */
const REPORT_TIMEOUT_MS = 10_000;

/** Returns the members that a new cluster can be formed without, because their volumes are known to be new. */
export function planFormingWithoutLateMembers(observed: ObservedCluster): NewVolumesPlan {
  const { record, cluster, nowMs } = observed;
  const sinceMs = waitingSinceMs(observed);
  const isNew =
    record.kind === 'present' &&
    record.record.phase === 'Unformed' &&
    cluster.status?.clusterID === undefined;
  if (!isNew || sinceMs === undefined) {
    return { kind: 'none' };
  }
  const known = record.formWithout ?? [];
  const names = newWithoutReport(observed).filter((name) => !known.includes(name));
  if (names.length === 0) {
    return { kind: 'none' };
  }
  const leftMs = sinceMs + REPORT_TIMEOUT_MS - nowMs;
  const { resourceVersion } = record;
  return leftMs > 0
    ? { kind: 'early', afterMs: leftMs }
    : { kind: 'confirm', names: [...known, ...names], record: record.record, resourceVersion };
}

/** Returns the earliest wall-clock time at which an agent started waiting for the other members to report. */
function waitingSinceMs(observed: ObservedCluster): number | undefined {
  const waiting = freshStatuses(observed).flatMap(({ decision }) =>
    decision.reason === 'VolumeUnheard' ? Date.parse(decision.since) : [],
  );
  return waiting.length === 0 ? undefined : Math.min(...waiting);
}

function newWithoutReport(observed: ObservedCluster): readonly string[] {
  const { cluster, statefulSet, pods, claims } = observed;
  return ordinalsOf(statefulSet?.replicas ?? 0)
    .filter((ordinal) => {
      const pod = pods.find((each) => each.ordinal === ordinal);
      const claim = claims.find((each) => each.ordinal === ordinal);
      const { isEmpty, hasData } = freshStatus(observed, pod) ?? {};
      return !isEmpty && !hasData && (isEphemeral(observed) || wasCreatedFor(claim, cluster));
    })
    .map((ordinal) => podNameOf(cluster.metadata.name, ordinal));
}

function wasCreatedFor(claim: ObservedClaim | undefined, { metadata }: ObservedCluster['cluster']): boolean {
  const clusterCreatedAtMs = Date.parse(metadata.creationTimestamp ?? '');
  return claim?.isNew === true && (claim.createdAtMs >= clusterCreatedAtMs || !claim.hasVolume);
}
