/** Reads the state of backup and restore Jobs, their Pods and archive Deployments, and the parts that are cached. */

import * as v from 'valibot';
import type {
  ContainerState,
  Deployment,
  Job,
  LiveObject,
  Pod,
} from '../../adapters/kube/kubernetes-models.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import { asExternalReason } from '../../api/condition-reasons.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { POD_SETTINGS_ANNOTATION } from '../../resources/backup/job-pod.ts';
import { CHECKED_ANNOTATION } from '../../resources/backup/schedule-workloads.ts';
import { JOB } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL, TARGET_CLUSTER_LABEL } from '../../resources/labels.ts';
import { findPodProblem } from '../../resources/read/why-pod-is-not-running.ts';
import { type VersionMark, versionMarkOf } from '../objects/applied-objects.ts';

type CachedObject = {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The name of the cluster that the object belongs to. */
  readonly cluster: string;
  readonly createdAtMs: number;
};

export type CachedJob = CachedObject & {
  /** Kind and name of its owner, such as `CronJob/nightly`. */
  readonly owner: string;
  readonly ownerUid: string | undefined;
  /** Set once Kubernetes has stopped retrying. */
  readonly failure: string | undefined;
  readonly isComplete: boolean;
  /** The value of `CHECKED_ANNOTATION`. */
  readonly checked: string | undefined;
  /** The value of `POD_SETTINGS_ANNOTATION`. */
  readonly podSettings?: string | undefined;
};

/** How the main container of a Pod exited. `problem` is undefined for exit code 0. */
type Exit = { readonly code: number; readonly atMs: number; readonly problem: BackupProblem | undefined };

export type CachedJobPod = CachedObject & {
  readonly instance: string;
  readonly job: { readonly name: string; readonly uid: string } | undefined;
  readonly phase: string;
  readonly isDeleted: boolean;
  /** When the grace period of a deleted Pod ends. */
  readonly endsByMs?: number;
  /** Why Kubernetes cannot run the Pod, according to its status. */
  readonly obstacle: Problem | undefined;
  readonly exit: Exit | undefined;
  /** The exit before the container's current restart. */
  readonly lastExit: Exit | undefined;
  readonly hasWorkVolume: boolean;
};

export type CachedDeployment = VersionMark & {
  readonly namespace: string;
  readonly cluster: string;
  readonly failure: string | undefined;
};

function identityOf({ metadata }: LiveObject, clusterLabel: string): CachedObject {
  const { name, namespace = '', uid, labels, creationTimestamp = '' } = metadata;
  return {
    name,
    namespace,
    uid,
    cluster: labels?.[clusterLabel] ?? '',
    createdAtMs: Date.parse(creationTimestamp),
  };
}

export function readJob(object: LiveObject<Job>): CachedJob {
  const { annotations, ownerReferences: [owner] = [] } = object.metadata;
  return {
    ...identityOf(object, CLUSTER_LABEL),
    owner: `${owner?.kind}/${owner?.name}`,
    ownerUid: owner?.uid,
    failure: failureOf(object),
    isComplete: isComplete(object),
    checked: annotations?.[CHECKED_ANNOTATION],
    podSettings: annotations?.[POD_SETTINGS_ANNOTATION],
  };
}

export function readDeployment(object: LiveObject<Deployment>): CachedDeployment {
  const cluster = object.metadata.labels?.[CLUSTER_LABEL] ?? '';
  return {
    ...versionMarkOf(object),
    namespace: object.metadata.namespace ?? '',
    cluster,
    failure: trueConditionOf(object, 'ReplicaFailure')?.message,
  };
}

const reportSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    reason: v.pipe(v.string(), v.regex(/^[A-Za-z0-9]+$/), v.transform(asExternalReason)),
    message: v.string(),
  }),
);

export function readJobPod(object: LiveObject<Pod>): CachedJobPod {
  const { labels = {}, ownerReferences, deletionTimestamp } = object.metadata;
  const { spec, status } = object;
  const main = status?.containerStatuses?.find((each) => each.name === labels['app.kubernetes.io/component']);
  const job = ownerReferences?.find(({ kind }) => kind === JOB.kind);
  return {
    ...identityOf(object, TARGET_CLUSTER_LABEL),
    job: job && { name: job.name, uid: job.uid },
    instance: labels['app.kubernetes.io/instance'] ?? '',
    phase: status?.phase ?? 'Pending',
    isDeleted: deletionTimestamp !== undefined,
    ...(deletionTimestamp && { endsByMs: Date.parse(deletionTimestamp) }),
    obstacle: status == null ? undefined : findPodProblem(status),
    exit: exitOf(main?.state),
    lastExit: exitOf(main?.lastState),
    hasWorkVolume: spec?.volumes?.some(({ ephemeral }) => ephemeral !== undefined) === true,
  };
}

function exitOf(state: ContainerState | undefined): Exit | undefined {
  if (state?.terminated == null) {
    return undefined;
  }
  const { exitCode: code, reason, message, finishedAt } = state.terminated;
  const report = v.safeParse(reportSchema, message);
  const otherwise: BackupProblem =
    reason === 'OOMKilled'
      ? { reason, message: 'its container ran out of memory; raise the memory limit in resources.' }
      : {
          reason: 'PodFailed',
          message: `its container exited with code ${code}: ${message?.trim().slice(-300) || 'see its log'}`,
        };
  return {
    code,
    atMs: Date.parse(finishedAt ?? '') || 0,
    problem: code === 0 ? undefined : report.success ? report.output : otherwise,
  };
}

/** Returns why the Job failed, once Kubernetes has stopped retrying it (batch/v1 JobCondition). */
export function failureOf(job: Job): string | undefined {
  const failed = trueConditionOf(job, 'Failed');
  return failed === undefined ? undefined : (failed.message ?? 'Kubernetes reported no reason');
}

export function isComplete(job: Job): boolean {
  return trueConditionOf(job, 'Complete') !== undefined;
}

function trueConditionOf({ status }: Job | Deployment, type: string) {
  return status?.conditions?.find((condition) => condition.type === type && condition.status === 'True');
}

/** Returns why a Pod cannot run. Failed Pods are skipped, because they report their own error and are replaced. */
export function obstacleIn(pods: readonly Pod[]): string | undefined {
  for (const { status } of pods) {
    const problem = status == null || status.phase === 'Failed' ? undefined : findPodProblem(status);
    if (problem !== undefined) {
      return `${problem.reason}: ${problem.message}`;
    }
  }
  return undefined;
}
