/** Starts, observes and removes the Job of a restore. */

import * as v from 'valibot';
import { failureText, valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { Job, LiveObject, Pod, PodCondition } from '../../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../../adapters/kube/list-all-pages.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import type { RestoredData } from '../../api/types/etcd-restore.ts';
import { etcdIdOfHex } from '../../model/member.ts';
import type { JobFacts, Progress } from '../../model/restore/state-machine-types.ts';
import { REPLACES_MAX, replacesSchema, type Transaction } from '../../model/restore-progress-record.ts';
import { REVISION_MARGIN } from '../../model/restore-revision-bump.ts';
import { appliedKindOf, JOB } from '../../resources/kubernetes-resource-kinds.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import {
  type ResolvedRestore,
  restoreJob,
  restoreJobNameOf,
  restoreMetadata,
  restoreObjects,
  TARGET_ANNOTATION,
  targetDigestOf,
} from '../../resources/restore/restore-job.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { isUnstartedAndOutdated, stuckObjects } from '../backup/diagnose-stuck-backup-pods.ts';
import { findSingleNodeClaim } from '../backup/owned-objects.ts';
import {
  failureOf,
  isComplete,
  obstacleIn,
  readJob,
  readJobPod,
} from '../backup/parse-jobs-and-deployments.ts';
import { readNewestWarning } from '../cluster/observe/read-warning-events.ts';
import { applyOwned, isNameTaken } from '../objects/applied-objects.ts';
import { deleteOrRetry, hasSameOwner, isOwnedBy } from '../objects/ownership.ts';
import type { RestoreDeps } from './controller-dependencies.ts';

type JobSubject = {
  readonly restore: CachedRestore;
  readonly active: Pick<Transaction, 'cutover'>;
  readonly resolved: ResolvedRestore | string;
  readonly nowMs: number;
};

/** A Job creates one Pod for each attempt. */
const PODS_PER_PAGE = 20;

/** A Pod replaces its predecessor's report within seconds of starting. */
const FIRST_REPORT_MS_MAX = 120_000;

const AWAITING_REPORT =
  'The Pod of the restore Job is running, but has not reported yet. If this persists, check that it can reach the API server. ' +
  'If the namespace denies traffic by default, set spec.security.networkPolicy of the EtcdCluster to true, and delete the Job, which is then created again. ' +
  'If the EtcdCluster does not exist yet, set that field in its template, and start another restore.';

export async function observeRestoreJob(
  { reader }: RestoreDeps,
  subject: JobSubject,
  signal: AbortSignal,
): Promise<JobFacts> {
  const { restore } = subject;
  const { namespace } = restore;
  const name = restoreJobNameOf(restore.name);
  const job = valueOrRetry(`Job ${name}`, await reader.read(JOB, { namespace, name }, signal));
  if (job === undefined || !isJobOf(restore, job)) {
    return { kind: 'absent' };
  }
  if (isObsolete(job, subject)) {
    return { kind: 'obsolete' };
  }

  const report = restore.status.job;
  if (report?.isPermanent === true) {
    return { kind: 'failed', failure: report };
  }
  const failure = failureOf(job);
  if (failure !== undefined) {
    const message = `The restore Job failed: ${failure}. ${report?.message ?? ''}`.trim();
    return {
      kind: 'failed',
      failure: { reason: report?.isError === true ? report.reason : 'JobFailed', message },
    };
  }

  const query = { namespace, labelSelector: `job-name=${name}`, limit: PODS_PER_PAGE };
  const pods = valueOrRetry(`the Pods of Job ${name}`, await listAllPages(reader, POD, query, signal)) ?? [];
  const own = pods.filter((pod) => isOwnedBy(pod, job.metadata.uid));
  if (
    isReportOverwritten(subject, own) ||
    (await waitsWithEarlierSettings(reader, subject, job, own, signal))
  ) {
    return { kind: 'obsolete' };
  }

  // Only an Event says that a quota or a policy has denied the Pod, or that a volume cannot be mounted.
  const [stuck] = stuckObjects([readJob(job)], own.map(readJobPod), subject.nowMs);
  const warning =
    stuck && (await readNewestWarning(reader, namespace, stuck.uid, Number.NEGATIVE_INFINITY, signal));
  return progressOf(restore, own, warning?.message);
}

async function waitsWithEarlierSettings(
  reader: RestoreDeps['reader'],
  { resolved }: JobSubject,
  job: LiveObject<Job>,
  pods: readonly LiveObject<Pod>[],
  signal: AbortSignal,
): Promise<boolean> {
  if (typeof resolved === 'string' || pods.some(({ status }) => status?.phase === 'Running')) {
    return false;
  }
  const singleNodeClaim = await findSingleNodeClaim(
    reader,
    resolved.restore.namespace,
    resolved.store,
    signal,
  );
  return isUnstartedAndOutdated(
    readJob(job),
    pods.map(readJobPod),
    restoreJob({ ...resolved, singleNodeClaim }),
  );
}

/** A Pod that is terminating can overwrite the report of its successor, which does not report again. */
function isReportOverwritten({ restore, nowMs }: JobSubject, pods: readonly LiveObject<Pod>[]): boolean {
  const author = restore.status.data?.podUID;
  const running = pods.flatMap((pod) => {
    const ready = readyConditionOf(pod);
    return ready === undefined
      ? []
      : [{ uid: pod.metadata.uid, readyMs: nowMs - Date.parse(ready.lastTransitionTime ?? '') }];
  });
  return (
    author !== undefined &&
    running.every(({ uid }) => uid !== author) &&
    running.some(({ readyMs }) => readyMs > FIRST_REPORT_MS_MAX)
  );
}

function isObsolete(job: LiveObject<Job>, { restore, active, resolved }: JobSubject): boolean {
  const target = job.metadata.annotations?.[TARGET_ANNOTATION];
  // A Job of format 1 has no annotation. Once its data is offered to the seed, it may keep serving.
  const isForAnotherTarget =
    target === undefined
      ? active.cutover === undefined
      : typeof resolved !== 'string' && target !== targetDigestOf(resolved);
  const isDeleting = job.metadata.deletionTimestamp !== undefined;
  return !isOwnedBy(job, restore.uid) || isForAnotherTarget || isComplete(job) || isDeleting;
}

/** The Job's report in the status counts only while the Pod that wrote it is running. */
function progressOf(
  { status }: CachedRestore,
  pods: readonly LiveObject<Pod>[],
  warning: string | undefined,
): JobFacts {
  const { data, job: report } = status;
  if (data !== undefined && pods.some((pod) => isServing(pod, data))) {
    const clusterId = etcdIdOfHex(data.clusterID ?? '');
    const { url, listSha256, bytes = 0, revision = status.restoredRevision ?? 0 } = data;
    const { startRevision = revision + REVISION_MARGIN } = data;
    const replaces = v.safeParse(replacesSchema, data.replaces);
    const prepared = {
      revision,
      startRevision,
      bytes,
      ...(clusterId === undefined ? {} : { clusterId }),
      ...(data.history === undefined ? {} : { parent: data.history }),
      ...(replaces.success && { replaces: replaces.output.slice(-REPLACES_MAX) }),
    };
    // A Job of an earlier release reports no selection.
    const selection =
      data.selection ?? (data.history === undefined ? undefined : { history: data.history, revision });
    return { kind: 'serving', url, listSha256, data: prepared, summary: report?.message ?? '', selection };
  }

  return workingProgressOf(status, pods, warning);
}

function workingProgressOf(
  status: CachedRestore['status'],
  pods: readonly LiveObject<Pod>[],
  warning: string | undefined,
): JobFacts {
  const { data, job: report } = status;
  const working = (reason: string, message: string): JobFacts => ({
    kind: 'working',
    progress: { reason, message },
    selection: status.selection,
  });
  const obstacle = obstacleIn(pods) ?? warning;
  if (obstacle !== undefined) {
    return working('PodWaits', `The Pod of the restore Job cannot run: ${obstacle}`);
  }
  if (report?.isError === true) {
    return working(report.reason, `${report.message} The Job will retry.`);
  }
  if (data === undefined && report !== undefined) {
    return working(report.reason, report.message);
  }

  // A Pod that cannot reach the API server reports only in its termination message, which is deleted with a work volume.
  const exit = report ? undefined : pods.map((pod) => readJobPod(pod).exit?.problem).find(Boolean);
  if (exit !== undefined) {
    return working('PodWaits', `The restore Job failed, and will retry: ${exit.message}`);
  }
  const isRunning = pods.some((pod) => readyConditionOf(pod) !== undefined);
  return working('PodWaits', isRunning ? AWAITING_REPORT : 'Waiting for a Pod of the restore Job to start.');
}

function isServing(pod: LiveObject<Pod>, { podUID, url }: RestoredData): boolean {
  const { phase, podIP } = pod?.status ?? {};
  const isAuthor =
    podUID === undefined ? url.includes(`//${urlHostOf(podIP ?? '')}:`) : podUID === pod.metadata.uid;
  return isAuthor && phase === 'Running' && readyConditionOf(pod) !== undefined;
}

/** Returns undefined if the Pod is terminating or not ready. Kubernetes clears Ready when the node stops responding. */
function readyConditionOf(pod: LiveObject<Pod>): PodCondition | undefined {
  return pod.metadata.deletionTimestamp === undefined
    ? pod?.status?.conditions?.find(({ type, status }) => type === 'Ready' && status === 'True')
    : undefined;
}

function isJobOf(restore: CachedRestore, job: LiveObject<Job>): boolean {
  return hasSameOwner(job, {
    metadata: restoreMetadata({ restore, cluster: { name: restore.spec.clusterName } }),
  });
}

/** Creates the Job. Returns the progress of the restore. */
export async function startJob(
  deps: RestoreDeps,
  resolved: ResolvedRestore | string | undefined,
  signal: AbortSignal,
): Promise<Progress> {
  if (typeof resolved !== 'object') {
    return resolved === undefined ? STARTING_JOB : { reason: 'PodWaits', message: resolved };
  }

  const singleNodeClaim = await findSingleNodeClaim(
    deps.reader,
    resolved.restore.namespace,
    resolved.store,
    signal,
  );
  for (const object of restoreObjects({ ...resolved, singleNodeClaim })) {
    const outcome = await applyOwned(deps, appliedKindOf(object), object, signal);
    if (outcome.kind !== 'done') {
      const message = `Failed to create ${object.kind} ${object.metadata.name}: ${failureText(outcome)}. Retrying.`;
      return { reason: isNameTaken(outcome) ? 'NameTaken' : 'PodWaits', message };
    }
  }
  return STARTING_JOB;
}

export const STARTING_JOB: Progress = { reason: 'PodWaits', message: 'Starting the restore Job.' };

/** Removes the Job, and with its Pods their work volumes. The cause of a failure is in the status by then. */
export async function stopJob(deps: RestoreDeps, restore: CachedRestore, signal: AbortSignal): Promise<void> {
  const place = { namespace: restore.namespace, name: restoreJobNameOf(restore.name) };
  const job = valueOrRetry(`Job ${place.name}`, await deps.reader.read(JOB, place, signal));
  if (job !== undefined && isJobOf(restore, job)) {
    await deleteOrRetry(deps, JOB, { ...place, uid: job.metadata.uid }, signal, {
      propagation: 'Background',
    });
  }
}
