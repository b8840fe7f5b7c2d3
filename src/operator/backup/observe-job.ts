/** Reads the state of the Job of a backup or a restore, and of its Pods. */
import * as v from 'valibot';
import { maybe, podStatusSchema, problemIn } from '../../resources/read/pod-problem.ts';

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

/** A Job fails for good when Kubernetes has given it up (batch/v1 JobCondition). */
export function failureOf(job: unknown): string | undefined {
  const failed = trueConditionOf(job, 'Failed');
  return failed === undefined ? undefined : (failed.message ?? 'Kubernetes does not say why');
}

export function isComplete(job: unknown): boolean {
  return trueConditionOf(job, 'Complete') !== undefined;
}

export function trueConditionOf(job: unknown, wanted: string) {
  const parsed = v.safeParse(jobSchema, job);
  const conditions = parsed.success ? parsed.output.status?.conditions : undefined;
  return conditions?.find(({ type, status }) => type === wanted && status === 'True');
}

/** A Pod that has failed is followed by another one, and tells by itself why. */
export function obstacleIn(pods: readonly unknown[]): string | undefined {
  for (const pod of pods) {
    const status = statusOfPod(pod);
    const problem = status == null || status.phase === 'Failed' ? undefined : problemIn(status);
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
