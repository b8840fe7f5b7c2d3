/** The entry point of a backup Job, which takes one backup, reports its progress, and applies the retention policy. */

import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { isBackupObject } from '../../backup-catalog/list-histories.ts';
import type { ManifestCache } from '../../backup-catalog/list-stored-backups.ts';
import { readUnscheduledBackups } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import {
  BACKUP_CONFIG_VARIABLE,
  JOB_VARIABLE,
  parseBackupJobConfig,
  STATUS_OWNERS,
} from '../../resources/backup/backup-job-config.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { KeyedStore } from '../backup-format/encryption-keys.ts';
import { beginRun } from '../job-runtime/backup-object-for-run.ts';
import { openCluster } from '../job-runtime/connect-to-etcd-cluster.ts';
import type { Environment } from '../job-runtime/create-job-status-writer.ts';
import { openJobStatus } from '../job-runtime/create-job-status-writer.ts';
import type { OpenedStore } from '../job-runtime/open-job-store.ts';
import { openJobStore } from '../job-runtime/open-job-store.ts';
import { backupFolderOf, ownerOf, reportCatalog } from '../job-runtime/report-stored-backups.ts';
import { pruneBackups } from '../retention/prune-backups.ts';
import { LEFTOVER_AGE_MS } from '../retention/select-objects-to-delete.ts';
import { takeCatalogedBackup } from './add-backup-to-history.ts';
import { completedStatus, failedStatus, repeatedStatus, runningStatus } from './build-backup-status.ts';
import { ClusterSync } from './sync-cluster-with-store.ts';

/** Runs the Job. On failure, reports the error in the status and then rejects. */
export async function runBackupJob(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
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
    const specError = await new ClusterSync({ ...opened, status, config, logger, signal }).runOnce();
    // A schedule reports the error and still stores the data. A single backup must not complete without its Secrets.
    if (specError !== undefined && config.includesSecrets && config.schedule === null) {
      throw new Error(`failed to store the Secrets of the cluster: ${specError}`);
    }
    const earlier = await findEarlierResult(store, config, Date.now(), signal);
    const onProgress = (member: string, bytes: number): void =>
      writer.writeProgress(() => runningStatus(start, member, bytes), signal);
    const manifest = await backUp(
      config,
      { ...opened, onProgress, isUnnamed: earlier !== undefined },
      signal,
    );
    logger.info({ stored: manifest.stored.name, revision: manifest.etcd.revision }, 'backup stored');
    const result = completedStatus(start, manifest, store.place, Date.now());
    await writer.writeResult(
      earlier === undefined ? result : repeatedStatus(start, earlier, store.place, result),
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
 * Returns the first backup that an earlier EtcdBackup of this name stored. Velero and Argo CD re-create objects without
 * their status, and the name must keep meaning the same data. After its `ttl`, a name is free again.
 */
export async function findEarlierResult(
  store: BackupStore,
  config: BackupJobConfig,
  nowMs: number,
  signal: AbortSignal,
): Promise<BackupManifest | undefined> {
  const { backup, schedule, ttlMs = Infinity } = config;
  const stored = schedule === null ? await readUnscheduledBackups(store, backupFolderOf(config), signal) : [];
  const first = stored.find(
    ({ purpose, takenBy, takenAt, cluster }) =>
      purpose !== 'Interim' &&
      takenBy?.name === backup.name &&
      nowMs - Date.parse(takenAt) < ttlMs &&
      // The operator reuses its names for a later cluster.
      (config.precedes === undefined || cluster.id === config.cluster.id),
  );
  return first?.takenBy?.uid === backup.uid ? undefined : first;
}

type BackUpDeps = KeyedStore & {
  readonly onProgress?: (member: string, bytes: number) => void;
  /** Set if the name of the EtcdBackup stays with an earlier backup. */
  readonly isUnnamed?: boolean;
};

/** Takes one backup, and adds it to the catalog in the store. */
export async function backUp(
  config: BackupJobConfig,
  deps: BackUpDeps,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const { store, key, onProgress } = deps;
  const { backup, schedule } = config;
  using cluster = await openCluster(config);
  let member = '';
  return await takeCatalogedBackup(
    {
      ...cluster,
      store,
      key,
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
      ...(deps.isUnnamed ? {} : { takenBy: { name: backup.name, uid: backup.uid } }),
    },
    signal,
  );
}

/** Applies the retention policy and deletes interrupted uploads. Returns why expired backups remain, if any do. */
export async function cleanUp(
  store: BackupStore,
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
