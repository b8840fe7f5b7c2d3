import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { backupJob } from '../../resources/backup/backup-job.ts';
import { backupRbacObjects } from '../../resources/backup/backup-rbac.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { deleteOrRetry } from '../objects/ownership.ts';
import type { BackupDeps, Workloads } from './controller-dependencies.ts';
import { POLL, writeStatus } from './controller-dependencies.ts';
import { failedAttemptOf, jobProblem, stuckObjects } from './diagnose-stuck-backup-pods.ts';
import { applyBackupObjects, findSingleNodeClaim, removeOutdatedJobs } from './owned-objects.ts';
import { planBackup, planReport } from './plan-one-time-backup.ts';
import { nowMsOf } from './reconcile-schedule.ts';

/** Starts the Job of an EtcdBackup without a schedule, and reports what that Job cannot report itself. */
export async function reconcileOneTimeBackup(
  deps: BackupDeps,
  backup: CachedBackup,
  workloads: Workloads,
  signal: AbortSignal,
): Promise<WorkResult> {
  const { namespace, uid, spec, status } = backup;
  const nowMs = nowMsOf(deps);

  const job = workloads.jobs.find(
    (each) => each.name === backup.jobName && (backup.isCarriedOut || each.ownerUid === uid),
  );
  const pods = workloads.pods.filter((pod) => job !== undefined && pod.job?.uid === job.uid);
  await deps.warnings.lookUp(namespace, stuckObjects(job ? [job] : [], pods, nowMs), signal);
  const warningOf = (each: string) => deps.warnings.of(each);
  const reported = status.phase === 'Running' ? failedAttemptOf(status) : undefined;
  const problem = job && jobProblem('The backup Job', job, reported, { pods, nowMs, warningOf });

  const cluster = deps.clusterOf(`${namespace}/${spec.clusterName}`);
  let plan = planBackup({ ...backup, nowMs, job, problem, cluster });
  if (problem !== undefined && cluster !== undefined && plan.kind !== 'finished') {
    await removeOutdatedJobs(
      deps,
      backup,
      await objectsOf(deps, backup, cluster, signal),
      workloads,
      nowMsOf(deps),
      signal,
    );
  }
  if (plan.kind === 'start') {
    const objects = await objectsOf(deps, backup, plan.cluster, signal);
    const rejection = await applyBackupObjects(deps, backup, objects, workloads, signal);
    plan =
      rejection === undefined ? { kind: 'wait' } : planReport({ ...backup, nowMs }, 'Pending', rejection);
  }

  if (plan.kind === 'report') {
    await writeStatus(deps, backup, plan.status, signal);
  } else if (plan.kind === 'delete') {
    await deleteOrRetry(deps, ETCD_BACKUP, backup, signal);
  } else if (plan.kind === 'finished') {
    // A timer cannot be longer than 24 days.
    return plan.deleteAtMs === undefined
      ? { kind: 'done' }
      : { kind: 'again', afterMs: Math.min(plan.deleteAtMs - nowMs, 86_400_000) };
  }
  return POLL;
}

async function objectsOf(
  { reader, settings }: BackupDeps,
  backup: CachedBackup,
  cluster: ResolvedBackup['cluster'],
  signal: AbortSignal,
): Promise<readonly AppliedObject[]> {
  const singleNodeClaim = await findSingleNodeClaim(reader, backup.namespace, backup.spec, signal);
  const resolved = { backup, cluster, singleNodeClaim, settings };
  return [...backupRbacObjects(resolved), backupJob(resolved)];
}
