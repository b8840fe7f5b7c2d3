/**
 * Creates the formation record once. After that, the agents update it. The record starts as `Unformed` only if no
 * cluster was ever formed: the status has no cluster ID, and no volume is older than the cluster.
 */

import type { FormationRecord } from '../../../model/cluster-formation-record.ts';
import { etcdIdOfHex } from '../../../model/member.ts';
import { MIGRATION_KEY, newMigrationRecord } from '../../../model/migration/migration-record.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { isKeptByChart, isOwnedByOtherCluster, ownerUidOf } from '../../objects/ownership.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import { maxLearnersFor } from './ensure-finalizer.ts';
import { findOldVolumes } from './find-preexisting-pvcs.ts';
import { waitForSimilarPvcs } from './find-similar-pvcs.ts';
import { nameTaken } from './object-name-conflict.ts';
import type { ReconcileContext, ReconcileStep } from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE, failed, type ReconcileStepResult } from './run-reconcile-steps.ts';

/** A record disappears when a user deletes it or restores an older backup. Both take a while to fix. */
const RECORD_LOST_MS = 60_000;
/** Garbage collection takes seconds, and each removed object triggers a reconcile. */
const STALE_RECORD_MS = 10_000;

export const ensureRecord: ReconcileStep = async (context, signal) => {
  const { observed, records, resolved } = context;
  if (observed.record.kind !== 'absent') {
    return CONTINUE;
  }
  const old = await findOldVolumes(context, signal);
  if ('kind' in old) {
    return old;
  }
  const record = recordToCreate(context, old.names);
  if (record === undefined) {
    const why =
      'the formation record is missing (the ConfigMap that states whether the cluster was ever created), and no cluster ID is known. The cluster may already have data, so no member starts until you re-create the record manually';
    return { kind: 'wait', why, afterMs: RECORD_LOST_MS };
  }
  const similar = record.phase === 'Formed' ? CONTINUE : await waitForSimilarPvcs(context, signal);
  if (similar.kind !== 'continue') {
    return similar;
  }
  const object = formationConfigMap(resolved, record, migrationEntryOf(observed, record));
  const outcome = await records.create(CONFIG_MAP, { ...object }, signal);
  const exists = outcome.kind === 'conflict' && outcome.reason === 'AlreadyExists';
  if (exists) {
    return checkExistingRecord(context, object, signal);
  }
  return outcome.kind === 'done' ? CONTINUE : failed('the formation ConfigMap', outcome);
};

/**
 * Handles a record that exists but is not in the cache. Either the cache is behind, a deleted cluster of the same name
 * or the etcd chart left the record, or the ConfigMap belongs to another owner.
 */
async function checkExistingRecord(
  { observed, reader, records }: ReconcileContext,
  desired: ReturnType<typeof formationConfigMap>,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace } = observed;
  const { name } = desired.metadata;
  const found = await reader.read(CONFIG_MAP, { namespace, name }, signal);
  if (found.kind !== 'done') {
    return failed('the formation ConfigMap', found);
  }
  if (isKeptByChart(found.value, observed.name)) {
    const set = await reader.read(STATEFUL_SET, { namespace, name: observed.name }, signal);
    if (set.kind !== 'not-found') {
      // The release is still installed, and needs its record.
      return set.kind === 'done'
        ? blockedBy(nameTaken(`StatefulSet ${observed.name}`))
        : failed('the StatefulSet', set);
    }
    const metadata = { ...desired.metadata, resourceVersion: found.value.metadata.resourceVersion };
    const replaced = await records.update(CONFIG_MAP, { ...desired, metadata }, signal);
    return replaced.kind === 'done' ? CONTINUE : failed('the formation ConfigMap', replaced);
  }
  if (!isManagedForCluster(found.value, observed.name)) {
    return blockedBy(nameTaken(`ConfigMap ${name}`));
  }
  return isOwnedByOtherCluster(ownerUidOf(found.value), observed.uid)
    ? {
        kind: 'wait',
        why: `waiting for the removal of ConfigMap ${name}, which belongs to a deleted cluster of the same name`,
        afterMs: STALE_RECORD_MS,
      }
    : CONTINUE;
}

/** The entry is created together with the record, because the agents would otherwise form an empty cluster. */
function migrationEntryOf(
  observed: ObservedCluster,
  { generation }: FormationRecord,
): Readonly<Record<string, string>> {
  const { spec, status } = observed.cluster;
  if (!isMigrating(observed)) {
    return {};
  }
  const migration = newMigrationRecord(
    spec.migration?.endpoints ?? [],
    generation,
    timestampOf(observed.nowMs),
  );
  const state = status?.migration?.state === 'Aborted' ? 'Aborted' : migration.state;
  return { [MIGRATION_KEY]: JSON.stringify({ ...migration, state }) };
}

/** Returns the initial record, or undefined if it is unknown whether the cluster was formed. */
function recordToCreate(
  { observed, resolved }: Pick<ReconcileContext, 'observed' | 'resolved'>,
  oldVolumes: readonly string[],
): FormationRecord | undefined {
  const { cluster, statefulSet } = observed;
  const base = {
    clusterUid: observed.uid,
    generation: cluster.status?.generation ?? 1,
    maxLearners:
      cluster.spec.migration === undefined
        ? maxLearnersFor(cluster.metadata.annotations, resolved.version)
        : 1,
  };
  const clusterId = etcdIdOfHex(cluster.status?.clusterID ?? '');
  if (clusterId !== undefined) {
    return { ...base, phase: 'Formed', clusterId };
  }
  if (oldVolumes.length > 0) {
    const message = `Found PVCs that are older than this cluster and may hold the data of another cluster: ${oldVolumes.join(', ')}.`;
    return { ...base, phase: 'Blocked', reason: 'ForeignData', message };
  }
  return statefulSet === undefined ? { ...base, phase: 'Unformed' } : undefined;
}

/**
 * Replaces the record that was observed, and adds `entries` to the other keys of its ConfigMap. A conflict means that an
 * agent or a user has written in the meantime, and the next reconcile decides again.
 */
export async function replaceRecord(
  { observed, records, resolved }: ReconcileContext,
  { record, resourceVersion }: { readonly record: FormationRecord; readonly resourceVersion: string },
  entries: Readonly<Record<string, string>> | undefined,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const notes = observed.record.kind === 'present' ? observed.record.notes : undefined;
  const object = formationConfigMap(resolved, record, { ...notes, ...entries });
  const metadata = { ...object.metadata, resourceVersion };
  const outcome = await records.update(CONFIG_MAP, { ...object, metadata }, signal);
  return outcome.kind === 'done' || outcome.kind === 'conflict'
    ? CONTINUE
    : failed('the formation ConfigMap', outcome);
}
