/**
 * Lets a Job of the chart end itself, because no operator does so. A sidecar that an add-on has injected keeps the Pod
 * running after the task, which would block Helm or the schedule.
 */

import type { JobSpec, KubeMetadata } from '../adapters/kube/kubernetes-models.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import type { Annotations } from '../api/types/kubernetes.ts';
import { isPermanent } from '../jobs/job-runtime/job-errors.ts';
import { type JobEnvironment, openJobApi } from '../jobs/job-runtime/status-writer.ts';
import { JOB_FAILURE_ANNOTATION } from '../resources/chart-annotation.ts';
import { JOB } from '../resources/kubernetes-resource-kinds.ts';
import { pause } from '../runtime/abort-signals.ts';
import { errorText } from '../runtime/error-text.ts';
import type { Logger } from '../runtime/logger.ts';
import { POD_NAME_VARIABLE } from './config.ts';
import { type ChartContext, mustSucceed, openChartContext, readObject } from './job-context.ts';

/** Undefined if the task has succeeded. */
type TaskFailure = { readonly message: string; readonly isPermanent: boolean } | undefined;

type Task = (environment: JobEnvironment, logger: Logger, signal: AbortSignal) => Promise<void>;

/** The attempts outlast a restart of the API server. */
const ATTEMPTS_MAX = 6;
const RETRY_MS = 5_000;

/**
 * How long a task waits for SIGTERM after it has completed its Job. If it exits just as the kubelet stops it,
 * containerd's stop fails, and the kubelet leaves native sidecars running for the entire grace period.
 */
const STOP_MS_MAX = 10_000;

/** Returns a task that ends its Job after `task`. Kubernetes itself handles a Pod that is being deleted. */
export function thenEndJob(task: Task): Task {
  return async (environment, logger, signal) => {
    const end = async (failure: TaskFailure): Promise<void> => {
      await using context = openChartContext(environment, logger);
      for (let attempt = 0; attempt < ATTEMPTS_MAX && !signal.aborted; attempt++) {
        try {
          return await endJob(context, failure, signal);
        } catch (error) {
          logger.warn(errorText(error));
          await pause(RETRY_MS, signal);
        }
      }
    };

    await task(environment, logger, signal).catch(async (error: unknown) => {
      await end({ message: errorText(error), isPermanent: isPermanent(error) });
      throw error;
    });
    await end(undefined);
  };
}

type OwnJobContext = Pick<ChartContext, 'api' | 'config' | 'environment'>;

async function findOwnJob(context: OwnJobContext, signal: AbortSignal) {
  const podName = context.environment[POD_NAME_VARIABLE];
  const pod = podName === undefined ? undefined : await readObject(context, POD, podName, signal);
  return { pod, job: pod?.metadata.ownerReferences?.find(({ kind }) => kind === JOB.kind) };
}

/** Uses its own field manager, because the patches that end the Job would remove the annotation. */
export async function annotateOwnJob(
  context: OwnJobContext,
  key: string,
  value: string,
  signal: AbortSignal,
): Promise<void> {
  const { job } = await findOwnJob(context, signal);
  if (job !== undefined) {
    await using connection = openJobApi(context.environment);
    const metadata = {
      namespace: context.config.namespace,
      name: job.name,
      uid: job.uid,
      annotations: { [key]: value },
    };
    mustSucceed(
      `annotate Job ${job.name}`,
      await connection.apiOf('quorate-report').apply(JOB, { metadata }, signal),
    );
  }
}

export async function endJob(
  context: OwnJobContext,
  failure: TaskFailure,
  signal: AbortSignal,
): Promise<void> {
  const { api, config } = context;
  const { pod, job } = await findOwnJob(context, signal);
  if (pod === undefined || job === undefined) {
    return;
  }

  const { namespace } = config;
  const patchJob = async (spec: Partial<JobSpec>, annotations?: Annotations): Promise<void> => {
    const metadata: KubeMetadata = { namespace, name: job.name, uid: job.uid, annotations };
    mustSucceed(`end Job ${job.name}`, await api.apply(JOB, { metadata, spec }, signal));
  };

  if (failure !== undefined && pod.spec?.restartPolicy === 'OnFailure') {
    // Kubernetes restarts the task, and deletes the Pod with its log after the last attempt.
    await patchJob(failure.isPermanent ? { activeDeadlineSeconds: 1 } : {}, {
      [JOB_FAILURE_ANNOTATION]: failure.message,
    });
    return;
  }
  if (failure?.isPermanent) {
    await patchJob({ backoffLimit: 0 });
  }
  if (pod.spec?.containers.length === 1) {
    return;
  }

  if (failure === undefined) {
    // An indexed Job that needs no more completions is complete, and Kubernetes deletes its Pod.
    await patchJob({ completions: 0, parallelism: 0 });
    await pause(STOP_MS_MAX, signal);
  } else {
    // The Pod fails and keeps its log, as it would without the sidecar.
    const { name, uid } = pod.metadata;
    const expired = { metadata: { namespace, name, uid }, spec: { activeDeadlineSeconds: 1 } };
    mustSucceed(`end Pod ${name}`, await api.apply(POD, expired, signal));
  }
}
