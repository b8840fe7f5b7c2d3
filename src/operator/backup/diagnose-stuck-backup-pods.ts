/** Derives, from its Pods and from Warning Events, why a Job or an archive makes no progress. */

import type { KubeMetadata } from '../../adapters/kube/kubernetes-models.ts';
import type { BackupProblem, BackupReason } from '../../api/backup-reasons.ts';
import { asExternalReason } from '../../api/condition-reasons.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { POD_SETTINGS_ANNOTATION } from '../../resources/backup/job-pod.ts';
import type { StuckObject } from '../cluster/observe/read-warning-events.ts';
import type { CachedDeployment, CachedJob, CachedJobPod } from './parse-jobs-and-deployments.ts';

/** Returns the newest Warning about the object with this UID. */
type WarningOf = (uid: string) => Problem | undefined;

/** A Pod may be unschedulable briefly while its volume is created. */
const SETTLE_MS = 25_000;

type PodContext = {
  readonly pods: readonly CachedJobPod[];
  readonly warningOf: WarningOf;
  readonly nowMs: number;
};

export function isFinishedJob({ failure, isComplete }: Pick<CachedJob, 'failure' | 'isComplete'>): boolean {
  return isComplete || failure !== undefined;
}

/** Returns whether a Job has outdated Pod settings, and no Pod that runs. The earlier settings may be why it has none. */
export function isUnstartedAndOutdated(
  job: CachedJob,
  pods: readonly CachedJobPod[],
  desired: { readonly metadata?: Pick<KubeMetadata, 'annotations'> | undefined } | undefined,
): boolean {
  const digest = desired?.metadata?.annotations?.[POD_SETTINGS_ANNOTATION];
  return (
    digest !== undefined &&
    (job.podSettings ?? digest) !== digest &&
    !isFinishedJob(job) &&
    pods.every((pod) => pod.job?.uid !== job.uid || pod.phase === 'Pending' || pod.phase === 'Failed')
  );
}

/** Returns the objects whose Events may say why they are stuck: Jobs without a Pod, and Pods that do not start. */
export function stuckObjects(
  jobs: readonly CachedJob[],
  pods: readonly CachedJobPod[],
  nowMs: number,
): readonly StuckObject[] {
  return [
    ...jobs.filter((job) => !isFinishedJob(job) && !pods.some((pod) => pod.job?.uid === job.uid)),
    ...pods.filter(({ phase, obstacle }) => phase === 'Pending' && obstacle === undefined),
  ].filter(({ createdAtMs }) => nowMs - createdAtMs > SETTLE_MS);
}

/**
 * Returns why a Job makes no progress. `reported` is the last error that the Job wrote into the status of its
 * EtcdBackup.
 */
export function jobProblem(
  title: string,
  job: CachedJob,
  reported: BackupProblem | undefined,
  context: PodContext,
): BackupProblem | undefined {
  if (job.isComplete) {
    return undefined;
  }
  const subject = `${title} ${job.name}`;
  const pods = context.pods.filter((pod) => pod.job?.uid === job.uid);
  const warning = pods.length === 0 && reported === undefined ? context.warningOf(job.uid) : undefined;
  const jobFailure: BackupProblem | undefined =
    job.failure === undefined ? undefined : { reason: 'JobFailed', message: job.failure };
  return (
    podsProblem(subject, { ...context, pods }) ??
    cannotStart(subject, job.failure === undefined ? warning : undefined) ??
    hasFailed(subject, reported ?? jobFailure)
  );
}

export function archivePodProblem(
  deployment: CachedDeployment | undefined,
  context: PodContext,
): BackupProblem | undefined {
  const subject = 'The archive Pod for continuous backup';
  const pods = context.pods.filter(
    ({ isDeleted, phase }) => !isDeleted && phase !== 'Failed' && phase !== 'Succeeded',
  );
  const failure =
    pods.length === 0 && deployment?.failure !== undefined
      ? { reason: 'FailedCreate', message: deployment.failure }
      : undefined;
  return podsProblem(subject, { ...context, pods }) ?? cannotStart(subject, failure);
}

/** Returns the problem of the newest Pod that has one. */
function podsProblem(subject: string, { pods, warningOf, nowMs }: PodContext): BackupProblem | undefined {
  return pods
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs)
    .map(({ uid, phase, obstacle, exit, lastExit, createdAtMs }) => {
      const isEarly = obstacle?.reason === 'Unschedulable' && nowMs - createdAtMs <= SETTLE_MS;
      const crash = obstacle?.reason === 'CrashLoopBackOff' ? lastExit?.problem : undefined;
      const podFailure =
        phase === 'Failed' && obstacle !== undefined
          ? { reason: asExternalReason(obstacle.reason), message: obstacle.message }
          : undefined;
      const failure =
        phase === 'Failed' && obstacle?.reason !== 'PodFailed' ? podFailure : (exit?.problem ?? crash);
      return (
        hasFailed(subject, failure ?? podFailure) ??
        cannotStart(subject, isEarly ? undefined : (obstacle ?? warningOf(uid)))
      );
    })
    .find((problem) => problem !== undefined);
}

function hasFailed(subject: string, cause: BackupProblem | undefined): BackupProblem | undefined {
  return cause && { reason: cause.reason, message: `${subject} failed: ${sentenceOf(cause.message)}` };
}

function cannotStart(subject: string, cause: Problem | undefined): BackupProblem | undefined {
  return cause && { reason: 'PodWaits', message: `${subject} cannot start: ${sentenceOf(cause.message)}` };
}

export function sentenceOf(text: string): string {
  return text.trim().replace(/\.*$/, '.');
}

/** These reasons name no cause: the Job is still running, or it exited without reporting an error. */
const WITHOUT_CAUSE: ReadonlySet<string> = new Set<BackupReason>(['Running', 'JobFailed']);

/** Returns why the last backup attempt failed, or undefined if no cause was reported. */
export function failedAttemptOf({ conditions = [] }: EtcdBackupStatus): BackupProblem | undefined {
  const failed = conditions.find(
    ({ type, status, reason }) => type === 'Ready' && status === 'False' && !WITHOUT_CAUSE.has(reason),
  );
  return failed && { reason: asExternalReason(failed.reason), message: failed.message };
}
