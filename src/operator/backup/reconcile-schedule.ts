/** Reconciles the CronJobs, the archive and the store check of a schedule, and reports the schedule's health. */

import { createHash } from 'node:crypto';
import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { findCondition, stampCondition } from '../../cluster/status-conditions.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { backupCronJob } from '../../resources/backup/backup-job.ts';
import { STATUS_OWNERS } from '../../resources/backup/backup-job-config.ts';
import { backupRbacObjects } from '../../resources/backup/backup-rbac.ts';
import { CHECKED_ANNOTATION, checkJob, checkNameOf } from '../../resources/backup/backup-store-check-job.ts';
import { archiveDeployment, archiveNameOf } from '../../resources/backup/continuous-backup-deployment.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import { isPaused } from '../../resources/backup/resolved-backup-spec.ts';
import { drillCronJob, drillNameOf } from '../../resources/backup/restore-test-job.ts';
import { CRON_JOB, DEPLOYMENT, JOB } from '../../resources/kubernetes-resource-kinds.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { applyOwned } from './apply-owned.ts';
import type { BackupDeps, Workloads } from './controller-dependencies.ts';
import { POLL, writeStatus } from './controller-dependencies.ts';
import { isFinishedJob } from './diagnose-stuck-backup-pods.ts';
import type { BackedUpCluster, Schedule, ScheduleCache } from './observe-schedule.ts';
import { nowMsOf, observeSchedule, timesOf } from './observe-schedule.ts';
import type { CachedJob } from './parse-jobs-and-deployments.ts';
import { clusterMissing } from './plan-one-time-backup.ts';
import { removeOwnedObject } from './remove-owned.ts';
import { ARCHIVE_SILENT, backupDueMs, SILENCE_MS_MAX, scheduleProblems } from './schedule-health.ts';
import {
  currentCatalog,
  isWritten,
  lastRunOf,
  lastSuccessMsOf,
  predecessorText,
  scheduleStatusOf,
} from './schedule-status.ts';

const SLOW_POLL_MS = 30_000;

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
  return isBusy || (dueMs ?? Infinity) < nowMsOf(deps) ? POLL : { kind: 'again', afterMs: SLOW_POLL_MS };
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
    // A restore may need the ServiceAccount of the schedule before the cluster exists.
    return (
      (await applyOwned(deps, backup, backupRbacObjects({ backup }), workloads, signal)) ??
      clusterMissing(backup.spec)
    );
  }
  const resolved = { backup, cluster, settings: deps.settings };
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
  const rejection = await applyOwned(deps, backup, desired, workloads, signal);
  if (isPaused(resolved)) {
    return rejection;
  }
  const facts = await observeSchedule(deps, { backup, cluster, workloads, cache, needsCheck, check }, signal);
  cache.problems = scheduleProblems(facts);
  return rejection ?? Object.values(cache.problems).find((problem) => problem !== undefined);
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
  const object = {
    metadata: { name, namespace, uid, resourceVersion },
    ...(spec.continuous === undefined ? {} : { status: expired }),
  };
  valueOrRetry(
    `the status of EtcdBackup ${name}`,
    await deps.writer.applyStatus(ETCD_BACKUP, object, signal, STATUS_OWNERS.archive),
  );
}
