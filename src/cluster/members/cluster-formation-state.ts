import { type AdoptionRecord, adoptionInEffect } from '../../model/adoption-record.ts';
import type { FormationRecord } from '../../model/cluster-formation-record.ts';
import { type MigrationRecord, migrationInEffect } from '../../model/migration/migration-record.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';

/**
 * The phase of the formation record. If the record is missing or unreadable, the phase is derived from the last status,
 * and is `unknown` if that status has no cluster ID.
 */
type Formation = FormationRecord['phase'] | 'unknown';

export function formationOf({ record, cluster }: ObservedCluster): Formation {
  if (record.kind === 'present') {
    return record.record.phase;
  }
  return cluster.status?.clusterID === undefined ? 'unknown' : 'Formed';
}

/**
 * Returns the cluster ID from the record, or else from the last status. Returns undefined before the cluster is formed.
 */
export function clusterIdOf({ record, cluster }: ObservedCluster): string | undefined {
  if (record.kind !== 'present') {
    return cluster.status?.clusterID;
  }
  return record.record.phase === 'Formed' ? record.record.clusterId : undefined;
}

/** Returns the data generation from the record, or else from the last status. */
export function generationOf({ record, cluster }: ObservedCluster): number | undefined {
  return record.kind === 'present' ? record.record.generation : cluster.status?.generation;
}

/** Returns whether no agent can have started etcd, because the cluster waits for a decision or for a check. */
export function isBeforeFirstStart({ record }: ObservedCluster): boolean {
  if (record.kind !== 'present') {
    return false;
  }
  const { phase } = record.record;
  return phase === 'Blocked' || (phase === 'Unformed' && migrationInEffect(record) !== undefined);
}

/** Returns what the adoption decided about the volumes, while the cluster still has the adopted cluster ID. */
export function adoptionOfCluster({ record }: Pick<ObservedCluster, 'record'>): AdoptionRecord | undefined {
  return record.kind === 'present' ? adoptionInEffect(record) : undefined;
}

/** Returns the migration that governs the cluster, if there is one. */
export function migrationOfCluster({ record }: Pick<ObservedCluster, 'record'>): MigrationRecord | undefined {
  return record.kind === 'present' ? migrationInEffect(record) : undefined;
}
