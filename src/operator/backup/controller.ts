/** Watches EtcdBackups and the workloads that they own, and reconciles each backup. */

import type { CacheChange } from '../../adapters/controller-runtime/cache/object-store.ts';
import { createReflector, type Reflector } from '../../adapters/controller-runtime/cache/reflector.ts';
import { createWorkQueue, type WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { POD, type ResourceType } from '../../adapters/kube/resource-type.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { DEPLOYMENT, JOB } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL, MANAGED_BY, TARGET_CLUSTER_LABEL } from '../../resources/labels.ts';
import { type CachedBackup, readBackup } from '../../resources/read/parse-backup-resource.ts';
import { type ControllerOptions, splitKey } from '../cluster/observe/kubernetes-object-caches.ts';
import { Warnings } from '../cluster/observe/read-warning-events.ts';
import { AppliedObjects } from '../objects/applied-objects.ts';
import { CronSpread } from '../objects/cron-spread.ts';
import { LastingError } from '../objects/lasting-error.ts';
import { finishJob } from './clean-up-jobs.ts';
import type { BackupDeps, BackupOptions, Workloads } from './controller-dependencies.ts';
import { writeStatus } from './controller-dependencies.ts';
import { readDeployment, readJob, readJobPod } from './parse-jobs-and-deployments.ts';
import { planReport } from './plan-one-time-backup.ts';
import { reconcileOneTimeBackup } from './reconcile-one-time-backup.ts';
import { nowMsOf, reconcileSchedule, type ScheduleCache } from './reconcile-schedule.ts';

type BackupController = {
  /** Reconciles the schedules and the unfinished backups of the cluster `namespace/name`. */
  readonly enqueue: (cluster: string) => void;
  /** Runs until `signal` fires. */
  readonly run: (signal: AbortSignal) => Promise<void>;
};

const WORKERS = 2;
const MANAGED_SELECTOR = `app.kubernetes.io/managed-by=${MANAGED_BY},${CLUSTER_LABEL}`;

export function createBackupController(options: BackupOptions & ControllerOptions): BackupController {
  const { reader, namespaces, clock, random, onNotification } = options;
  const source = { reader, namespaces, clock, random };
  const spread = new CronSpread((key) => queue.add(key));
  const { forget, reconcile } = createReconciler(options, spread);

  const watch = <T extends OfCluster>(
    type: ResourceType,
    transform: (object: LiveObject) => T,
    labelSelector: string | undefined,
    onChange: (change: CacheChange<T>, value: T) => void,
  ) =>
    new ClusterIndex<T>(
      { ...source, type, transform, labelSelector, onNotification: (each) => onNotification(type, each) },
      onChange,
    );
  const enqueue = (cluster: string): void => {
    for (const { namespace, name, status, isSchedule } of backups.of(cluster)) {
      if (isSchedule || (status.phase !== 'Completed' && status.phase !== 'Failed')) {
        queue.add(`${namespace}/${name}`);
      }
    }
  };

  const backups = watch(ETCD_BACKUP, readBackup, undefined, (change, backup) => {
    if ('old' in change && change.old.value.uid !== ('now' in change ? change.now.value.uid : undefined)) {
      forget(change.old.value);
    }
    spread.set(change.key, 'now' in change ? validScheduleOf(backup) : undefined);
    queue.add(change.key);
    enqueue(clusterKeyOf(backup));
  });
  const jobs = watch(JOB, readJob, MANAGED_SELECTOR, (_, job) => enqueue(clusterKeyOf(job)));
  const deployments = watch(DEPLOYMENT, readDeployment, MANAGED_SELECTOR, (_, each) =>
    enqueue(clusterKeyOf(each)),
  );
  const pods = watch(POD, readJobPod, TARGET_CLUSTER_LABEL, ({ key }, pod) => {
    cleanupQueue.add(key);
    enqueue(clusterKeyOf(pod));
  });

  const work = async (key: string, signal: AbortSignal): Promise<WorkResult> => {
    const backup = backups.get(key);
    if (backup === undefined) {
      return { kind: 'done' };
    }
    const cluster = clusterKeyOf(backup);
    const workloads: Workloads = {
      backups: backups.of(cluster),
      jobs: jobs.of(cluster),
      pods: pods.of(cluster),
      deploymentOf: (name) => deployments.get(`${backup.namespace}/${name}`),
    };
    // If the backup is deleted meanwhile, this reconcile records its state again.
    const forgetIfGone = (): void => (backups.get(key)?.uid === backup.uid ? undefined : forget(backup));
    return reconcile(backup, workloads, signal).finally(forgetIfGone);
  };
  const common = { workers: WORKERS, clock, random, onNotification: options.onQueueNotification };
  const queue = createWorkQueue({ ...common, work });
  const cleanupQueue = createWorkQueue({
    ...common,
    work: async (key, signal) => {
      const pod = pods.get(key);
      return pod === undefined ? { kind: 'done' } : finishJob(options, pod, signal);
    },
  });

  return {
    enqueue,
    run: async (signal) => {
      // A Job that is not in the cache yet would count as missing. A Deployment would only be applied again.
      const synced = Promise.all([backups, jobs, pods].map(({ reflector }) => reflector.whenSynced(signal)));
      await Promise.all([
        ...[backups, jobs, deployments, pods].map(({ reflector }) => reflector.run(signal)),
        ...[queue, cleanupQueue].map((each) => synced.then(() => each.run(signal))),
      ]);
    },
  };
}

type BackupState = BackupDeps & { readonly error: LastingError; readonly cache: ScheduleCache };

/** Creates the reconcile function, and the state that is cached for each backup between reconciles. */
function createReconciler(options: BackupOptions, spread: CronSpread) {
  const { reader, clock, schedules } = options;
  const states = new Map<string, BackupState>();

  const forget = (backup: CachedBackup): void => {
    schedules.forget(clusterKeyOf(backup), backup.name);
    states.delete(backup.uid);
  };

  const reconcile = (
    backup: CachedBackup,
    workloads: Workloads,
    signal: AbortSignal,
  ): Promise<WorkResult> => {
    const state = states.get(backup.uid) ?? {
      ...options,
      applied: new AppliedObjects(options),
      warnings: new Warnings(reader, clock),
      error: new LastingError(clock),
      cache: { desired: undefined, report: undefined, problems: {} },
    };
    states.set(backup.uid, state);
    const report = (problem: BackupProblem) => reportLastingError(state, backup, problem, signal);
    return state.error.watch(reconcileBackup(state, backup, workloads, signal), report);
  };

  const reconcileBackup = async (
    state: BackupState,
    backup: CachedBackup,
    workloads: Workloads,
    signal: AbortSignal,
  ): Promise<WorkResult> => {
    if (backup.isDeleted) {
      forget(backup);
      return { kind: 'done' };
    }
    if (!backup.isSchedule) {
      return reconcileOneTimeBackup(state, backup, workloads, signal);
    }

    const { schedule: line = '' } = backup.spec;
    const schedule = spread.lineOf(`${backup.namespace}/${backup.name}`, line);
    const delayedTo = schedule === line ? undefined : schedule;
    return reconcileSchedule(
      state,
      { ...backup, spec: { ...backup.spec, schedule }, delayedTo },
      workloads,
      state.cache,
      signal,
    );
  };

  return { forget, reconcile };
}

/** The result of a finished backup stays as it is. */
async function reportLastingError(
  deps: BackupDeps,
  backup: CachedBackup,
  problem: BackupProblem,
  signal: AbortSignal,
): Promise<void> {
  const { phase = 'Pending' } = backup.status;
  const plan = planReport({ ...backup, nowMs: nowMsOf(deps) }, backup.isSchedule ? 'Failed' : phase, problem);
  if (plan.kind === 'report' && (backup.isSchedule || phase === 'Pending')) {
    await writeStatus(deps, backup, plan.status, signal);
  }
}

function validScheduleOf({ spec: { schedule, timeZone }, invalid }: CachedBackup) {
  return schedule === undefined || invalid !== undefined ? undefined : { line: schedule, timeZone };
}

type OfCluster = { readonly namespace: string; readonly cluster: string };

function clusterKeyOf({ namespace, cluster }: OfCluster): string {
  return `${namespace}/${cluster}`;
}

/** A cache of objects that is indexed by cluster, so that a change in one cluster does not scan the objects of all others. */
class ClusterIndex<T extends OfCluster> {
  readonly reflector: Reflector<T>;
  readonly #byCluster = new Map<string, Map<string, T>>();

  constructor(
    options: Omit<Parameters<typeof createReflector<T>>[0], 'onChange'>,
    onChange: (change: CacheChange<T>, value: T) => void,
  ) {
    this.reflector = createReflector({
      ...options,
      onChange: (change) => {
        this.#update(change);
        onChange(change, ('now' in change ? change.now : change.old).value);
      },
    });
  }

  /** Returns the object `namespace/name`. */
  get(key: string): T | undefined {
    return this.reflector.get(...splitKey(key))?.value;
  }

  /** Returns the objects of the cluster `namespace/name`. */
  of(cluster: string): readonly T[] {
    return [...(this.#byCluster.get(cluster)?.values() ?? [])];
  }

  #update(change: CacheChange<T>): void {
    if ('old' in change) {
      const cluster = clusterKeyOf(change.old.value);
      const objects = this.#byCluster.get(cluster);
      objects?.delete(change.key);
      if (objects?.size === 0) {
        this.#byCluster.delete(cluster);
      }
    }
    if ('now' in change) {
      const cluster = clusterKeyOf(change.now.value);
      this.#byCluster.set(
        cluster,
        (this.#byCluster.get(cluster) ?? new Map()).set(change.key, change.now.value),
      );
    }
  }
}
