/** Gathers the facts from which the health of a schedule is derived. */

import { archiveNameOf } from '../../resources/backup/continuous-backup-deployment.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import { drillNameOf } from '../../resources/backup/restore-test-job.ts';
import { CRON_JOB } from '../../resources/kubernetes-resource-kinds.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import type { BackupDeps, Workloads } from './controller-dependencies.ts';
import { archivePodProblem, isFinishedJob, jobProblem, stuckObjects } from './diagnose-stuck-backup-pods.ts';
import { failedAttemptOf } from './last-backup-failure-cause.ts';
import type { CachedJob } from './parse-jobs-and-deployments.ts';
import type { ObservedRun, ScheduleFacts, ScheduleProblems } from './schedule-health.ts';
import { backupDueMs, START_MS_MAX } from './schedule-health.ts';
import { currentCatalog, lastSuccessMsOf } from './schedule-status.ts';

export type Schedule = CachedBackup & { readonly spec: ScheduleFacts['spec'] };
export type BackedUpCluster = ResolvedBackup['cluster'];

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

export function timesOf(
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

export async function observeSchedule(
  deps: BackupDeps,
  context: ScheduleContext,
  signal: AbortSignal,
): Promise<ScheduleFacts> {
  const { backup, cluster, workloads, cache, needsCheck, check } = context;
  const { name, namespace, uid, status } = backup;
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
  await deps.warnings.lookUp(uid, namespace, suspects, signal);
  const ofPods = { pods, nowMs, warningOf: (each: string) => deps.warnings.of(uid, each) };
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
