/** The entry point of a backup Job, which takes one backup, reports its progress, and applies the retention policy. */

import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { BackupReason } from '../../api/backup-reasons.ts';
import type { CustomObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackup, EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { isBackupObject } from '../../backup-catalog/list-histories.ts';
import { type ManifestCache, readUnscheduledBackups } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import {
  BACKUP_CONFIG_VARIABLE,
  type BackupJobConfig,
  JOB_ANNOTATION,
  JOB_VARIABLE,
  parseBackupJobConfig,
  SCHEDULE_LABEL,
  STATUS_OWNERS,
} from '../../resources/backup/backup-job-config.ts';
import { runNameOf } from '../../resources/backup/run-name.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { connectToEtcdCluster } from '../job-runtime/connect-to-etcd-cluster.ts';
import { isPermanent, problemOf } from '../job-runtime/job-errors.ts';
import { type OpenedStore, openJobStore } from '../job-runtime/open-job-store.ts';
import { backupFolderOf, ownerOf, reportCatalog } from '../job-runtime/report-stored-backups.ts';
import { type JobEnvironment, openJobStatus } from '../job-runtime/status-writer.ts';
import { pruneBackups } from '../retention/prune-backups.ts';
import { LEFTOVER_AGE_MS } from '../retention/select-objects-to-delete.ts';
import { ClusterSync } from './sync-cluster-with-store.ts';
import { type TakeBackupDeps, takeCatalogedBackup } from './take-backup.ts';

/** Runs the Job. On failure, reports the error in the status and then rejects. */
export async function runBackupJob(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  let config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  const run = await beginRun(status.api, config, environment[JOB_VARIABLE] ?? '', signal);
  const writer = status.writerOf(run, STATUS_OWNERS.backup);
  const start = { startTime: timestampOf(Date.now()), observedGeneration: run.generation };

  const cache: ManifestCache = new Map();
  await using cleanUps = new AsyncDisposableStack();
  let opened: OpenedStore;
  try {
    opened = cleanUps.use(await openJobStore(config));
    const { store } = opened;
    const syncOf = () => new ClusterSync({ ...opened, status, config, logger, signal });
    config = { ...config, cluster: await syncOf().currentCluster() };
    const sync = syncOf();
    const specError = await sync.runOnce();
    // A schedule reports the error and still stores the data. A single backup must not complete without its Secrets.
    if (specError !== undefined && config.includesSecrets && config.schedule === null) {
      throw new Error(`failed to store the Secrets of the cluster: ${specError}`);
    }

    const earlier = await findNamesakes(store, config, Date.now(), signal);
    const onProgress = (member: string, bytes: number): void =>
      writer.writeProgress(() => runningStatus(start, member, bytes), signal);
    const manifest = await backUp(config, { ...opened, onProgress, documents: sync.documents }, signal);

    logger.info({ stored: manifest.stored.name, revision: manifest.etcd.revision }, 'backup stored');
    const result = completedStatus(start, manifest, store.place, Date.now());
    await writer.writeResult(
      earlier.length === 0 ? result : repeatedStatus(start, earlier, store.place, result),
      signal,
    );
  } catch (error) {
    await writer.writeResult(failedStatus(start, error), signal).catch(() => undefined);
    throw error;
  }

  if (config.schedule !== null) {
    const success = { lastSuccessfulTime: timestampOf(Date.now()) };
    await status.writerOf(config.backup, STATUS_OWNERS.backup).writeResult(success, signal);
  }
  // The backup is stored, so a failure from here on must not make Kubernetes take another one.
  try {
    const retentionError = await cleanUp(opened.store, config, cache, logger, signal);
    await reportCatalog({ status, config }, opened, signal, { cache, retentionError });
  } catch (error) {
    logger.warn({ why: errorText(error) }, 'failed to report the list of stored backups in status.catalog');
  }
}

/**
 * Returns the backups that earlier EtcdBackups of this name stored, newest first. A pipeline re-creates an object to
 * get a new backup, but Velero does so and means the old one. After its `ttl`, a name is free again.
 */
export async function findNamesakes(
  store: BackupStoreClient,
  config: BackupJobConfig,
  nowMs: number,
  signal: AbortSignal,
): Promise<readonly BackupManifest[]> {
  const { backup, schedule, ttlMs = Infinity } = config;
  const stored = schedule === null ? await readUnscheduledBackups(store, backupFolderOf(config), signal) : [];
  return stored.toReversed().filter(
    ({ purpose, takenBy, takenAt, cluster }) =>
      purpose !== 'Interim' &&
      takenBy?.name === backup.name &&
      takenBy.uid !== backup.uid &&
      nowMs - Date.parse(takenAt) < ttlMs &&
      // The operator reuses its names for a later cluster.
      (config.precedes === undefined || cluster.id === config.cluster.id),
  );
}

type BackUpDeps = KeyedStore & {
  readonly onProgress?: (member: string, bytes: number) => void;
  readonly documents?: TakeBackupDeps['documents'];
};

/** Takes one backup, and adds it to the catalog in the store. */
export async function backUp(
  config: BackupJobConfig,
  deps: BackUpDeps,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const { store, key, onProgress, documents } = deps;
  const { backup, schedule } = config;
  using cluster = await connectToEtcdCluster(config);
  let member = '';

  return await takeCatalogedBackup(
    {
      ...cluster,
      store,
      key,
      documents,
      nowMs: Date.now,
      compression: config.compression ? 'zstd' : 'none',
      onMember: ({ status }) => {
        member = status.memberId;
      },
      onProgress: (bytes) => onProgress?.(member, bytes),
    },
    {
      ...config.cluster,
      namespace: backup.namespace,
      clientUrls: cluster.clientUrls,
      schedule: schedule === null ? null : backup.name,
      isContinuous: schedule?.maxLagMs !== undefined,
      purpose: config.precedes === 'Restore' ? 'Safety' : 'OnDemand',
      takenBy: { name: backup.name, uid: backup.uid },
    },
    signal,
  );
}

/** Applies the retention policy and deletes interrupted uploads. Returns why expired backups remain, if any do. */
export async function cleanUp(
  store: BackupStoreClient,
  config: BackupJobConfig,
  cache: ManifestCache,
  logger: Logger,
  signal: AbortSignal,
): Promise<string | undefined> {
  const folder = backupFolderOf(config);
  const policy = config.schedule?.retention ?? {};
  const owner = { ...ownerOf(config), schedule: config.schedule === null ? null : config.backup.name };
  const { removed, refused } = await pruneBackups(store, folder, owner, policy, Date.now(), signal, cache);
  logger[refused === undefined ? 'info' : 'warn'](
    { removed: removed.length, why: refused },
    'retention applied',
  );
  await store
    .removeIncompleteWrites({ prefix: folder, isOwn: isBackupObject, olderThanMs: LEFTOVER_AGE_MS }, signal)
    .catch((error: unknown) =>
      logger.warn({ why: errorText(error) }, 'failed to remove interrupted uploads'),
    );
  return refused;
}

/** The EtcdBackup whose status reports the progress of this run. */
type BackupRunRef = BackupJobConfig['backup'];

/**
 * Returns the EtcdBackup for this run. An on-demand backup uses the object that the user created. A schedule gets a new
 * EtcdBackup that is named after the Job, so that the replacement of a killed Pod continues with the same object.
 */
async function beginRun(
  api: Pick<RecordClient, 'create' | 'read'>,
  { backup, schedule }: BackupJobConfig,
  job: string,
  signal: AbortSignal,
): Promise<BackupRunRef> {
  if (schedule === null) {
    return backup;
  }

  const { namespace } = backup;
  const name = runNameOf(job);
  const object: CustomObject<EtcdBackup> = {
    apiVersion: ETCD_BACKUP.apiVersion,
    kind: ETCD_BACKUP.kind,
    metadata: {
      name,
      namespace,
      labels: { ...schedule.runMetadata?.labels, [SCHEDULE_LABEL]: backup.name },
      annotations: { ...schedule.runMetadata?.annotations, [JOB_ANNOTATION]: job },
      ownerReferences: [
        { apiVersion: ETCD_BACKUP.apiVersion, kind: ETCD_BACKUP.kind, name: backup.name, uid: backup.uid },
      ],
    },
    spec: schedule.runSpec,
  };

  const created = await api.create(ETCD_BACKUP, object, signal);
  if (created.kind === 'done') {
    return referenceOf(created.value, namespace);
  }
  const found = await api.read(ETCD_BACKUP, { namespace, name }, signal);
  if (found.kind === 'done') {
    return referenceOf(found.value, namespace);
  }
  throw new Error(`failed to create the EtcdBackup for this run: ${failureText(created)}`);
}

function referenceOf({ metadata }: LiveObject, namespace: string): BackupRunRef {
  return { name: metadata.name, namespace, uid: metadata.uid, generation: metadata.generation ?? 1 };
}

type RunStart = { readonly startTime: string; readonly observedGeneration: number };

function runningStatus(start: RunStart, memberID: string, progressBytes: number): EtcdBackupStatus {
  const message = `Uploading a snapshot of member ${memberID} to the backup store.`;
  return {
    ...start,
    phase: 'Running',
    memberID,
    progressBytes,
    conditions: [readyCondition('False', 'Running', message, start)],
  };
}

/**
 * Returns the status after an error. Kubernetes retries the Job unless the error is permanent, and the operator reports
 * when the retries are exhausted.
 */
function failedStatus(start: RunStart, error: unknown): EtcdBackupStatus {
  const { reason, message } = problemOf(error);
  return {
    ...start,
    phase: isPermanent(error) ? 'Failed' : 'Running',
    conditions: [readyCondition('False', reason, message, start)],
  };
}

export function completedStatus(
  start: RunStart,
  { etcd, snapshot, stored }: BackupManifest,
  location: string,
  nowMs: number,
): EtcdBackupStatus {
  const storagePath = `${location}${stored.name}`;
  const message = `The backup was stored as ${storagePath} and verified by reading it back.`;
  return {
    ...start,
    phase: 'Completed',
    memberID: etcd.memberId,
    etcdVersion: etcd.version,
    etcdRevision: etcd.revision,
    snapshotSize: snapshot.bytes,
    backupSize: stored.bytes,
    progressBytes: snapshot.bytes,
    sha256: stored.sha256,
    storagePath,
    completionTime: timestampOf(nowMs),
    conditions: [readyCondition('True', 'Completed', message, start, timestampOf(nowMs))],
  };
}

const EARLIER_BACKUPS_MAX = 3;

/** Adds to `current`, the status of a new backup, that its name also means the `earlier` backups. */
export function repeatedStatus(
  start: RunStart,
  earlier: readonly BackupManifest[],
  location: string,
  current: EtcdBackupStatus,
): EtcdBackupStatus {
  const earlierBackups = earlier.slice(0, EARLIER_BACKUPS_MAX).map(({ stored, etcd, takenAt }) => ({
    storagePath: `${location}${stored.name}`,
    revision: etcd.revision,
    time: takenAt,
  }));
  const message = `The backup was stored as ${current.storagePath}. Earlier EtcdBackups of this name have stored other backups, most recently at ${earlier[0]?.takenAt}, so a restore by this name needs spec.newest (--newest of kubectl etcd restore).`;
  return {
    ...current,
    earlierBackups,
    conditions: [readyCondition('True', 'AlreadyRan', message, start, current.completionTime)],
  };
}

/** Returns the Ready condition. Until the backup completes, the transition time is the start time. */
function readyCondition(
  status: 'True' | 'False',
  reason: BackupReason,
  message: string,
  { observedGeneration, startTime }: RunStart,
  lastTransitionTime = startTime,
): Condition {
  return {
    type: 'Ready',
    status,
    reason,
    message,
    observedGeneration,
    lastTransitionTime,
  };
}
