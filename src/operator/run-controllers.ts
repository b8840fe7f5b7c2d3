/**
 * Runs the controllers while this process is the leader: watches objects and agents, and reconciles each cluster that
 * changes.
 */

import type { ReflectorNotification } from '../adapters/controller-runtime/cache/list-watch.ts';
import { createEventRecorder } from '../adapters/controller-runtime/events/event-recorder.ts';
import {
  createWorkQueue,
  type QueueNotification,
  type WorkQueue,
  type WorkQueueOptions,
} from '../adapters/controller-runtime/queue/work-queue.ts';
import type { ObjectDryRunner } from '../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import type { ResourceSettings } from '../resources/operator-wide-settings.ts';
import type { Logger } from '../runtime/logger.ts';
import { clusterToBackUp } from './backup/cluster-to-back-up.ts';
import { createBackupController } from './backup/controller.ts';
import { reconcileCluster } from './cluster/controller.ts';
import { BackupScheduleCache } from './cluster/observe/backup-schedule-cache.ts';
import { createObjectCaches } from './cluster/observe/kubernetes-object-caches.ts';
import { observeCluster } from './cluster/observe/observe-cluster.ts';
import { type ClusterStateDeps, ClusterStates } from './cluster/reconcile/cluster-state.ts';
import type { SecretsAccess } from './cluster/reconcile/reconcile-certificates.ts';
import { UpgradeTurns } from './cluster/reconcile/upgrade-turns.ts';
import { reconcilePriorityOf } from './cluster/reconcile-priority.ts';
import { CronSpread } from './objects/cron-spread.ts';
import type { OperatorMetrics } from './operator-metrics.ts';
import { createRestoreController } from './restore/controller.ts';

export type OperateDeps = Omit<ClusterStateDeps, 'events' | 'upgrades' | 'onChange'> & {
  readonly api: ObjectDryRunner;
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
  readonly logger: Logger;
  /** Called once the caches are synced, just before reconciling starts. */
  readonly onReady: (queue: WorkQueue) => void;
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
    defragSpread.set(cluster, line === undefined ? undefined : { line, timeZone: undefined });
    queue.add(cluster);
    restores.enqueue(cluster);
    backups.enqueue(cluster);
  };
  const onNotification = (type: ResourceType, notification: ReflectorNotification): void =>
    logWatchFailure(deps.logger, type, notification);
  const views = createObjectCaches({ reader: api, namespaces, clock, random, onChange, onNotification });

  const source = { component: COMPONENT, instance: deps.instance };
  const events = createEventRecorder({ events: api, source, clock, random });
  const upgrades = new UpgradeTurns(deps.concurrentUpgrades, onChange);
  const defragSpread = new CronSpread(onChange);
  const schedules = new BackupScheduleCache(onChange);
  const states = new ClusterStates({ ...deps, events, upgrades, onChange }, signal);
  const clients = { reader: api, writer: api, records: api };
  const reconcile = { ...deps, ...clients, views, events, upgrades, defragSpread, schedules, states };

  const common = {
    ...clients,
    namespaces,
    clock,
    random,
    onNotification,
    onQueueNotification: (notification: QueueNotification) => logQueue(deps.logger, notification),
    settings: deps.settings,
  };
  const restores = createRestoreController({
    ...common,
    observe,
    signalAgent: async (cluster, podUid, scope) => states.get(cluster)?.agents.signal(podUid, scope),
  });
  const backups = createBackupController({
    ...common,
    clusterOf: (key) => clusterToBackUp(observe(key), deps.settings),
    events,
    childOf: views.child,
    schedules,
    logger: deps.logger,
  });

  deps.metrics.followRehearsals(() => (signal.aborted ? [] : restores.rehearsals()));
  deps.metrics.followUpgrades(() => (signal.aborted ? undefined : upgrades.counts()));

  // Until the caches are synced, an object that is missing from them may still exist.
  const runOnceSynced = async (): Promise<void> => {
    await views.whenSynced(signal);
    if (!signal.aborted) {
      upgrades.restore(views.upgrading());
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
