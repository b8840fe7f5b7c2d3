/** The steps of a live migration. The agents make the membership changes that each state calls for. */

import type {
  KubeMetadata,
  LiveObject,
  Namespace,
  OwnerReference,
  PartialObject,
  StatefulSet,
} from '../../../adapters/kube/kubernetes-models.ts';
import { POD, type ResourceType } from '../../../adapters/kube/resource-type.ts';
import { ABANDON_SOURCE_ANNOTATION } from '../../../api/annotations.ts';
import type { MigrationStatus } from '../../../api/types/migration.ts';
import { formationOf, migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { type FormationRecord, formatFormationRecord } from '../../../model/cluster-formation-record.ts';
import type { MigrationWait } from '../../../model/migration/migration-facts.ts';
import {
  isCommitted,
  MIGRATION_KEY,
  type MigrationRecord,
} from '../../../model/migration/migration-record.ts';
import { podOfPeerUrl } from '../../../model/migration/source-members.ts';
import { safetyBackupName } from '../../../resources/backup/one-off-backup.ts';
import { migrationOwnerConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP, SECRET, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import { migrationOwnerReferenceOf } from '../../../resources/object-metadata.ts';
import { alternateSecretName, objectNamesOf } from '../../../resources/object-names.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import { operationIdOf } from '../../backup/safety-backup-status.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { Announce } from '../plan/cluster-plan.ts';
import { describeMigration, migrateCommandOf } from '../plan/describe-migration.ts';
import {
  isFrozenForMigration,
  migrationSizeOf,
  planMigration,
  podsToStopForLostData,
} from '../plan/plan-migration.ts';
import type { Step } from './run-reconcile-steps.ts';
import {
  blockedBy,
  CONTINUE,
  deleteObject,
  failed,
  nameTaken,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  runForEach,
  type StepContext,
  unlessChanged,
  waitFor,
} from './run-reconcile-steps.ts';

/** Backups and the namespace are not watched for a cluster, and an abort can end by a timeout. */
const POLL_MS = 2_000;

/** Writes the next state of the migration. */
export const advanceMigration: Step = async (context, signal) => {
  const { observed } = context;
  const stopped = await runForEach(podsToStopForLostData(observed), ({ name, uid }) =>
    deleteObject(context, POD, { name, uid }, signal),
  );
  if (stopped.kind !== 'continue') {
    return stopped;
  }
  const isBackingUp =
    migrationOfCluster(observed)?.state === 'BackingUp' &&
    observed.cluster.metadata.deletionTimestamp === undefined;
  const step = planMigration(observed, isBackingUp ? await backUpSource(context, signal) : undefined);
  if (step === undefined) {
    return CONTINUE;
  }
  if (step.kind !== 'wait') {
    return writeMigration(context, step, signal);
  }
  const { reason, message } = step.awaited;
  const isPolled = reason === 'BackingUp' || reason === 'BackupMissing' || reason === 'MembersLeaving';
  return isPolled ? waitFor(reason, message, POLL_MS) : CONTINUE;
};

/** Writes the entry by compare-and-swap. `edit` can change the metadata of the ConfigMap in the same write. */
async function writeMigration(
  { observed: { record, namespace, name }, reader, records }: StepContext,
  step: { readonly migration: MigrationRecord; readonly formation: FormationRecord },
  signal: AbortSignal,
  edit = (live: LiveObject): LiveObject => live,
): Promise<ReconcileStepResult> {
  // The cached ConfigMap is trimmed, and the update must keep its labels and owners.
  const live = await reader.read(CONFIG_MAP, { namespace, name: objectNamesOf(name).formation }, signal);
  if (live.kind !== 'done' || record.kind !== 'present') {
    return unlessChanged('the formation ConfigMap', live);
  }
  const before: Readonly<Record<string, string>> = live.value.data ?? {};
  const data = {
    ...before,
    record: formatFormationRecord(step.formation, before['record']),
    [MIGRATION_KEY]: JSON.stringify(step.migration),
  };
  const metadata: KubeMetadata = { ...edit(live.value).metadata, resourceVersion: record.resourceVersion };
  return unlessChanged(
    'the formation ConfigMap',
    await records.update(CONFIG_MAP, { ...live.value, metadata, data }, signal),
  );
}

/** Starts the backup of the source, and returns what the migration waits for. A failed backup is never skipped. */
async function backUpSource(context: StepContext, signal: AbortSignal): Promise<MigrationWait | undefined> {
  const { namespace, name: cluster, uid, nowMs } = context.observed;
  const { skipBackup, backupName: templateName } = context.observed.cluster.spec.migration ?? {};
  if (skipBackup === true) {
    return undefined;
  }

  const operationId = operationIdOf('before-migration', uid);
  const backup = await ensureSafetyBackup(
    context,
    { namespace, cluster, operationId, templateName, nowMs },
    signal,
  );

  const name = safetyBackupName(cluster, operationId);
  const skip = 'If you have taken a backup yourself, set spec.migration.skipBackup to true.';
  switch (backup?.kind) {
    case 'complete':
      return undefined;
    case 'under-way':
      return {
        reason: 'BackingUp',
        message: `Waiting for EtcdBackup ${name} to back up the source. ${backup.problem ?? ''}`.trim(),
      };
    case 'given-up':
      return {
        reason: 'BackupMissing',
        message: `The source could not be backed up: ${backup.why.replace(/\.$/, '')}. Fix the cause, and delete EtcdBackup ${name} if it exists, to try again. ${skip}`,
      };
    case undefined:
      return {
        reason: 'BackupMissing',
        message: `The source must be backed up first, but no backup store is known. Create a scheduled EtcdBackup for ${cluster}, or set spec.migration.backupName. ${skip}`,
      };
  }
}

// Manages the second owner of a migrating cluster's objects; see `migrationOwnerConfigMap`.

/** Each write triggers a reconcile. The migration does not advance before that. */
const AWAIT_WRITE: ReconcileStepResult = {
  kind: 'wait',
  why: 'protecting the objects of the cluster for the migration',
  afterMs: 2_000,
};

export function migrationOwnerUidOf({ name, markOf }: ClusterObservation): string | undefined {
  const { apiVersion, kind } = CONFIG_MAP;
  return markOf({ apiVersion, kind, metadata: { name: objectNamesOf(name).migrationOwner } })?.uid;
}

/** The applied objects get the owner from their builders. This step adds it to those that are written only once. */
export const reconcileMigrationOwner: ReconcileStep = async (context, signal) => {
  const { observed, resolved } = context;
  const migration = migrationOfCluster(observed);
  const uid = migrationOwnerUidOf(observed);
  if (migration === undefined || observed.record.kind !== 'present') {
    return observed.record.kind === 'present' ? removeMigrationOwner(context, 'Orphan', signal) : CONTINUE;
  }
  if (uid === undefined) {
    return createOwner(context, signal);
  }
  if (migration.ownerUid === uid) {
    return CONTINUE;
  }
  const owner = migrationOwnerReferenceOf(resolved.names, uid);
  const held = await addOwnerToSecrets(context, owner, signal);
  const step = { migration: { ...migration, ownerUid: uid }, formation: observed.record.record };
  const end = held ?? (await writeMigration(context, step, signal, (live) => withOwner(live, owner)));
  return end.kind === 'continue' ? AWAIT_WRITE : end;
};

async function createOwner(
  { observed, resolved, records }: ReconcileContext,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const object = migrationOwnerConfigMap(resolved);
  const title = `ConfigMap ${object.metadata.name}`;
  const created = await records.create(CONFIG_MAP, { ...object }, signal);
  const found =
    created.kind === 'conflict' ? await records.read(CONFIG_MAP, object.metadata, signal) : created;
  if (found.kind !== 'done') {
    return failed(title, found);
  }
  return isManagedForCluster(found.value, observed.name) ? AWAIT_WRITE : blockedBy(nameTaken(title));
}

/** Returns the result of the first request that fails. */
async function addOwnerToSecrets(
  { observed, resolved: { names, tls }, records }: ReconcileContext,
  owner: OwnerReference,
  signal: AbortSignal,
): Promise<ReconcileStepResult | undefined> {
  const usual =
    tls === undefined ? [] : [names.caSecret, names.serverSecret, names.peerSecret, names.agentSecret];
  for (const name of [...usual, ...usual.map(alternateSecretName)]) {
    const found = await records.read(SECRET, { namespace: observed.namespace, name }, signal);
    const outcome =
      found.kind === 'done' && isManagedForCluster(found.value, observed.name)
        ? await records.update(SECRET, withOwner(found.value, owner), signal)
        : found;
    if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
      return failed(`Secret ${name}`, outcome);
    }
  }
  return undefined;
}

function withOwner(object: LiveObject, owner: OwnerReference): LiveObject {
  const others = (object.metadata.ownerReferences ?? []).filter(({ name }) => name !== owner.name);
  return { ...object, metadata: { ...object.metadata, ownerReferences: [...others, owner] } };
}

/** With `Orphan`, the objects stay even if the EtcdCluster does not own them, as after its re-creation. */
export async function removeMigrationOwner(
  context: StepContext,
  propagation: 'Orphan' | 'Background',
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const uid = migrationOwnerUidOf(context.observed);
  const name = objectNamesOf(context.observed.name).migrationOwner;
  return uid === undefined
    ? CONTINUE
    : deleteObject(context, CONFIG_MAP, { name, uid, propagation }, signal, `ConfigMap ${name}`);
}

const NAMESPACE: ResourceType<Namespace> = { apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces' };

/**
 * Delays the deletion of a migrating cluster until its members have left the source, which would keep their votes.
 */
export const leaveSourceBeforeDeletion: Step<StepContext & { readonly announce: Announce }> = async (
  context,
  signal,
) => {
  const { observed, announce } = context;
  const { metadata, status: written } = observed.cluster;
  // Without the formation record, this is the last status.
  const status = describeMigration(observed, {});
  if (status === undefined || formationOf(observed) === 'Blocked' || hasEnded(observed, status)) {
    // The status must say so too, because the record is deleted before the finalizer is removed.
    return status === undefined || written?.migration?.state === status.state
      ? CONTINUE
      : { kind: 'wait', why: 'reporting the end of the migration', afterMs: POLL_MS };
  }
  if (metadata.annotations?.[ABANDON_SOURCE_ANNOTATION] === 'true') {
    announce(
      'SourceNotLeft',
      `The cluster is deleted, but its members may still be listed in the source. ${removalAdvice(observed)}`,
    );
    return CONTINUE;
  }
  if (await isSourceDeletedToo(context, status, signal)) {
    return CONTINUE;
  }
  const end = await runForEach([restoreSize, advanceMigration], (step) => step(context, signal));
  const message = `The deletion is pending. ${whyPending(observed, status)}`;
  return end.kind === 'failed' ? end : waitFor('Deleting', message, POLL_MS);
};

/** Nothing else is applied during a deletion, but the members must run in order to leave. */
const restoreSize: Step = async ({ observed, writer }, signal) => {
  const { namespace, name, statefulSet } = observed;
  const replicas = migrationSizeOf(observed);
  if (!isFrozenForMigration(observed) || statefulSet === undefined || statefulSet.replicas >= replicas) {
    return CONTINUE;
  }
  const { apiVersion, kind } = STATEFUL_SET;
  const object: PartialObject<StatefulSet> = {
    apiVersion,
    kind,
    metadata: { namespace, name, uid: statefulSet.uid },
    spec: { replicas },
  };
  // A separate field manager leaves all other fields in place.
  return unlessChanged(
    'the StatefulSet',
    await writer.apply(STATEFUL_SET, object, signal, 'quorate-migration'),
  );
};

function hasEnded({ record }: ClusterObservation, { state, reason }: MigrationStatus): boolean {
  // Without the record, no agent can be allowed to join.
  const neverJoins = record.kind !== 'present' && (state === 'Checking' || state === 'BackingUp');
  return neverJoins || state === 'Completed' || (state === 'Aborted' && reason !== 'SourceDataLost');
}

/** Returns whether all members of the source are Pods in this namespace, and the namespace is being deleted. */
async function isSourceDeletedToo(
  { observed: { namespace }, reader }: StepContext,
  { sourceMembers = [] }: MigrationStatus,
  signal: AbortSignal,
): Promise<boolean> {
  const isLocal = (url: string): boolean => podOfPeerUrl(url, namespace)?.namespace === namespace;
  if (!sourceMembers.every(({ peerURL }) => isLocal(peerURL)) || sourceMembers.length === 0) {
    return false;
  }
  const found = await reader.read(NAMESPACE, { name: namespace }, signal);
  return found.kind === 'done' && found.value.metadata.deletionTimestamp !== undefined;
}

function whyPending(observed: ClusterObservation, status: MigrationStatus): string {
  const { namespace, name, pods, record } = observed;
  const abandon = `\`kubectl --namespace ${namespace} annotate etcdcluster ${name} ${ABANDON_SOURCE_ANNOTATION}=true\``;
  if (status.state === 'Aborted') {
    return `The source has lost data, and the volumes of this cluster may hold the last copy. Copy or retain the volumes, and then run ${abandon}.`;
  }
  if (record.kind !== 'present' || pods.every(({ deleting }) => deleting)) {
    return `No agent can confirm that the members of this cluster have left the source. ${removalAdvice(observed)} Then run ${abandon}.`;
  }
  return isCommitted(status)
    ? `The members of the source need this cluster for a quorum. To hand the cluster back to them, make sure that they all run, move your clients back, and run ${migrateCommandOf(observed, '--abort')}. To delete the cluster and stop the source, run ${abandon}.`
    : `${status.message} If the members cannot leave, check that the source has all data, because these volumes may hold the only copy. Then remove them with \`etcdctl member remove\`, and run ${abandon}.`;
}

function removalAdvice({ name, namespace }: ClusterObservation): string {
  return `Run \`etcdctl member list\` on the source, and remove every member whose peer URL contains ${objectNamesOf(name).peerService}.${namespace}.`;
}
