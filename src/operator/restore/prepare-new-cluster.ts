/**
 * Handles a restore of type New until its cluster exists. A Job reads the stored spec, and the operator then creates the
 * Secrets and the cluster. A rehearsal creates neither, and runs a second Job that builds the data instead. The status
 * of the EtcdRestore shows which Job has finished.
 */

import { failureText, type Outcome } from '../../adapters/kube/api-call-outcome.ts';
import type { KubeObject } from '../../adapters/kube/kube-object.ts';
import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import { timeSpanMs } from '../../api/parse-duration.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { RehearsalResult } from '../../api/types/etcd-restore.ts';
import type { RestoreReason } from '../../model/restore/restore-condition-reasons.ts';
import { clientSecretsOf, GENERATED_SECRETS } from '../../resources/backup/client-secrets.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import { mergeTemplate, NO_SPEC_FOR_TAKEOVER } from '../../resources/restore/cluster-template.ts';
import { type RestoreStage, resolveRestore } from './resolve-restore-job-inputs.ts';
import { observeRestoreJob, startJob, stopJob } from './restore-jobs.ts';
import type { NewClusterContext } from './restore-secrets.ts';
import { adoptSecrets, restoreSecrets } from './restore-secrets.ts';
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
    // The Job needs only the Pod settings, such as image pull Secrets.
    const { podTemplate = null, jobPodTemplate = null } = clusterOverrides ?? {};
    const settings = clusterTemplate ?? mergeTemplate({}, { podTemplate, jobPodTemplate });
    return runJob(context, 'inspect', typeof settings === 'string' ? {} : settings);
  }
  if (spec.takeOver && (clusterTemplate ?? status.backup?.clusterSpec) === undefined) {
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
    ? verdictOf(context.restore, status.rehearsal, template)
    : runJob(context, 'rehearse', template);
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
    observed: { spec, stage },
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
    return pending('PodWaits', 'Starting the restore Job.');
  }
  // No Pod may run with a stored spec that admission has not accepted.
  const obstacle = stage === 'rehearse' ? await checkSite(context, spec) : undefined;
  return (
    obstacle ?? pending('PodWaits', (await startJob(deps, resolved, signal)) ?? 'Starting the restore Job.')
  );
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
): KubeObject {
  return { metadata: { name: clusterName, namespace, annotations: { [RESTORE_ANNOTATION]: name } }, spec };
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
  { spec, status }: CachedRestore,
  { dataAgeSeconds, durationSeconds }: RehearsalResult,
  template: EtcdClusterSpec,
): DesiredRestoreStatus {
  const age = dataAgeSeconds === undefined ? 'of unknown age' : `${dataAgeSeconds} s old`;
  const generated = clientSecretsOf(spec.clusterName, template).filter(({ keys }) => keys === undefined);
  const lost = `restoreSecrets is not set. ${GENERATED_SECRETS}: ${generated.map(({ name }) => name).join(', ')}.`;
  const message = [
    `The newest restorable write was ${age}, and the restore took ${durationSeconds} s. No cluster was created.`,
    status.job?.message,
    status.backup?.message,
    generated.length > 0 && !spec.restoreSecrets && lost,
  ]
    .filter(Boolean)
    .join(' ');
  return spec.maxDataAge !== undefined && (dataAgeSeconds ?? 0) * 1_000 > timeSpanMs(spec.maxDataAge)
    ? failed(
        'DataTooOld',
        `The backups are older than maxDataAge (${spec.maxDataAge}); check the backup schedule and the replication of the bucket. ${message}`,
      )
    : { phase: 'Completed', reason: 'DryRun', message };
}
