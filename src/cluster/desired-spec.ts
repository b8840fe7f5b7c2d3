/** Reads the spec that is in effect for a cluster: with its defaults, and hibernated after a takeover. */

import type { ObservedCluster, ObservedSchedule, TypedCluster } from '../resources/read/observed-cluster.ts';
import { isRevoked } from '../resources/read/parse-cluster-resource.ts';

/** The size if the spec does not set one. */
const SIZE_DEFAULT = 3;

/** Returns the size that the spec requests. */
export function desiredSizeOf({ cluster }: Pick<ObservedCluster, 'cluster'>): number {
  return cluster.spec.size ?? SIZE_DEFAULT;
}

export function isEphemeral({ cluster }: ObservedCluster): boolean {
  return cluster.spec.storage?.medium === 'Ephemeral';
}

/**
 * Returns the takeover mark that applies to a cluster. A cluster that must stop is treated as hibernated. Its own status
 * keeps the mark, because its backup Pods stop too, and an EtcdBackup can be deleted or re-created.
 */
export function withTakeover(
  cluster: TypedCluster,
  schedules: readonly ObservedSchedule[],
): Pick<ObservedCluster, 'cluster' | 'takeover'> {
  const { spec, status } = cluster;
  const takeover = [status?.takeover, ...schedules.map((each) => each.takeover)]
    .flatMap((each) => (each !== undefined && each.clusterID === status?.clusterID ? [each] : []))
    .toSorted((a, b) => a.time.localeCompare(b.time))
    .at(-1);
  if (takeover === undefined || isRevoked(cluster, takeover)) {
    return { cluster };
  }
  const stops = spec.onSuperseded === 'Stop' && spec.storage?.medium !== 'Ephemeral';
  return { takeover, cluster: stops ? { ...cluster, spec: { ...spec, size: 0 } } : cluster };
}
