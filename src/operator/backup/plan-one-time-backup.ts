/** Decides the next step for an EtcdBackup without a schedule. */

import type { BackupProblem } from '../../api/backup-reasons.ts';
import { parseDurationMs } from '../../api/parse-duration.ts';
import type { BackupPhase, EtcdBackupSpec, EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { findCondition, stampCondition } from '../../cluster/status-conditions.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { failedAttemptOf, sentenceOf } from './diagnose-stuck-backup-pods.ts';
import type { CachedJob } from './parse-jobs-and-deployments.ts';

export type ObservedBackup = Pick<
  CachedBackup,
  'createdAtMs' | 'generation' | 'spec' | 'invalid' | 'status'
> & {
  /** The wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
  readonly job: Pick<CachedJob, 'failure' | 'isComplete'> | undefined;
  /** Why its Job cannot be created, cannot start, or has failed. */
  readonly problem: BackupProblem | undefined;
  /** Whether a schedule's Job created this object, and therefore takes the backup itself. */
  readonly isCarriedOut: boolean;
  /** Undefined if the cluster cannot be backed up yet. */
  readonly cluster: ResolvedBackup['cluster'] | undefined;
};

type BackupPlan =
  /** The backup has finished. `deleteAtMs` is when its `ttl` expires. */
  | { readonly kind: 'finished'; readonly deleteAtMs?: number }
  | { readonly kind: 'wait' }
  | { readonly kind: 'report'; readonly status: EtcdBackupStatus }
  | { readonly kind: 'start'; readonly cluster: ResolvedBackup['cluster'] }
  | { readonly kind: 'delete' };

/** The cache of Jobs may lag behind that of EtcdBackups. */
const JOB_SEEN_MS_MAX = 60_000;

export function planBackup(observed: ObservedBackup): BackupPlan {
  const { spec, status, job, cluster, problem, nowMs } = observed;
  if (status.phase === 'Completed' || status.phase === 'Failed') {
    return planExpiry(spec, status, nowMs);
  }
  if (observed.invalid !== undefined) {
    return planReport(observed, 'Failed', { reason: 'SpecInvalid', message: `${observed.invalid}.` });
  }

  if (job?.failure !== undefined) {
    const cause: BackupProblem = problem ?? { reason: 'JobFailed', message: sentenceOf(job.failure) };
    return planReport(observed, 'Failed', {
      ...cause,
      message: `${cause.message} Kubernetes has stopped retrying.`,
    });
  }
  const isJobGone =
    job === undefined && observed.isCarriedOut && nowMs - observed.createdAtMs > JOB_SEEN_MS_MAX;
  if (job?.isComplete === true || isJobGone) {
    const message =
      `The Job exited without storing a backup. ${failedAttemptOf(status)?.message ?? ''}`.trim();
    return planReport(observed, 'Failed', { reason: 'JobFailed', message });
  }
  if (job === undefined && !observed.isCarriedOut) {
    return cluster === undefined
      ? planReport(observed, 'Pending', clusterMissing(spec))
      : { kind: 'start', cluster };
  }
  // A Pod that has started reports its errors itself.
  return problem !== undefined && (problem.reason === 'PodWaits' || status.phase !== 'Running')
    ? planReport(observed, 'Pending', problem)
    : { kind: 'wait' };
}

export function clusterMissing({ clusterName }: EtcdBackupSpec): BackupProblem {
  const message = `The EtcdCluster ${clusterName} does not exist in this namespace, or has not formed yet. Backups start once it has formed.`;
  return { reason: 'ClusterMissing', message };
}

/** Plans the deletion of the object after its `ttl`. The stored backup is not deleted. */
function planExpiry({ ttl }: EtcdBackupSpec, status: EtcdBackupStatus, nowMs: number): BackupPlan {
  if (ttl === undefined || status.completionTime === undefined) {
    return { kind: 'finished' };
  }
  const deleteAtMs = Date.parse(status.completionTime) + parseDurationMs(ttl);
  return nowMs >= deleteAtMs ? { kind: 'delete' } : { kind: 'finished', deleteAtMs };
}

/** Returns a status update, or no action if the status already matches. */
export function planReport(
  { generation, status, nowMs }: Pick<ObservedBackup, 'generation' | 'status' | 'nowMs'>,
  phase: BackupPhase,
  { reason, message }: BackupProblem,
): BackupPlan {
  const current = findCondition(status, 'Ready');
  if (status.phase === phase && current?.reason === reason && current.message === message) {
    return { kind: 'wait' };
  }
  const ready = { type: 'Ready', status: 'False', reason, message } as const;
  const condition = stampCondition({ generation, status }, ready, nowMs);
  return { kind: 'report', status: { phase, conditions: [condition], observedGeneration: generation } };
}
