/**
 * Handles a restore of type New until its cluster exists. A Job reads the stored spec, and the operator then creates the
 * Secrets and the cluster. A rehearsal creates neither, and runs a second Job that builds the data instead. The status
 * of the EtcdRestore shows which Job has finished.
 */

import { failureText, type Outcome } from '../../adapters/kube/api-call-outcome.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { KubeMetadata } from '../../adapters/kube/kubernetes-models.ts';
import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import type { CustomObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import { parseDurationMs } from '../../api/parse-duration.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { RehearsalResult } from '../../api/types/etcd-restore.ts';
import { valueAt } from '../../api/validation/value-at-field-path.ts';
import { type Content, openDocument } from '../../jobs/backup-format/cluster-documents.ts';
import { parseBackupKey } from '../../jobs/backup-format/encryption.ts';
import type { RestoreReason } from '../../model/restore/restore-condition-reasons.ts';
import {
  type ClientSecret,
  clientSecretsOf,
  GENERATED_SECRETS,
  rotationAnnotationsOf,
} from '../../resources/backup/client-secrets.ts';
import { MANAGED_BY, selectorLabelsOf } from '../../resources/labels.ts';
import { ownerReferenceOf, withCommonMetadata } from '../../resources/object-metadata.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import { mergeTemplate, NO_SPEC_FOR_TAKEOVER } from '../../resources/restore/cluster-template.ts';
import { errorText } from '../../runtime/error-text.ts';
import { ClusterSecrets, readSecret, SecretsError } from '../objects/cluster-secrets.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { type RestoreStage, resolveRestore } from './resolve-restore-job-inputs.ts';
import { observeRestoreJob, STARTING_JOB, startJob, stopJob } from './restore-jobs.ts';
import type { ChosenBackup } from './restore-request.ts';
import type { DesiredRestoreStatus } from './restore-status.ts';

/** The status codes with which the API server rejects an object that it can never accept. */
const INVALID_STATUSES = [400, 422];

function pending(reason: RestoreReason, message: string): DesiredRestoreStatus {
  return { phase: 'Pending', reason, message };
}

function failed(reason: RestoreReason, message: string): DesiredRestoreStatus {
  return { phase: 'Failed', reason, message };
}

export async function prepareNewCluster(context: NewClusterContext): Promise<DesiredRestoreStatus> {
  const { spec, status } = context.restore;
  const { clusterTemplate, clusterOverrides, dryRun } = spec;
  const needsStore = clusterTemplate === undefined || dryRun || spec.restoreSecrets || spec.takeOver;
  if (needsStore && spec.upload === undefined && status.backup === undefined) {
    return runJob(context, 'inspect', clusterTemplate ?? inspectionSpecOf(context));
  }
  // A rehearsal stands for a takeover, unless it reads the snapshot of another tool, which has no age.
  const isFailover = spec.takeOver || (dryRun && status.backup?.dataAgeSeconds !== undefined);
  if (isFailover && (clusterTemplate ?? status.backup?.clusterSpec) === undefined) {
    return failed('SpecInvalid', `${NO_SPEC_FOR_TAKEOVER} Set spec.clusterTemplate.`);
  }
  const template = clusterTemplate ?? mergeTemplate(status.backup?.clusterSpec, clusterOverrides);
  if (typeof template === 'string') {
    return invalid(context, `The spec for the EtcdCluster ${spec.clusterName} is invalid: ${template}.`);
  }
  if (!dryRun) {
    return createCluster(context, template);
  }
  return status.rehearsal
    ? verdictOf(context, status.rehearsal, template)
    : runJob(context, 'rehearse', template);
}

/**
 * Returns the settings for the objects of the Job that reads the spec, such as image pull Secrets. They come from the
 * overrides, and from the cluster that was backed up if it is in this namespace.
 */
function inspectionSpecOf({ deps, restore, backup: { pick } }: NewClusterContext): EtcdClusterSpec {
  const path = pick.kind === 'named' ? pick.name : pick.kind === 'newest' ? pick.folder : '';
  const name = `/${path}`.split(`/${restore.namespace}/`)[1]?.split('/')[0];
  const original =
    name === undefined ? undefined : deps.observe(`${restore.namespace}/${name}`)?.cluster.spec;
  const [inherited, overrides] = [original, restore.spec.clusterOverrides].map((spec) => {
    const fields = ['podTemplate', 'jobPodTemplate', 'commonMetadata'].map((field) => [
      field,
      valueAt(spec, field),
    ]);
    const networkPolicy = valueAt(spec, 'security.networkPolicy');
    return {
      ...Object.fromEntries(fields.filter(([, value]) => value !== undefined)),
      ...(typeof networkPolicy === 'boolean' && { security: { networkPolicy } }),
    };
  });
  const spec = mergeTemplate(inherited, overrides);
  return typeof spec === 'string' ? {} : spec;
}

async function runJob(
  context: NewClusterContext,
  stage: RestoreStage,
  spec: EtcdClusterSpec,
): Promise<DesiredRestoreStatus> {
  const { deps, restore, backup: source, signal } = context;
  const active = { uid: restore.uid, revisionFloor: 0 };
  const resolved = resolveRestore({
    restore,
    active,
    observed: { spec: isSpecUnverified(context) ? withoutStoredPodSettings(restore, spec) : spec, stage },
    source,
    settings: deps.settings,
  });
  if (typeof resolved === 'string') {
    return invalid(context, resolved);
  }

  const nowMs = Date.parse(deps.clock.timestamp());
  const job = await observeRestoreJob(deps, { restore, active: {}, resolved, nowMs }, signal);
  if (job.kind === 'failed') {
    return { ...job.failure, phase: 'Failed' };
  }
  if (job.kind === 'working') {
    return { ...job.progress, phase: job.progress.reason === 'Downloading' ? 'Downloading' : 'Pending' };
  }
  if (job.kind !== 'absent') {
    await stopJob(deps, restore, signal);
    return { ...STARTING_JOB, phase: 'Pending' };
  }

  // No Pod may run with a stored spec that admission has not accepted.
  const obstacle = stage === 'rehearse' ? await checkSite(context, spec) : undefined;
  return obstacle ?? { ...(await startJob(deps, resolved, signal)), phase: 'Pending' };
}

/** Any writer of the store can change a spec that is not encrypted, and a rehearsal runs unattended. */
function isSpecUnverified({ restore: { spec, status }, backup }: NewClusterContext): boolean {
  return (
    spec.clusterTemplate === undefined &&
    status.backup?.clusterSpec !== undefined &&
    backup.encryption === undefined
  );
}

/** The fields that select the images of a Job and what its Pod can mount. */
const POD_FIELDS = ['image', 'repository', 'podTemplate', 'jobPodTemplate', 'commonMetadata'];

function withoutStoredPodSettings(
  { spec: { clusterOverrides } }: CachedRestore,
  merged: EtcdClusterSpec,
): EtcdClusterSpec {
  const others = Object.entries(merged).filter(([field]) => !POD_FIELDS.includes(field));
  const spec = mergeTemplate(Object.fromEntries(others), clusterOverrides);
  return typeof spec === 'string' ? Object.fromEntries(others) : spec;
}

/** Returns why a real restore could not create the cluster here, or would lack one of its Secrets. */
async function checkSite(
  context: NewClusterContext,
  spec: EtcdClusterSpec,
): Promise<DesiredRestoreStatus | undefined> {
  const { deps, restore, signal } = context;
  const outcome = await deps.records.dryRunCreate(ETCD_CLUSTER, clusterOf(restore, spec), signal);
  if (outcome.kind !== 'done' && outcome.kind !== 'conflict') {
    return statusOfCreation(context, outcome);
  }
  const problem = await restoreSecrets(context, spec);
  return problem === undefined ? undefined : failed('SecretsUnusable', problem);
}

async function createCluster(
  context: NewClusterContext,
  spec: EtcdClusterSpec,
): Promise<DesiredRestoreStatus> {
  const { deps, restore, signal } = context;
  const cluster = clusterOf(restore, spec);
  if (restore.spec.restoreSecrets) {
    // The Secrets of a cluster that the cache does not show yet must stay as they are.
    const outcome = await deps.records.dryRunCreate(ETCD_CLUSTER, cluster, signal);
    if (outcome.kind !== 'done') {
      return statusOfCreation(context, outcome);
    }
    const problem = await restoreSecrets(context, spec);
    if (problem !== undefined) {
      return pending('SecretsUnusable', `${problem} Retrying.`);
    }
  }
  const outcome = await deps.records.create(ETCD_CLUSTER, cluster, signal);
  if (outcome.kind === 'done' && restore.spec.restoreSecrets) {
    await adoptSecrets(context, spec, outcome.value.metadata.uid);
  }
  return statusOfCreation(context, outcome);
}

function clusterOf(
  { namespace, name, spec: { clusterName } }: CachedRestore,
  spec: EtcdClusterSpec,
): CustomObject<EtcdCluster> {
  const metadata = { name: clusterName, namespace, annotations: { [RESTORE_ANNOTATION]: name } };
  return { metadata: withCommonMetadata(metadata, spec.commonMetadata), spec };
}

function statusOfCreation(context: NewClusterContext, outcome: Outcome<unknown>): DesiredRestoreStatus {
  const { clusterName, dryRun } = context.restore.spec;
  if (outcome.kind === 'done' || outcome.kind === 'conflict') {
    return pending('ClusterForming', `Creating the EtcdCluster ${clusterName}.`);
  }
  const message = `Failed to create the EtcdCluster ${clusterName}: ${failureText(outcome)}.`;
  // A real restore waits for a quota or a policy to change, but a rehearsal must report it.
  return outcome.kind === 'refused' &&
    [...INVALID_STATUSES, ...(dryRun ? [403] : [])].includes(outcome.status)
    ? invalid(context, message)
    : pending('ClusterMissing', `${message} Retrying.`);
}

function invalid({ restore: { spec } }: NewClusterContext, message: string): DesiredRestoreStatus {
  const field = (spec.clusterTemplate ?? spec.upload) === undefined ? 'clusterOverrides' : 'clusterTemplate';
  return failed('SpecInvalid', `${message} Correct spec.${field}.`);
}

function verdictOf(
  context: NewClusterContext,
  { dataAgeSeconds, durationSeconds }: RehearsalResult,
  template: EtcdClusterSpec,
): DesiredRestoreStatus {
  const { spec, status } = context.restore;
  const age = dataAgeSeconds === undefined ? 'of unknown age' : `${dataAgeSeconds} s old`;
  const generated = clientSecretsOf(spec.clusterName, template).filter(({ keys }) => keys === undefined);
  const lost = `restoreSecrets is not set. ${GENERATED_SECRETS}: ${generated.map(({ name }) => name).join(', ')}.`;
  const message = [
    `The newest restorable write was ${age}, and the restore took ${durationSeconds} s. No cluster was created.`,
    status.job?.message,
    status.backup?.message,
    isSpecUnverified(context) &&
      'The backup is not encrypted, so the Job took its images and Pod settings only from clusterOverrides.',
    generated.length > 0 && !spec.restoreSecrets && lost,
  ]
    .filter(Boolean)
    .join(' ');
  return spec.maxDataAge !== undefined && (dataAgeSeconds ?? 0) * 1_000 > parseDurationMs(spec.maxDataAge)
    ? failed(
        'DataTooOld',
        `The backups are older than maxDataAge (${spec.maxDataAge}); check the backup schedule and the replication of the bucket. ${message}`,
      )
    : { phase: 'Completed', reason: 'DryRun', message };
}

// Creates the Secrets that are stored with a backup. Their content is untrusted, so the spec of the new cluster
// determines their names, and they are always of type Opaque.

/** A restore of type New whose cluster does not exist yet. */
type NewClusterContext = {
  readonly deps: RestoreDeps;
  readonly restore: CachedRestore;
  readonly backup: ChosenBackup;
  readonly signal: AbortSignal;
};

/**
 * Creates the Secrets that do not exist. A rehearsal only checks that each Secret exists or is stored. Returns a
 * sentence that describes a failure.
 */
async function restoreSecrets(
  context: NewClusterContext,
  spec: EtcdClusterSpec,
): Promise<string | undefined> {
  const { namespace, spec: restore } = context.restore;
  const names: Record<SecretState, string[]> = { available: [], missing: [], different: [] };
  try {
    const stored = await decrypt(context);
    for (const secret of clientSecretsOf(restore.clusterName, spec)) {
      const state = await ensureSecret(context, secret, stored[secret.id], spec);
      const isAccepted =
        state === 'missing'
          ? !restore.dryRun || (secret.keys === undefined && !restore.restoreSecrets)
          : // Each site can have its own server certificate.
            secret.name === spec.security?.tls?.certificateSecret;
      names[isAccepted ? 'available' : state].push(secret.name);
    }
  } catch (error) {
    return error instanceof SecretsError && error.failure.kind === 'forbidden'
      ? `The operator may not manage Secrets in the namespace ${namespace}. Add it to the chart value certificateNamespaces.`
      : `Failed to restore the Secrets of ${restore.clusterName}: ${errorText(error)}.`;
  }
  if (names.different.length > 0) {
    return `Clients could not connect, because Secrets here have other values than the backup: ${names.different.join(', ')}. Delete them to get the stored values. To use their values instead, restore with a spec that names copies of them.`;
  }
  return names.missing.length > 0
    ? `The cluster needs Secrets that are neither stored nor here: ${names.missing.join(', ')}. Use includeSecrets and restoreSecrets, or create those that the spec names.`
    : undefined;
}

type SecretState = 'available' | 'missing' | 'different';

/** @throws SecretsError */
async function ensureSecret(
  { deps: { records }, restore: { namespace, uid, spec }, signal }: NewClusterContext,
  { name, keys }: ClientSecret,
  stored: Content<'secrets'>[string] | undefined,
  { commonMetadata }: EtcdClusterSpec,
): Promise<SecretState> {
  // No cluster has this UID, so the Secrets that a deleted cluster still owns count as absent.
  const own = new ClusterSecrets(records, { namespace, name: spec.clusterName, uid });
  const existing = await (keys ? readSecret(records, { namespace, name }, signal) : own.read(name, signal));
  if (stored === undefined) {
    return existing === undefined ? 'missing' : 'available';
  }
  const { data, annotations } = stored;
  if (existing !== undefined) {
    const isSame = Object.entries(data).every(([key, value]) => existing.data?.[key] === value);
    return isSame ? 'available' : 'different';
  }
  if (!spec.dryRun) {
    const labels = keys
      ? {}
      : { ...selectorLabelsOf(spec.clusterName), 'app.kubernetes.io/managed-by': MANAGED_BY };
    const metadata: KubeMetadata = { namespace, name, labels, ...rotationAnnotationsOf(annotations) };
    await own.write(
      undefined,
      { metadata: withCommonMetadata(metadata, commonMetadata), type: 'Opaque', data },
      signal,
    );
  }
  return 'available';
}

async function decrypt({ deps, restore, backup, signal }: NewClusterContext): Promise<Content<'secrets'>> {
  const { encryptedSecrets } = restore.status.backup ?? {};
  const { name, key: keyName = 'key' } = backup.encryption?.keySecret ?? {};
  if (!restore.spec.restoreSecrets || encryptedSecrets === undefined || name === undefined) {
    return {};
  }
  const secret = await readSecret(deps.records, { namespace: restore.namespace, name }, signal);
  const key = parseBackupKey((secret && dataIn(secret).get(keyName)) ?? '');
  if ('invalid' in key) {
    throw new Error(`the Secret ${name} has no usable encryption key`);
  }
  return openDocument(
    'secrets',
    Buffer.from(encryptedSecrets, 'base64'),
    key,
    'status.backup.encryptedSecrets',
  );
}

/** Makes the new cluster the owner of its CA and root password, so that a later cluster does not inherit them. */
async function adoptSecrets(
  { deps, restore, signal }: NewClusterContext,
  spec: EtcdClusterSpec,
  uid: string,
): Promise<void> {
  const { clusterName } = restore.spec;
  const own = new ClusterSecrets(deps.records, { namespace: restore.namespace, name: clusterName, uid });
  for (const { name } of clientSecretsOf(clusterName, spec).filter(({ keys }) => keys === undefined)) {
    const secret = await own.read(name, signal);
    if (secret !== undefined && secret.metadata.ownerReferences === undefined) {
      const metadata: KubeMetadata = {
        ...secret.metadata,
        ownerReferences: [ownerReferenceOf(clusterName, uid)],
      };
      await own.write(secret, { ...secret, metadata }, signal);
    }
  }
}
