/**
 * Runs the controllers while this process is the leader: watches objects and agents, and reconciles each cluster that
 * changes.
 */

import type { ReflectorNotification } from '../adapters/controller-runtime/cache/list-watch.ts';
import {
  createEventRecorder,
  type EventRecorder,
} from '../adapters/controller-runtime/events/event-recorder.ts';
import {
  createWorkQueue,
  type QueueNotification,
  type WorkQueue,
  type WorkQueueOptions,
} from '../adapters/controller-runtime/queue/work-queue.ts';
import type {
  ObjectDryRunner,
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import type { ResourceSettings } from '../resources/operator-wide-settings.ts';
import type { Clock } from '../runtime/clock.ts';
import type { HttpClient } from '../runtime/http-client.ts';
import type { Logger } from '../runtime/logger.ts';
import { AuthReconciler, type OpenAuthClient } from './auth/auth-reconciler.ts';
import { clusterToBackUp } from './backup/cluster-to-back-up.ts';
import { createBackupController } from './backup/controller.ts';
import { ClusterUidTracker, type ReconcileDeps, reconcileCluster } from './cluster/controller.ts';
import { AgentStatusPoller } from './cluster/observe/agent-status-poller.ts';
import { BackupScheduleCache } from './cluster/observe/backup-schedule-cache.ts';
import { createObjectCaches, type ObjectCaches } from './cluster/observe/kubernetes-object-caches.ts';
import { observeCluster } from './cluster/observe/observe-cluster.ts';
import { Warnings } from './cluster/observe/read-warning-events.ts';
import { UncachedWrites } from './cluster/observe/track-uncached-writes.ts';
import type { SecretsAccess } from './cluster/reconcile/reconcile-certificates.ts';
import { UpgradeTurns } from './cluster/reconcile/upgrade-turns.ts';
import { reconcilePriorityOf } from './cluster/reconcile-priority.ts';
import { ConnectionReconciler } from './connection/connection-reconciler.ts';
import { AppliedObjects } from './objects/applied-objects.ts';
import { CronSpread } from './objects/cron-spread.ts';
import { LastingErrors } from './objects/lasting-errors.ts';
import type { OperatorMetrics } from './operator-metrics.ts';
import { createRestoreController } from './restore/controller.ts';
import type { Issuer } from './tls/certificate-reconcile-types.ts';
import { CertificateReconciler } from './tls/certificate-reconciler.ts';
import { OperatorClientCertificates } from './tls/operator-client-certificates.ts';

export type OperateDeps = {
  readonly api: ObjectReader & ObjectWriter & RecordClient & ObjectDryRunner;
  /** The client for requests to agents. */
  readonly http: HttpClient;
  /** Creates the clients for agents that use TLS. Only the simulator replaces it. */
  readonly openSecureHttp?: () => HttpClient;
  readonly agentPort: number;
  readonly settings: ResourceSettings;
  /** A message about a misconfiguration that the administrator must fix. It is shown in the status of every cluster. */
  readonly advice?: string | undefined;
  readonly secretsAccess: SecretsAccess | undefined;
  /** Undefined means all namespaces. */
  readonly namespaces: readonly string[] | undefined;
  readonly workers: number;
  /** The number of clusters whose Pods are replaced at once because the operator has changed. */
  readonly concurrentUpgrades: number;
  readonly instance: string;
  readonly metrics: OperatorMetrics;
  readonly clock: Clock;
  readonly random: () => number;
  readonly logger: Logger;
  /** Called once the caches are synced, just before reconciling starts. */
  readonly onReady: (queue: WorkQueue) => void;
  readonly agentTlsPort: number;
  readonly issuer: Issuer;
  /** Connects to a cluster's etcd. */
  readonly openAuthClient: OpenAuthClient;
};

const COMPONENT = 'quorate-operator';

/** Runs the controllers until `signal` fires. The next leader does not need any of their in-memory state. */
export async function runControllers(deps: OperateDeps, signal: AbortSignal): Promise<void> {
  const { api, clock, random, namespaces } = deps;
  const observe = (key: string) => observeCluster(reconcile, key);

  const queue = createClusterQueue(deps, {
    work: (key, workSignal) => reconcileCluster(reconcile, key, workSignal),
    priorityOf: (key) => reconcilePriorityOf(observe(key)),
  });
  const onChange = (cluster: string): void => {
    const line = views.cluster(cluster)?.spec.maintenance?.defrag?.schedule;
    reconcile.defragSpread.set(cluster, line === undefined ? undefined : { line, timeZone: undefined });
    queue.add(cluster);
    restores.enqueue(cluster);
    backups.enqueue(cluster);
  };
  const onNotification = (type: ResourceType, notification: ReflectorNotification): void =>
    logWatchFailure(deps.logger, type, notification);
  const views = createObjectCaches({ reader: api, namespaces, clock, random, onChange, onNotification });

  const source = { component: COMPONENT, instance: deps.instance };
  const events = createEventRecorder({ events: api, source, clock, random });
  const reconcile = reconcileDepsOf(deps, { views, events, onChange }, signal);

  const common = {
    reader: api,
    writer: api,
    namespaces,
    clock,
    random,
    onNotification,
    onQueueNotification: (notification: QueueNotification) => logQueue(deps.logger, notification),
    settings: deps.settings,
  };
  const restores = createRestoreController({
    ...common,
    records: api,
    observe,
    signalAgent: (cluster, podUid, scope) => reconcile.agents.signal(cluster, podUid, scope),
  });
  const backups = createBackupController({
    ...common,
    clusterOf: (key) => clusterToBackUp(observe(key), deps.settings),
    events,
    childOf: views.child,
    schedules: reconcile.schedules,
    logger: deps.logger,
  });

  deps.metrics.followRehearsals(() => (signal.aborted ? [] : restores.rehearsals()));
  deps.metrics.followUpgrades(() => (signal.aborted ? undefined : reconcile.upgrades.counts()));

  // Until the caches are synced, an object that is missing from them may still exist.
  const runOnceSynced = async (): Promise<void> => {
    await views.whenSynced(signal);
    if (!signal.aborted) {
      reconcile.upgrades.restore(views.upgrading());
      deps.onReady(queue);
      await Promise.all([queue.run(signal), backups.run(signal), restores.run(signal)]);
    }
  };
  await Promise.all([views.run(signal), events.run(signal), runOnceSynced()]);
}

function createClusterQueue(
  { workers, clock, random, metrics, logger }: OperateDeps,
  options: Pick<WorkQueueOptions, 'work' | 'priorityOf'>,
): WorkQueue {
  const onNotification = (notification: QueueNotification): void => {
    metrics.observeQueue(notification);
    logQueue(logger, notification);
  };
  return createWorkQueue({ ...options, workers, clock, random, onNotification });
}

type Watchers = {
  readonly views: ObjectCaches;
  readonly events: EventRecorder;
  readonly onChange: (cluster: string) => void;
};

function reconcileDepsOf(
  deps: OperateDeps,
  { views, events, onChange }: Watchers,
  signal: AbortSignal,
): ReconcileDeps & { readonly schedules: BackupScheduleCache; readonly defragSpread: CronSpread } {
  const { api, http, clock, random, logger, settings, issuer, metrics, agentPort, agentTlsPort } = deps;
  const { clusterDomain } = settings;
  const nowMs = (): number => Date.parse(clock.timestamp());
  const secrets = api;

  const identities = new OperatorClientCertificates({
    secrets,
    issuer,
    nowMs,
    openHttp: deps.openSecureHttp,
  });
  const reconciler = new CertificateReconciler({ secrets, writer: api, issuer, nowMs, random });
  const certificates = {
    reconciler,
    identities,
    clusterDomain,
    secretsAccess: deps.secretsAccess,
  };
  const secureHttp = (cluster: string): HttpClient | undefined => identities.httpOf(cluster);
  const uncachedWrites = new UncachedWrites();

  return {
    views,
    advice: deps.advice,
    agents: new AgentStatusPoller(
      { http, secureHttp, agentPort, agentTlsPort, clock, random, onChange },
      signal,
    ),
    clock,
    logger,
    settings,
    reader: api,
    writer: api,
    records: api,
    applied: new AppliedObjects({ reader: api, writer: api, events }),
    errors: new LastingErrors(clock),
    uncachedWrites,
    upgrades: new UpgradeTurns(deps.concurrentUpgrades, onChange),
    defragSpread: new CronSpread(onChange),
    clusterUids: new ClusterUidTracker(),
    certificates,
    auth: { reconciler: new AuthReconciler({ secrets, open: deps.openAuthClient, nowMs }), certificates },
    connections: new ConnectionReconciler({ secrets, nowMs }),
    warnings: new Warnings(api, clock),
    schedules: new BackupScheduleCache(onChange),
    report: { writer: api, events, metrics, uncachedWrites, clusterDomain },
  };
}

function logQueue(logger: Logger, notification: QueueNotification): void {
  switch (notification.kind) {
    case 'finished':
      if (notification.error !== undefined) {
        const { key: cluster, error, retryInMs } = notification;
        logger.warn({ cluster, err: error instanceof Error ? error : undefined, retryInMs }, String(error));
      }
      return;
    case 'overdue':
      logger.error({ cluster: notification.key }, 'reconcile timed out and was canceled');
      return;
    case 'dropped':
      logger.error(
        { cluster: notification.key },
        'the work queue is full; dropped a reconcile request for this cluster',
      );
      return;
    case 'started':
      return;
  }
}

function logWatchFailure(
  logger: Logger,
  { plural }: ResourceType,
  notification: ReflectorNotification,
): void {
  if (notification.kind === 'failed') {
    logger.warn(
      { objects: plural, during: notification.during, retryInMs: notification.retryInMs },
      notification.why,
    );
  } else if (notification.kind === 'handler-failed') {
    logger.error(
      { objects: plural, key: notification.key, err: notification.error },
      'failed to process a watched object',
    );
  }
}
