/** The Pod that stores every change between the snapshots of a schedule, and reports how far it has come. */

import type { RequestListener } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import type { ObjectWriter } from '../../adapters/kube/object-api.ts';
import { failureText } from '../../adapters/kube/outcome.ts';
import { ETCD_BACKUP } from '../../api/own-kinds.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import type { BackupOrder } from '../../resources/backup/backup-order.ts';
import {
  ARCHIVE_PORT,
  ARCHIVE_REPORT_MS,
  ORDER_VARIABLE,
  parseBackupOrder,
  STATUS_OWNERS,
} from '../../resources/backup/backup-order.ts';
import { createBoundedServer } from '../../runtime/bounded-server.ts';
import { systemClock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { Environment } from '../job/job-status.ts';
import { openJobStatus } from '../job/job-status.ts';
import { openCluster } from '../job/open-cluster.ts';
import { openOrderedStore } from '../job/open-ordered-store.ts';
import type { Secrets } from '../job/read-secrets.ts';
import { readSecrets } from '../job/read-secrets.ts';
import { catalogStatusOf } from '../job/report-catalog.ts';
import type { ArchiveState } from './archive-state.ts';
import { afterNews, NO_ARCHIVE } from './archive-state.ts';
import type { ArchiveNews } from './record-changes.ts';
import { recordCluster } from './record-cluster.ts';
import { archiveMetricsOf, archiveStatusOf } from './report-archive.ts';

/** The first report comes early, because the operator waits for it. */
const FIRST_REPORT_MS = 3_000;

/** The kubelet and Prometheus connect. */
const SERVER_LIMITS = { connections: 16 };

/** A permanent error needs a change by the user, so there is no hurry. */
const RETRY_MS = 30_000;

/** Works until `signal` fires. It retries every error, so that its status and metrics keep naming the cause. */
export async function runArchive(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const order = parseBackupOrder(environment[ORDER_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  let state = NO_ARCHIVE;
  const server = createBoundedServer(
    SERVER_LIMITS,
    endpointsOf(() => state),
  ).listen(ARCHIVE_PORT);
  const stopped = new AbortController();
  const reporting = keepReporting(status.api, order, () => state, logger, stopped.signal);
  const onNews = (news: ArchiveNews, location: string): void => {
    state = afterNews(state, news);
    logNews(logger, news);
    if (news.kind === 'follows') {
      const catalog = catalogStatusOf(order, { location, histories: news.histories, atMs: Date.now() });
      status
        .writerOf(order.backup, STATUS_OWNERS.catalog)
        .settle({ catalog }, signal)
        .catch(() => undefined);
    }
  };
  while (!signal.aborted) {
    try {
      await archiveUntilSecretsChange(order, onNews, signal);
    } catch (error) {
      onNews({ kind: 'interrupted', why: errorText(error) }, '');
      await systemClock.pause(RETRY_MS, signal);
    }
  }
  stopped.abort();
  await reporting;
  server.close();
}

/** The kubelet updates mounted Secrets. New credentials or a new key take effect by starting over. */
async function archiveUntilSecretsChange(
  order: BackupOrder,
  onNews: (news: ArchiveNews, location: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const secrets = readSecrets(order.secrets);
  await using opened = await openOrderedStore(order, secrets);
  const cluster = await openCluster(order);
  const changed = new AbortController();
  using _watch = setInterval(() => {
    if (haveChanged(order, secrets)) {
      changed.abort();
    }
  }, ARCHIVE_REPORT_MS);
  try {
    await recordCluster(
      {
        ...{ ...cluster, store: opened.store, key: opened.key, maxLagMs: order.schedule?.maxLagMs ?? 0 },
        compression: order.compression ? 'zstd' : 'none',
        clientUrls: async () => {
          await cluster.renew();
          return cluster.clientUrls;
        },
        onNews: (news) => onNews(news, opened.store.place),
      },
      { ...order.cluster, namespace: order.backup.namespace, schedule: order.backup.name },
      AbortSignal.any([signal, changed.signal]),
    );
  } finally {
    cluster.close();
  }
}

function haveChanged(order: BackupOrder, secrets: Secrets): boolean {
  try {
    return !isDeepStrictEqual(readSecrets(order.secrets), secrets);
  } catch {
    return true;
  }
}

function logNews(logger: Logger, news: ArchiveNews): void {
  if (news.kind === 'follows') {
    logger.info(
      { member: news.member.clientUrl, history: news.history.id, after: String(news.from) },
      'archive: follows',
    );
  } else if (news.kind === 'gap') {
    logger.warn({ after: String(news.after), before: String(news.before) }, 'archive: gap');
  } else if (news.kind === 'needs-snapshot' || news.kind === 'interrupted') {
    logger[news.kind === 'interrupted' ? 'warn' : 'info']({ why: news.why }, `archive: ${news.kind}`);
  }
}

function endpointsOf(stateNow: () => ArchiveState): RequestListener {
  return ({ url }, response) => {
    if (url === '/metrics') {
      response.setHeader('content-type', 'text/plain; version=0.0.4');
      response.end(archiveMetricsOf(stateNow(), Date.now()));
    } else {
      response.writeHead(url === '/livez' ? 200 : 404).end();
    }
  };
}

/** Reports until `signal` fires, and once more after that. */
async function keepReporting(
  api: Pick<ObjectWriter, 'applyStatus'>,
  { backup: { generation, ...metadata } }: BackupOrder,
  stateNow: () => ArchiveState,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  let condition: Condition | undefined;
  for (let isLast = false; !isLast; ) {
    await systemClock.pause(condition === undefined ? FIRST_REPORT_MS : ARCHIVE_REPORT_MS, signal);
    isLast = signal.aborted;
    const status = archiveStatusOf(stateNow(), condition, generation, Date.now());
    const outcome = await api.applyStatus(
      ETCD_BACKUP,
      { metadata, status },
      AbortSignal.timeout(ARCHIVE_REPORT_MS),
      STATUS_OWNERS.archive,
    );
    if (outcome.kind === 'done') {
      [condition] = status.conditions;
    } else {
      logger.warn({ why: failureText(outcome) }, 'status not written');
    }
  }
}
