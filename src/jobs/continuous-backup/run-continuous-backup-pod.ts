/**
 * The entry point of the archive Pod, which stores every change between the snapshots of a schedule and reports its
 * progress.
 */

import type { RequestListener } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import {
  ARCHIVE_PORT,
  ARCHIVE_REPORT_MS,
  BACKUP_CONFIG_VARIABLE,
  parseBackupJobConfig,
  STATUS_OWNERS,
} from '../../resources/backup/backup-job-config.ts';
import { systemClock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import { createBoundedServer } from '../../runtime/http-server-with-limits.ts';
import type { Logger } from '../../runtime/logger.ts';
import { ClusterSync } from '../backup/sync-cluster-with-store.ts';
import { keyIdsOf } from '../backup-format/encryption.ts';
import { connectToEtcdCluster } from '../job-runtime/connect-to-etcd-cluster.ts';
import type { Secrets } from '../job-runtime/open-job-store.ts';
import { type OpenedStore, openJobStore, readSecrets } from '../job-runtime/open-job-store.ts';
import { catalogStatusOf } from '../job-runtime/report-stored-backups.ts';
import type { JobEnvironment, JobStatus } from '../job-runtime/status-writer.ts';
import { openJobStatus, readBackupStatus } from '../job-runtime/status-writer.ts';
import type { ArchiveNotification } from './continuous-backup-loop.ts';
import { runContinuousBackupLoop } from './continuous-backup-loop.ts';
import type { ArchiveState } from './continuous-backup-state.ts';
import {
  applyArchiveNotification,
  archiveMetricsOf,
  archiveStatusOf,
  NO_ARCHIVE,
} from './continuous-backup-state.ts';

/** The first report comes early, because the operator waits for it. */
const FIRST_REPORT_MS = 3_000;

/** Only the kubelet and Prometheus connect. */
const SERVER_LIMITS = { connections: 16 };

/** A permanent error requires a change by the user, so retries can be infrequent. */
const RETRY_MS = 30_000;

/** Runs until `signal` fires. Retries after every error, so that the status and metrics keep reporting the cause. */
export async function runContinuousBackupPod(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);

  let state = NO_ARCHIVE;
  const server = createBoundedServer(
    SERVER_LIMITS,
    endpointsOf(() => state),
  ).listen(ARCHIVE_PORT);
  const stopped = new AbortController();
  const reporting = reportPeriodically(status.api, config, () => state, logger, stopped.signal);

  const onNotification = (notification: ArchiveNotification, opened?: OpenedStore): void => {
    state = applyArchiveNotification(state, notification);
    logNotification(logger, notification);
    if (notification.kind === 'listed' && opened !== undefined) {
      const listing = { ...notification, location: opened.store.place, keyIds: keyIdsOf(opened.key) };
      // Only the backup Job applies the retention policy, so its error is carried over.
      readBackupStatus(status.api, config.backup, signal)
        .then(({ catalog: before }) => {
          const catalog = catalogStatusOf(config, { ...listing, retentionError: before?.retentionError });
          return status.writerOf(config.backup, STATUS_OWNERS.catalog).writeResult({ catalog }, signal);
        })
        .catch(() => undefined);
    }
  };

  while (!signal.aborted) {
    try {
      await archiveUntilSecretsChange({ config, status, logger }, onNotification, signal);
    } catch (error) {
      onNotification({ kind: 'interrupted', why: errorText(error) });
      await systemClock.pause(RETRY_MS, signal);
    }
  }

  stopped.abort();
  await reporting;
  server.close();
}

/**
 * Runs the archive until the kubelet updates a mounted Secret. The caller then restarts it with the new credentials or
 * key.
 */
async function archiveUntilSecretsChange(
  job: { readonly config: BackupJobConfig; readonly status: JobStatus; readonly logger: Logger },
  onNotification: (notification: ArchiveNotification, opened: OpenedStore) => void,
  signal: AbortSignal,
): Promise<void> {
  const { config } = job;
  const secrets = readSecrets(config.secrets);
  await using opened = await openJobStore(config, secrets);

  const changed = new AbortController();
  const scope = AbortSignal.any([signal, changed.signal]);
  const sync = new ClusterSync({ ...opened, ...job, signal: scope });
  const syncing = sync.run();
  await using _syncing = {
    [Symbol.asyncDispose]: () => {
      changed.abort();
      return syncing;
    },
  };

  using cluster = await connectToEtcdCluster(config);
  using _watch = setInterval(() => {
    if (haveSecretsChanged(config, secrets)) {
      changed.abort();
    }
  }, ARCHIVE_REPORT_MS);

  await runContinuousBackupLoop(
    {
      ...cluster,
      store: opened.store,
      key: opened.key,
      documents: sync.documents,
      maxLagMs: config.schedule?.maxLagMs ?? 0,
      compression: config.compression ? 'zstd' : 'none',
      quotaBytes: config.cluster.quotaBytes,
      recordsHashes: config.schedule?.isTested === true,
      clientUrls: async () => {
        await cluster.reloadCertificates();
        return cluster.clientUrls;
      },
      onNotification: (notification) => onNotification(notification, opened),
    },
    { ...config.cluster, namespace: config.backup.namespace, schedule: config.backup.name },
    scope,
  );
}

function haveSecretsChanged(config: BackupJobConfig, secrets: Secrets): boolean {
  try {
    return !isDeepStrictEqual(readSecrets(config.secrets), secrets);
  } catch {
    return true;
  }
}

function logNotification(logger: Logger, notification: ArchiveNotification): void {
  if (notification.kind === 'follows') {
    logger.info(
      {
        member: notification.member.clientUrl,
        history: notification.history.id,
        after: String(notification.from),
      },
      'archive: watching for changes',
    );
  } else if (notification.kind === 'gap') {
    logger.warn(
      { after: String(notification.after), before: String(notification.before) },
      'archive: revisions are missing',
    );
  } else if ('why' in notification) {
    logger[notification.kind === 'needs-snapshot' ? 'info' : 'warn'](
      { why: notification.why },
      `archive: ${notification.kind}`,
    );
  }
}

function endpointsOf(getState: () => ArchiveState): RequestListener {
  return ({ url }, response) => {
    if (url === '/metrics') {
      response.setHeader('content-type', 'text/plain; version=0.0.4');
      response.end(archiveMetricsOf(getState(), Date.now()));
    } else {
      response.writeHead(url === '/livez' ? 200 : 404).end();
    }
  };
}

/** Reports the status periodically until `signal` fires, and then one last time. */
async function reportPeriodically(
  api: Pick<ObjectWriter, 'applyStatus'>,
  { backup: { generation, ...metadata } }: BackupJobConfig,
  getState: () => ArchiveState,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  let condition: Condition | undefined;
  for (let isLast = false; !isLast; ) {
    await systemClock.pause(condition === undefined ? FIRST_REPORT_MS : ARCHIVE_REPORT_MS, signal);
    isLast = signal.aborted;
    const status = archiveStatusOf(getState(), condition, generation, Date.now());
    const outcome = await api.applyStatus(
      ETCD_BACKUP,
      { metadata, status },
      AbortSignal.timeout(ARCHIVE_REPORT_MS),
      STATUS_OWNERS.archive,
    );
    if (outcome.kind === 'done') {
      [condition] = status.conditions;
    } else {
      logger.warn({ why: failureText(outcome) }, 'failed to write the status of the EtcdBackup');
    }
  }
}
