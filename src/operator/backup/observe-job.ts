/** Reads the state of the Job of a backup or a restore, and of its Pods. */
import * as v from 'valibot';
import { findPodProblem, maybe, podStatusSchema } from '../../resources/read/why-pod-is-not-running.ts';

const jobSchema = v.object({
  status: maybe(
    v.object({
      conditions: maybe(
        v.array(v.object({ type: v.string(), status: v.string(), message: maybe(v.string()) })),
      ),
    }),
  ),
});
const podSchema = v.object({ status: maybe(podStatusSchema) });

/** Returns why the Job failed, once Kubernetes has stopped retrying it (batch/v1 JobCondition). */
export function failureOf(job: unknown): string | undefined {
  const failed = trueConditionOf(job, 'Failed');
  return failed === undefined ? undefined : (failed.message ?? 'Kubernetes reported no reason');
}

export function isComplete(job: unknown): boolean {
  return trueConditionOf(job, 'Complete') !== undefined;
}

export function trueConditionOf(job: unknown, conditionType: string) {
  const parsed = v.safeParse(jobSchema, job);
  const conditions = parsed.success ? parsed.output.status?.conditions : undefined;
  return conditions?.find(({ type, status }) => type === conditionType && status === 'True');
}

/** Returns why a Pod cannot run. Failed Pods are skipped, because they report their own error and are replaced. */
export function obstacleIn(pods: readonly unknown[]): string | undefined {
  for (const pod of pods) {
    const status = statusOfPod(pod);
    const problem = status == null || status.phase === 'Failed' ? undefined : findPodProblem(status);
    if (problem !== undefined) {
      return `${problem.reason}: ${problem.message}`;
    }
  }
  return undefined;
}

export function statusOfPod(pod: unknown): v.InferOutput<typeof podSchema>['status'] {
  const parsed = v.safeParse(podSchema, pod);
  return parsed.success ? parsed.output.status : undefined;
}
