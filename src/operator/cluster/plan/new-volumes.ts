/**
 * A new cluster is formed once each member has reported that its volume is empty. If a member cannot report, such as one
 * whose Pod finds no node, the operator may know it: a volume that was created for this very cluster holds no earlier
 * data.
 */
import type { UnformedRecord } from '../../../model/formation-record.ts';
import { podNameOf } from '../../../model/naming.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { freshStatus } from '../members/member-health.ts';
import { ordinalsOf } from '../members/wholeness.ts';

type NewVolumesPlan =
  | { readonly kind: 'none' }
  /** Members are late, as some are at every first start. */
  | { readonly kind: 'early'; readonly afterMs: number }
  /** The members to be formed without, to be written beside the record with this resourceVersion. */
  | {
      readonly kind: 'vouch';
      readonly names: readonly string[];
      readonly record: UnformedRecord;
      readonly resourceVersion: string;
    };

/** Long enough for a node to pull an image, and for an existing volume to be bound to its claim. */
const LATE_MS = 10_000;

/** The members without which a new cluster may be formed, since their volumes are known to be new. */
export function planNewVolumes(observed: ObservedCluster): NewVolumesPlan {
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
  const leftMs = sinceMs + LATE_MS - nowMs;
  const { resourceVersion } = record;
  return leftMs > 0
    ? { kind: 'early', afterMs: leftMs }
    : { kind: 'vouch', names: [...known, ...names], record: record.record, resourceVersion };
}

/** Since when an agent has waited for others to report, on the wall clock. */
function waitingSinceMs(observed: ObservedCluster): number | undefined {
  const waiting = observed.pods.flatMap((pod) => {
    const decision = freshStatus(observed, pod)?.decision;
    return decision?.reason === 'VolumeUnheard' ? [Date.parse(decision.since)] : [];
  });
  return waiting.length === 0 ? undefined : Math.min(...waiting);
}

function newWithoutReport(observed: ObservedCluster): readonly string[] {
  const { cluster, statefulSet, pods, claims } = observed;
  const isEphemeral = cluster.spec.storage?.medium === 'Ephemeral';
  return ordinalsOf(statefulSet?.replicas ?? 0)
    .filter((ordinal) => {
      const pod = pods.find((each) => each.ordinal === ordinal);
      const status = pod === undefined ? undefined : freshStatus(observed, pod);
      return status?.isEmpty !== true && status?.hasData !== true;
    })
    .filter(
      (ordinal) =>
        isEphemeral ||
        isMadeFor(
          claims.find((claim) => claim.ordinal === ordinal),
          cluster,
        ),
    )
    .map((ordinal) => podNameOf(cluster.metadata.name, ordinal));
}

function isMadeFor(claim: ObservedClaim | undefined, { metadata }: ObservedCluster['cluster']): boolean {
  const bornAtMs = Date.parse(metadata.creationTimestamp ?? '');
  return claim?.isNew === true && (claim.createdAtMs >= bornAtMs || !claim.hasVolume);
}
