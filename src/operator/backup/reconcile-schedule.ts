/** Reconciles the CronJobs, the archive and the store check of a schedule, and reports the schedule's health. */

import { createHash } from 'node:crypto';
import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import type { CustomObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP, ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackup } from '../../api/types/etcd-backup.ts';
import { findCondition, stampCondition } from '../../cluster/status-conditions.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { backupCronJob } from '../../resources/backup/backup-job.ts';
import { STATUS_OWNERS } from '../../resources/backup/backup-job-config.ts';
import { backupRbacObjects } from '../../resources/backup/backup-rbac.ts';
import { isPaused, type ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import {
  archiveDeployment,
  archiveNameOf,
  CHECKED_ANNOTATION,
  checkJob,
  checkNameOf,
  drillCronJob,
  drillNameOf,
} from '../../resources/backup/schedule-workloads.ts';
import { CRON_JOB, DEPLOYMENT, JOB } from '../../resources/kubernetes-resource-kinds.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { isOwnedBy } from '../objects/ownership.ts';
import { type BackupDeps, POLL, type Workloads, writeStatus } from './controller-dependencies.ts';
import {
  archivePodProblem,
  failedAttemptOf,
  isFinishedJob,
  jobProblem,
  stuckObjects,
} from './diagnose-stuck-backup-pods.ts';
import {
  applyBackupObjects,
  findSingleNodeClaim,
  removeOutdatedJobs,
  removeOwnedObject,
} from './owned-objects.ts';
import type { CachedJob } from './parse-jobs-and-deployments.ts';
import { clusterMissing } from './plan-one-time-backup.ts';
import {
  ARCHIVE_SILENT,
  backupDueMs,
  type ObservedRun,
  type ScheduleFacts,
  type ScheduleProblems,
  SILENCE_MS_MAX,
  START_MS_MAX,
  scheduleProblems,
} from './schedule-health.ts';
import {
  currentCatalog,
  isWritten,
  lastRunOf,
  lastSuccessMsOf,
  predecessorText,
  scheduleStatusOf,
} from './schedule-status.ts';

/** Every change triggers a reconcile. These polls catch changes that were missed, and restore tests that did not start. */
const RESYNC_MS = 300_000;
const DRILL_POLL_MS = 30_000;

export async function reconcileSchedule(
  deps: BackupDeps,
  backup: Schedule,
  workloads: Workloads,
  cache: ScheduleCache,
  signal: AbortSignal,
): Promise<WorkResult> {
  const { namespace, name, spec, createdAtMs } = backup;
  const clusterKey = `${namespace}/${spec.clusterName}`;
  const cluster = deps.clusterOf(clusterKey);
  const problem = await applyAndCheckHealth(deps, backup, cluster, workloads, cache, signal);

  const status = scheduleStatusOf(backup, cluster, problem, nowMsOf(deps));
  const [ready] = status.conditions;
  if (spec.suspend === true) {
    deps.schedules.forget(clusterKey, name);
  } else {
    const predecessor = predecessorText(backup, cluster);
    deps.schedules.record(clusterKey, {
      name,
      createdAtMs,
      isContinuous: spec.continuous !== undefined && cluster?.isHibernated !== true,
      lastSuccessMs: lastSuccessMsOf(backup, cluster),
      lastVerifiedMs: Date.parse(backup.status.lastVerifiedTime ?? '') || undefined,
      takeover: backup.status.takeover,
      late: status.phase === 'Failed' ? ready.message : undefined,
      ...(predecessor === undefined ? {} : { predecessor }),
      ...lastRunOf(workloads.backups.filter(({ schedule }) => schedule === name).map((run) => run.status)),
    });
  }

  if (!isWritten(backup.status, status)) {
    await writeStatus(deps, backup, status, signal);
  }
  await expireArchiveStatus(deps, backup, cluster, cache, signal);

  const isBusy =
    problem !== undefined ||
    spec.continuous !== undefined ||
    workloads.jobs.some((job) => !isFinishedJob(job));
  const dueMs = cluster && backup.invalid === undefined ? backupDueMs(timesOf(backup, cluster)) : undefined;
  const untilDueMs = (dueMs ?? Infinity) - nowMsOf(deps);
  const afterMs = Math.min(untilDueMs, spec.drill === undefined ? RESYNC_MS : DRILL_POLL_MS);
  return isBusy || afterMs <= 0 ? POLL : { kind: 'again', afterMs };
}

async function applyAndCheckHealth(
  deps: BackupDeps,
  backup: Schedule,
  cluster: BackedUpCluster | undefined,
  workloads: Workloads,
  cache: ScheduleCache,
  signal: AbortSignal,
): Promise<BackupProblem | undefined> {
  if (backup.invalid !== undefined) {
    return { reason: 'SpecInvalid', message: `${backup.invalid}.` };
  }
  if (cluster === undefined) {
    cache.desired = undefined;
    await suspendIfClusterIsGone(deps, backup, signal);
    // A restore may need the ServiceAccount of the schedule before the cluster exists.
    return (
      (await applyBackupObjects(deps, backup, backupRbacObjects({ backup }), workloads, signal)) ??
      clusterMissing(backup.spec)
    );
  }

  const singleNodeClaim = await findSingleNodeClaim(deps.reader, backup.namespace, backup.spec, signal);
  const resolved = { backup, cluster, singleNodeClaim, settings: deps.settings };
  const objects = objectsOf(resolved, backup.spec.schedule);
  const digest = createHash('sha256').update(JSON.stringify(objects)).digest('base64');
  if (cache.desired?.digest !== digest) {
    await removeUndesired(deps, backup, signal);
    Object.assign(cache, { desired: { digest, sinceMs: nowMsOf(deps) }, report: undefined, problems: {} });
  }

  // The archive reports the catalog itself.
  const needsCheck =
    backup.spec.continuous === undefined &&
    !isPaused(resolved) &&
    currentCatalog(backup, cluster) === undefined;
  const desiredCheck = needsCheck ? checkJob(resolved) : undefined;
  const check = await currentCheck(deps, desiredCheck, backup, workloads, signal);
  const desired = desiredCheck === undefined ? objects : [...objects, desiredCheck];
  const rejection = await applyBackupObjects(deps, backup, desired, workloads, signal);
  if (rejection === undefined) {
    await removeOutdatedJobs(deps, backup, desired, workloads, nowMsOf(deps), signal);
  }

  if (isPaused(resolved)) {
    return rejection;
  }
  const facts = await observeSchedule(deps, { backup, cluster, workloads, cache, needsCheck, check }, signal);
  cache.problems = scheduleProblems(facts);
  return rejection ?? Object.values(cache.problems).find((problem) => problem !== undefined);
}

/** A run would otherwise wait for the next cluster of that name. The next apply resumes the CronJobs. */
async function suspendIfClusterIsGone(
  { reader, writer, childOf, applied }: BackupDeps,
  backup: CachedBackup,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, uid, spec } = backup;
  const names = [backup.name, drillNameOf(backup)];
  const marks = names.map((name) => childOf(CRON_JOB, namespace, name));
  if (marks.every((mark) => mark === undefined) || applied.isDone('suspend', marks)) {
    return;
  }
  if ((await reader.read(ETCD_CLUSTER, { namespace, name: spec.clusterName }, signal)).kind !== 'not-found') {
    return;
  }

  for (const name of names) {
    const live = valueOrRetry(`CronJob ${name}`, await reader.read(CRON_JOB, { namespace, name }, signal));
    if (live?.spec !== undefined && !live.spec.suspend && isOwnedBy(live, uid)) {
      const { labels, annotations, ownerReferences, resourceVersion } = live.metadata;
      const metadata = { namespace, name, labels, annotations, ownerReferences, resourceVersion };
      valueOrRetry(
        `CronJob ${name}`,
        await writer.apply(CRON_JOB, { metadata, spec: { ...live.spec, suspend: true } }, signal),
      );
    }
  }
  applied.markDone('suspend', marks);
}

function objectsOf(resolved: ResolvedBackup, schedule: string): readonly AppliedObject[] {
  const { continuous, drill } = resolved.backup.spec;
  return [
    ...backupRbacObjects(resolved),
    backupCronJob(resolved, schedule),
    ...(continuous === undefined ? [] : [archiveDeployment(resolved)]),
    ...(drill === undefined ? [] : [drillCronJob(resolved, drill.schedule)]),
  ];
}

async function removeUndesired(deps: BackupDeps, backup: CachedBackup, signal: AbortSignal): Promise<void> {
  if (backup.spec.continuous === undefined) {
    await removeOwnedObject(deps, DEPLOYMENT, archiveNameOf(backup), backup, signal);
  }
  if (backup.spec.drill === undefined) {
    await removeOwnedObject(deps, CRON_JOB, drillNameOf(backup), backup, signal);
  }
}

/** Returns the check Job if it is still the desired one. Any other check is removed, unless it is just completing. */
async function currentCheck(
  deps: BackupDeps,
  desired: AppliedObject | undefined,
  backup: CachedBackup,
  { jobs }: Workloads,
  signal: AbortSignal,
): Promise<CachedJob | undefined> {
  const job = jobs.find(
    ({ name, owner }) => name === checkNameOf(backup) && owner === `${ETCD_BACKUP.kind}/${backup.name}`,
  );
  if (job === undefined || job.checked === desired?.metadata.annotations?.[CHECKED_ANNOTATION]) {
    return job;
  }
  if (desired !== undefined || backup.status.catalog?.observedGeneration !== backup.generation) {
    await removeOwnedObject(deps, JOB, job.name, backup, signal);
  }
  return undefined;
}

/**
 * Expires the status of an archive that has stopped reporting, and removes the status of an archive that is no longer
 * desired.
 */
async function expireArchiveStatus(
  deps: BackupDeps,
  backup: CachedBackup,
  cluster: BackedUpCluster | undefined,
  { report }: ScheduleCache,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid, resourceVersion, spec, status } = backup;
  const archiving = findCondition(status, 'Archiving');
  const nowMs = nowMsOf(deps);
  const verdict: BackupProblem =
    cluster !== undefined && isPaused({ backup, cluster })
      ? {
          reason: 'Suspended',
          message:
            'Continuous backup is stopped while the schedule is suspended or the cluster is hibernated.',
        }
      : {
          reason: ARCHIVE_SILENT,
          message: 'The archive Pod for continuous backup has stopped reporting its progress.',
        };

  const isExpired =
    verdict.reason === 'Suspended' || (report !== undefined && nowMs - report.seenAtMs > SILENCE_MS_MAX);
  if (
    spec.continuous === undefined
      ? status.archive === undefined
      : !isExpired || archiving?.reason === verdict.reason
  ) {
    return;
  }

  const { lagSeconds: _lag, ...archive } = status.archive ?? {};
  const stopped = stampCondition(backup, { type: 'Archiving', status: 'False', ...verdict }, nowMs);
  const expired = { archive, conditions: [stopped] };

  const object: CustomObject<EtcdBackup> = {
    metadata: { name, namespace, uid, resourceVersion },
    ...(spec.continuous === undefined ? {} : { status: expired }),
  };
  valueOrRetry(
    `the status of EtcdBackup ${name}`,
    await deps.writer.applyStatus(ETCD_BACKUP, object, signal, STATUS_OWNERS.archive),
  );
}

// Gathers the facts from which the health of a schedule is derived.

/** If the schedule is spread, both `spec.schedule` and `delayedTo` have the expression on which its Jobs run. */
type Schedule = CachedBackup & {
  readonly spec: ScheduleFacts['spec'];
  readonly delayedTo?: string | undefined;
};
type BackedUpCluster = ResolvedBackup['cluster'];

type ScheduleContext = {
  readonly backup: Schedule;
  readonly cluster: BackedUpCluster;
  readonly workloads: Workloads;
  readonly cache: ScheduleCache;
  readonly needsCheck: boolean;
  readonly check: CachedJob | undefined;
};

export function nowMsOf({ clock }: Pick<BackupDeps, 'clock'>): number {
  return Date.parse(clock.timestamp());
}

function timesOf(
  backup: Schedule,
  cluster: BackedUpCluster,
): Pick<ScheduleFacts, 'spec' | 'lastSuccessMs' | 'sinceMs'> {
  // If a schedule has no backup in its current store, one is due counting from the time that store was first listed.
  const listedMs = Date.parse(currentCatalog(backup, cluster)?.time ?? '') || 0;
  return {
    spec: backup.spec,
    lastSuccessMs: lastSuccessMsOf(backup, cluster),
    sinceMs: Math.max(backup.createdAtMs, cluster.createdAtMs ?? 0, listedMs),
  };
}

async function observeSchedule(
  deps: BackupDeps,
  context: ScheduleContext,
  signal: AbortSignal,
): Promise<ScheduleFacts> {
  const { backup, cluster, workloads, cache, needsCheck, check } = context;
  const { name, namespace, status } = backup;
  const nowMs = nowMsOf(deps);
  const times = timesOf(backup, cluster);

  const jobsOf = (cronJob: string): readonly CachedJob[] =>
    workloads.jobs.filter(({ owner }) => owner === `${CRON_JOB.kind}/${cronJob}`);
  const [backups, drills] = [jobsOf(name), jobsOf(drillNameOf(backup))];
  const jobs = [...backups, ...drills, ...(check === undefined ? [] : [check])];
  const archivePods = workloads.pods.filter(
    ({ instance, job }) => instance === archiveNameOf(backup) && job === undefined,
  );
  const pods = [
    ...archivePods,
    ...workloads.pods.filter((pod) => jobs.some((job) => job.uid === pod.job?.uid)),
  ];

  const cronJob = deps.childOf(CRON_JOB, namespace, name);
  const isOverdue = nowMs - (backupDueMs(times) ?? nowMs) > START_MS_MAX / 2 && backups.every(isFinishedJob);
  const suspects = [
    ...stuckObjects(jobs, pods, nowMs),
    ...(cronJob !== undefined && isOverdue ? [{ name, uid: cronJob.uid }] : []),
  ];
  await deps.warnings.lookUp(namespace, suspects, signal);

  const ofPods = { pods, nowMs, warningOf: (each: string) => deps.warnings.of(each) };
  const runOf =
    (title: string) =>
    (job: CachedJob): ObservedRun => {
      const run = workloads.backups.find(({ jobName, isCarriedOut }) => isCarriedOut && jobName === job.name);
      const problem = jobProblem(title, job, run && failedAttemptOf(run.status), ofPods);
      return { name: job.name, createdAtMs: job.createdAtMs, isFinished: isFinishedJob(job), problem };
    };

  const time = status.archive?.reportTime;
  if (backup.spec.continuous !== undefined && (cache.report === undefined || cache.report.time !== time)) {
    cache.report = { time, seenAtMs: nowMs };
  }

  return {
    ...times,
    nowMs,
    status,
    restoreError: currentCatalog(backup, cluster)?.restoreError,
    previous: cache.problems,
    isSettling: nowMs - (cache.desired?.sinceMs ?? nowMs) < START_MS_MAX,
    backups: backups.map(runOf('The backup Job')),
    drills: drills.map(runOf('The restore test')),
    check: needsCheck ? { problem: check && runOf('The backup store check')(check).problem } : undefined,
    cronWarning: cronJob && ofPods.warningOf(cronJob.uid)?.message,
    archivePod: archivePodProblem(workloads.deploymentOf(archiveNameOf(backup)), {
      ...ofPods,
      pods: archivePods,
    }),
    archiveSilentMs: nowMs - (cache.report?.seenAtMs ?? nowMs),
  };
}

/**
 * The cached state of a schedule. After an operator restart, an archive that has stopped reporting is noticed up to a
 * minute later.
 */
export type ScheduleCache = {
  /** A digest of the desired objects, and the time when they last changed. */
  desired: { readonly digest: string; readonly sinceMs: number } | undefined;
  /** The last `reportTime` of the archive, and when the operator first saw it. The two clocks may differ. */
  report: { readonly time: string | undefined; readonly seenAtMs: number } | undefined;
  problems: Partial<ScheduleProblems>;
};
