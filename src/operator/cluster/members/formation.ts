import type { FormationRecord } from '../../../model/formation-record.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * The phase of the formation record. Where the record cannot be read, the last status counts, and `unknown` if that
 * does not tell either.
 */
type Formation = FormationRecord['phase'] | 'unknown';

export function formationOf({ record, cluster }: ObservedCluster): Formation {
  if (record.kind === 'present') {
    return record.record.phase;
  }
  return cluster.status?.clusterID === undefined ? 'unknown' : 'Formed';
}

/** The cluster ID from the record, or else from the last status; undefined before the cluster is formed. */
export function clusterIdOf({ record, cluster }: ObservedCluster): string | undefined {
  if (record.kind !== 'present') {
    return cluster.status?.clusterID;
  }
  return record.record.phase === 'Formed' ? record.record.clusterId : undefined;
}

/** The generation of the data from the record, or else from the last status. */
export function generationOf({ record, cluster }: ObservedCluster): number | undefined {
  return record.kind === 'present' ? record.record.generation : cluster.status?.generation;
}
