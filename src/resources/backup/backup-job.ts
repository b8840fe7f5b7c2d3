import type { CronJob, EnvVar, Job, JobSpec } from '../../adapters/kube/kubernetes-models.ts';
import { parseDurationMs } from '../../api/parse-duration.ts';
import { parseQuantity } from '../../api/quantity.ts';
import type { EtcdBackupSpec } from '../../api/types/etcd-backup.ts';
import type { Labels } from '../../api/types/kubernetes.ts';
import { parseCronLine } from '../../api/validation/cron-line.ts';
import { formatEtcdVersion } from '../../model/etcd-version.ts';
import type { AppliedObject } from '../applied-object-types.ts';
import { SOURCE_PATH } from '../container-paths.ts';
import { BACKUP_RESOURCES } from '../container-resources.ts';
import { jobPodLabelsOf } from '../labels.ts';
import { withCommonMetadata } from '../object-metadata.ts';
import { objectNamesOf } from '../object-names.ts';
import { PORTS } from '../ports.ts';
import { BACKUP_CONFIG_VARIABLE, type BackupJobConfig, JOB_VARIABLE } from './backup-job-config.ts';
import { serviceAccountOf } from './backup-rbac.ts';
import { secretSourcesOf } from './credential-mount-paths.ts';
import { cronJobSpec } from './cron-job-spec.ts';
import { type JobPod, jobSpecOf, jsonVariable, withPodSettings } from './job-pod.ts';
import type { JobTask } from './job-pod-settings.ts';
import { storeVolumes, tlsVolumes } from './job-volumes.ts';
import { identityTemplateOf, podSettingsOf, storeOf } from './pod-cloud-identity.ts';
import { backupLabels, backupMetadata, isPaused, type ResolvedBackup } from './resolved-backup-spec.ts';
import type { StoreConfig } from './store-config.ts';

/** The schema default of `continuous.maxLag`. */
const MAX_LAG_MS_DEFAULT = 10_000;
/** With a shorter lag, segments would be produced faster than the store responds, and would only queue up. */
const MAX_LAG_MS_MIN = 1_000;

/** Builds the Job that takes one backup. Kubernetes retries the Job if its Pod or its node fails. */
export function backupJob(resolved: ResolvedBackup): AppliedObject<Job> {
  const job = withPodSettings({ metadata: backupMetadata(resolved), spec: jobSpec(resolved) });
  return { apiVersion: 'batch/v1', kind: 'Job', ...job };
}

/** Builds the CronJob that takes the backups of a schedule, even while the operator is not running. */
export function backupCronJob(resolved: ResolvedBackup, schedule: string): AppliedObject<CronJob> {
  const template = { metadata: { labels: backupLabels(resolved) }, spec: jobSpec(resolved) };
  return cronJob(resolved, resolved.backup.name, schedule, template);
}

/** Builds a CronJob that runs `jobTemplate` in the time zone of the backup schedule, unless that schedule is paused. */
export function cronJob(
  resolved: ResolvedBackup,
  name: string,
  schedule: string,
  jobTemplate: { readonly metadata: { readonly labels: Labels }; readonly spec: JobSpec },
): AppliedObject<CronJob> {
  const { schedule: backupSchedule = '', timeZone = parseCronLine(backupSchedule).timeZone } =
    resolved.backup.spec;
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { ...backupMetadata(resolved), name, labels: jobTemplate.metadata.labels },
    spec: cronJobSpec(
      { schedule, timeZone, suspend: isPaused(resolved), catchesUp: true },
      withPodSettings({
        ...jobTemplate,
        metadata: withCommonMetadata(jobTemplate.metadata, resolved.cluster.commonMetadata),
      }),
      resolved.settings,
    ),
  };
}

function jobSpec(resolved: ResolvedBackup): JobSpec {
  const pod = backupPod(resolved, 'backup');
  const job: EnvVar = {
    name: JOB_VARIABLE,
    valueFrom: { fieldRef: { fieldPath: "metadata.labels['job-name']" } },
  };
  return jobSpecOf({ ...pod, environment: [...pod.environment, job] });
}

/** Returns the settings of a Pod that reads from a cluster and writes to its backup store. */
export function backupPod(resolved: ResolvedBackup, task: JobTask): JobPod {
  const {
    cluster,
    backup: { name, spec },
  } = resolved;
  return {
    task,
    labels: jobPodLabelsOf(cluster.name, `${name}-${task}`, task),
    serviceAccount: serviceAccountOf(resolved),
    environment: [jsonVariable(BACKUP_CONFIG_VARIABLE, jobConfigOf(resolved, task))],
    // No work volume is needed, because the snapshot is streamed to the store.
    volumes: [
      ...storeVolumes(spec, spec.encryption),
      ...tlsVolumes(cluster.name, cluster.tls),
      ...(cluster.source?.volume === undefined
        ? []
        : [{ volume: cluster.source.volume, mountPath: SOURCE_PATH }]),
    ],
    defaultResources: BACKUP_RESOURCES,
    configuredResources: { own: spec.resources, etcd: cluster.resources },
    singleNodeClaim: resolved.singleNodeClaim,
    commonMetadata: cluster.commonMetadata,
    podTemplate: cluster.podTemplate,
    templates: [identityTemplateOf(spec), cluster.jobPodTemplate, spec.podTemplate],
    settings: resolved.settings,
  };
}

function jobConfigOf({ backup, cluster, settings }: ResolvedBackup, task: JobTask): BackupJobConfig {
  const { name, namespace, uid, generation, spec } = backup;
  const { clusterId: id, parent, replaces, createdAtMs = 0, quotaBytes } = cluster;
  return {
    backup: { name, namespace, uid, generation },
    cluster: {
      name: cluster.name,
      uid: cluster.uid,
      generation: cluster.generation,
      version: formatEtcdVersion(cluster.version),
      ...(id === undefined ? {} : { id }),
      ...(parent === undefined ? {} : { parent }),
      ...(replaces && { replaces }),
      ...(createdAtMs > 0 && { createdAt: new Date(createdAtMs).toISOString() }),
      ...((task === 'drill' || task === 'archive') && quotaBytes !== undefined ? { quotaBytes } : {}),
    },
    members: membersOf(cluster, settings),
    // Validation guarantees that the field matching `storageType` is set.
    store: storeOf(spec) as StoreConfig,
    secrets: secretSourcesOf(spec, spec.encryption),
    compression: spec.compression ?? false,
    isEncrypted: spec.encryption !== undefined,
    ...(spec.includeSecrets === true ? { includesSecrets: true } : {}),
    ...(spec.rateLimit === undefined
      ? {}
      : { bytesPerSecond: Math.floor(Number(parseQuantity(spec.rateLimit))) }),
    ...(backup.precedes === undefined ? {} : { precedes: backup.precedes }),
    ...(spec.schedule === undefined && spec.ttl !== undefined ? { ttlMs: parseDurationMs(spec.ttl) } : {}),
    schedule:
      spec.schedule === undefined
        ? null
        : { ...scheduleOf(backup), ...(cluster.commonMetadata && { runMetadata: cluster.commonMetadata }) },
  };
}

/** Returns the settings that a Job needs to connect to the members of a cluster. */
export function membersOf(
  { name, tls, source }: Pick<ResolvedBackup['cluster'], 'name' | 'tls' | 'source'>,
  { clusterDomain }: Pick<ResolvedBackup['settings'], 'clusterDomain'>,
): BackupJobConfig['members'] {
  return {
    service: objectNamesOf(name).peerService,
    clusterDomain,
    clientScheme: tls.client === 'plain' ? 'http' : 'https',
    clientPort: PORTS.client,
    ...(tls.client === 'optional' ? { dialsTls: true } : {}),
    ...(source === undefined ? {} : { source: [...source.members] }),
  };
}

function scheduleOf(backup: ResolvedBackup['backup']): NonNullable<BackupJobConfig['schedule']> {
  const {
    schedule: _,
    timeZone: _zone,
    suspend: _suspend,
    retentionPolicy = {},
    continuous,
    drill,
    ...runSpec
  } = backup.spec;
  const { maxBackups, maxAge, changesMaxAge, keep } = retentionPolicy;
  // Earlier releases admitted a maxAge of zero, which is treated as not set.
  const maxAgeMs = maxAge === undefined ? 0 : parseDurationMs(maxAge);
  return {
    ...(continuous === undefined ? {} : { maxLagMs: maxLagMsOf(continuous) }),
    ...(continuous === undefined || drill === undefined ? {} : { isTested: true }),
    runSpec: { ...runSpec, ...podSettingsOf(backup) },
    retention: {
      maxBackups,
      ...(maxAgeMs === 0 ? {} : { maxAgeMs }),
      ...(changesMaxAge === undefined ? {} : { changesMaxAgeMs: parseDurationMs(changesMaxAge) }),
      keep,
    },
  };
}

export function maxLagMsOf({ maxLag }: NonNullable<EtcdBackupSpec['continuous']>): number {
  return maxLag === undefined ? MAX_LAG_MS_DEFAULT : Math.max(MAX_LAG_MS_MIN, parseDurationMs(maxLag));
}
