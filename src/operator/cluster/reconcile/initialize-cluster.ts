/** Prepares a cluster before any other object exists: its finalizer, its learner limit and its formation record. */

import type {
  KubeMetadata,
  LiveObject,
  PersistentVolumeClaim,
} from '../../../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../../../adapters/kube/list-all-pages.ts';
import { DISCARD_ANNOTATION, RESTORE_ANNOTATION } from '../../../api/annotations.ts';
import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import type { FormationRecord } from '../../../model/cluster-formation-record.ts';
import { type EtcdVersion, maxLearnersOf } from '../../../model/etcd-version.ts';
import { etcdIdOfHex } from '../../../model/member.ts';
import { ORDINAL_MAX, ordinalOfPodName, ordinalsOf } from '../../../model/member-names-and-urls.ts';
import { MIGRATION_KEY, newMigrationRecord } from '../../../model/migration/migration-record.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL, isManagedForCluster, selectorLabelsOf } from '../../../resources/labels.ts';
import { claimNameOf, DATA_VOLUME } from '../../../resources/object-names.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { isKeptByChart, isOwnedByOtherCluster, ownerUidOf } from '../../objects/ownership.ts';
import { toCachedPart } from '../observe/kubernetes-object-caches.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import {
  blockedBy,
  CONTINUE,
  failed,
  nameTaken,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  waitFor,
} from './run-reconcile-steps.ts';

export const FINALIZER = 'etcd.etcd.io/finalizer';
/** etcd's `max-learners` must not change during a cluster's lifetime, even if the formation record is re-created. */
const MAX_LEARNERS_ANNOTATION = 'etcd.etcd.io/max-learners';

/** Adds the finalizer before any child object exists, so that the cluster is always torn down in order. */
export const ensureClusterFinalizer: ReconcileStep = async ({ observed, writer, resolved }, signal) => {
  const { cluster, record } = observed;
  const { apiVersion, kind, metadata } = cluster;
  // The record takes precedence, because adopted data has its own limit.
  const limit =
    record.kind === 'present'
      ? record.record.maxLearners
      : maxLearnersFor(metadata.annotations, resolved.version);
  const annotations = { [MAX_LEARNERS_ANNOTATION]: String(limit) };
  const isUpToDate =
    metadata.finalizers?.includes(FINALIZER) === true &&
    metadata.annotations?.[MAX_LEARNERS_ANNOTATION] === annotations[MAX_LEARNERS_ANNOTATION];
  if (isUpToDate) {
    return CONTINUE;
  }
  // The UID prevents the apply from re-creating a cluster that was deleted in the meantime.
  const { name, namespace, uid } = observed;
  const desired: KubeMetadata = { name, namespace, uid, finalizers: [FINALIZER], annotations };
  const outcome = await writer.apply(ETCD_CLUSTER, { apiVersion, kind, metadata: desired }, signal);
  return outcome.kind === 'done' ? CONTINUE : failed('the finalizer', outcome);
};

/** Returns the learner limit from the annotation, or else the limit for the cluster's initial version. */
function maxLearnersFor(
  annotations: Readonly<Record<string, string>> | undefined,
  version: EtcdVersion,
): number {
  const annotated = Number(annotations?.[MAX_LEARNERS_ANNOTATION]);
  return Number.isInteger(annotated) && annotated >= 1 ? annotated : maxLearnersOf(version);
}

/** A record disappears when a user deletes it or restores an older backup. Both take a while to fix. */
const RECORD_LOST_MS = 60_000;
/** Garbage collection takes seconds, and each removed object triggers a reconcile. */
const STALE_RECORD_MS = 10_000;

/**
 * Creates the formation record once. After that, the agents update it. The record starts as `Unformed` only if no
 * cluster was ever formed: the status has no cluster ID, and no volume is older than the cluster.
 */
export const ensureRecord: ReconcileStep = async (context, signal) => {
  const { observed, records, resolved } = context;
  if (observed.record.kind === 'unreadable') {
    return {
      kind: 'wait',
      why: `the formation record cannot be read: ${observed.record.why}`,
      afterMs: RECORD_LOST_MS,
    };
  }
  if (observed.record.kind === 'present') {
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
    const metadata: KubeMetadata = {
      ...desired.metadata,
      resourceVersion: found.value.metadata.resourceVersion,
    };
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

// Finds volumes that are older than the cluster and that its StatefulSet would use. They were left by a deleted cluster
// or by an unrelated StatefulSet. A PVC that was never bound holds no data. The cache has only PVCs with the operator's
// labels, so the others are read by name.

type OldVolumes = { readonly names: readonly string[] };

/** Returns the names of the old PVCs in ordinal order, and adds the operator's labels to PVCs that lack them. */
async function findOldVolumes(
  context: ReconcileContext,
  signal: AbortSignal,
): Promise<OldVolumes | ReconcileStepResult> {
  const { observed } = context;
  const cached = new Set(observed.claims.map(({ name }) => name));
  const uncached = ordinalsOf(ORDINAL_MAX + 1)
    .map((ordinal) => claimNameOf(observed.name, ordinal))
    .filter((name) => !cached.has(name));
  const found = await Promise.all(uncached.map((name) => labelAndCheckPvc(context, name, signal)));
  const stopped = found.find((each) => typeof each === 'object');
  if (stopped !== undefined) {
    return stopped;
  }
  const unlabeled = found.filter((each) => typeof each === 'string');
  return { names: [...observed.olderClaims, ...unlabeled].toSorted() };
}

/** Labels the PVC if it exists. Returns its name if it is bound and older than the cluster. */
async function labelAndCheckPvc(
  { observed, reader, writer }: ReconcileContext,
  name: string,
  signal: AbortSignal,
): Promise<string | undefined | ReconcileStepResult> {
  const { namespace } = observed;
  const found = await reader.read(CLAIM, { namespace, name }, signal);
  if (found.kind === 'not-found') {
    return undefined;
  }
  if (found.kind !== 'done') {
    return failed(`PersistentVolumeClaim ${name}`, found);
  }
  const { uid } = found.value.metadata;
  const labels = selectorLabelsOf(observed.name);
  const labeled = await writer.apply(CLAIM, { metadata: { name, namespace, uid, labels } }, signal);
  if (labeled.kind !== 'done') {
    return failed(`PersistentVolumeClaim ${name}`, labeled);
  }
  const clusterCreatedAtMs = Date.parse(observed.cluster.metadata.creationTimestamp ?? '');
  const claim = toCachedPart(CLAIM, observed.name, found.value);
  return claim.kind !== 'claim' || (claim.value.hasVolume && claim.value.createdAtMs < clusterCreatedAtMs)
    ? name
    : undefined;
}

// Finds PVCs that another etcd installation of the same name has left, and that the StatefulSet would not use.

/** The page size that kubectl uses. */
const PVCS_PER_PAGE = 500;
/** PVCs of other installations are not watched. */
const POLL_MS = 5_000;

/** Creates nothing for a new cluster while such PVCs exist, because the cluster would start empty next to its data. */
export async function waitForSimilarPvcs(
  { observed, reader }: Pick<ReconcileContext, 'observed' | 'reader'>,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace, name, cluster } = observed;
  const { annotations = {} } = cluster.metadata;
  const hasOtherData = cluster.spec.migration !== undefined || RESTORE_ANNOTATION in annotations;
  if (hasOtherData || DISCARD_ANNOTATION in annotations) {
    return CONTINUE;
  }
  const isMatch = (pvc: LiveObject<PersistentVolumeClaim>): boolean => looksLikeDataOf(name, pvc);
  const pvcs = await listAllPages(reader, CLAIM, { namespace, limit: PVCS_PER_PAGE, isMatch }, signal);
  if (pvcs.kind !== 'done') {
    return failed('the list of PersistentVolumeClaims', pvcs);
  }
  const similar = pvcs.value.map(({ metadata }) => metadata.name);
  if (similar.length === 0) {
    return CONTINUE;
  }
  const flags = similar.toSorted().map((pvc) => `--pvc ${pvc}`);
  const message = `The PVCs ${similar.join(', ')} look like the data of an etcd cluster named ${name}, so no empty cluster is created. To use their data, stop that cluster and run \`kubectl etcd --namespace ${namespace} adopt ${name} ${flags.join(' ')}\`. To start empty and leave these PVCs unchanged, run \`kubectl --namespace ${namespace} annotate etcdcluster ${name} ${DISCARD_ANNOTATION}=true\`.`;
  return waitFor('SimilarVolumesFound', message, POLL_MS);
}

/** Matches the PVC names of StatefulSets, and the names of operators that create Pods with a random suffix. */
function looksLikeDataOf(cluster: string, { metadata, spec }: LiveObject<PersistentVolumeClaim>): boolean {
  const { name, labels = {}, deletionTimestamp } = metadata;
  const isBound = Boolean(spec?.volumeName);
  const isOwnName = ordinalOfPodName(`${DATA_VOLUME}-${cluster}`, name) !== undefined;
  if (!isBound || isOwnName || deletionTimestamp !== undefined || CLUSTER_LABEL in labels) {
    return false;
  }
  const ofStatefulSet = new RegExp(`^([a-z0-9]+|etcd-[a-z]+|${cluster})-${cluster}-[0-9]$`);
  const ofBarePod = new RegExp(`^(data-)?${cluster}-[a-z0-9]{5,10}$`);
  const labelTexts = Object.entries(labels).flat();
  const isLabeledEtcd = labelTexts.some((text) => text.includes('etcd'));
  return ofStatefulSet.test(name) || (ofBarePod.test(name) && isLabeledEtcd && labelTexts.includes(cluster));
}
