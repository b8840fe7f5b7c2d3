import type { MemberView } from '../../../model/agent-observed-state.ts';
import {
  type FormationRecord,
  type FormingRecord,
  tokenOf,
  type VersionedRecord,
} from '../../../model/cluster-formation-record.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import type { RollbackRecord } from '../../../model/restore-rollback-record.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';

/**
 * The owner of the data on a volume.
 * - `own`: this cluster and generation.
 * - `foreign`: the formation record names another cluster or generation.
 * - `unclaimed`: there is data, but the record shows that no cluster was formed.
 * - `unknown`: the available facts do not identify the owner.
 */
export type Ownership = 'own' | 'foreign' | 'unclaimed' | 'unknown';

/** Returns the owner of `wal`, based on the formation record and the marker. */
export function ownershipOf(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Ownership {
  const marker = markerOf(view);
  const record = recordOf(view);
  if (record === undefined) {
    return marker !== undefined && isOwnWithoutRecord(view, marker, wal) ? 'own' : 'unknown';
  }
  if (record.phase === 'Formed') {
    const isOwn = isOfGeneration(marker, record) || predatesRestore(marker, restoreRollbackOf(view));
    return wal.clusterId === record.clusterId && isOwn ? 'own' : 'foreign';
  }
  if (marker !== undefined && isMarkedAsFormed(marker, record) && marker.clusterId === wal.clusterId) {
    return 'own';
  }
  if (record.phase === 'Forming') {
    return marker !== undefined && isSeedOf(marker, record) ? 'own' : 'foreign';
  }
  return record.phase === 'Unformed' ? 'unclaimed' : 'unknown';
}

/**
 * Returns whether the marker alone proves that the data belongs to this cluster, for starts without the API (F84). If
 * the Pod knows its cluster UID, the marker of an earlier cluster with the same name is not proof (F18).
 */
export function isOwnWithoutRecord(
  { self }: MemberView,
  marker: Marker,
  wal: Extract<Wal, { kind: 'present' }>,
): boolean {
  const isOfThisCluster = self.clusterUid === undefined || self.clusterUid === marker.clusterUid;
  return marker.clusterId === wal.clusterId && isOfThisCluster;
}

/** Returns the marker, or undefined if there is no readable marker. */
export function markerOf(view: MemberView): Marker | undefined {
  return view.volume.kind === 'readable' && view.volume.marker.kind === 'present'
    ? view.volume.marker.marker
    : undefined;
}

/** Returns the state of the WAL, or undefined if the volume cannot be read. */
export function walOf({ volume }: Pick<MemberView, 'volume'>): Wal | undefined {
  return volume.kind === 'readable' ? volume.wal : undefined;
}

/** Returns the formation record with its resourceVersion, if it was read and exists. */
export function versionedRecordOf({ record }: Pick<MemberView, 'record'>): VersionedRecord | undefined {
  return record.known && record.value !== 'absent' ? record.value : undefined;
}

/** Returns the formation record, if it was read and exists. */
export function recordOf(view: Pick<MemberView, 'record'>): FormationRecord | undefined {
  return versionedRecordOf(view)?.record;
}

/** Returns whether the data awaits an adoption: the formation is blocked, or the etcd chart has not written the record. */
export function awaitsAdoption(view: MemberView): boolean {
  const isAbsent = view.record.known && view.record.value === 'absent';
  return recordOf(view)?.phase === 'Blocked' || (isAbsent && markerOf(view) === undefined);
}

/** Returns the rollback that created this generation, or undefined if there was none. */
export function restoreRollbackOf(view: Pick<MemberView, 'record'>): RollbackRecord | undefined {
  const { record, dataReturn } = versionedRecordOf(view) ?? {};
  return record?.phase === 'Formed' && dataReturn?.generation === record.generation ? dataReturn : undefined;
}

/**
 * Returns whether the volume holds data from before the rolled-back restore. Its marker can predate the last rollback.
 */
function predatesRestore(marker: Marker | undefined, dataReturn: RollbackRecord | undefined): boolean {
  return marker !== undefined && dataReturn !== undefined && marker.generation <= dataReturn.fromGeneration;
}

/** Returns whether the record names this volume as the seed's, and the marker has the matching token. */
export function isSeedOf(marker: Marker, record: FormingRecord): boolean {
  return (
    marker.volumeId === record.seed.volumeId &&
    marker.intent.kind === 'seed' &&
    marker.intent.token === tokenOf(record, record.seed.attempt)
  );
}

/** Returns whether the marker matches the record's generation. A volume without a marker can be adopted. */
function isOfGeneration(marker: Marker | undefined, record: FormationRecord): boolean {
  return marker === undefined || marker.generation === record.generation;
}

/**
 * Returns whether the marker shows that this cluster UID and generation were formed. That overrides a record in an
 * earlier phase: the record never moves backward on its own, so it is stale or was reset manually.
 */
export function isMarkedAsFormed(marker: Marker, record: FormationRecord): boolean {
  return (
    marker.clusterId !== null &&
    marker.clusterUid === record.clusterUid &&
    marker.generation === record.generation
  );
}
