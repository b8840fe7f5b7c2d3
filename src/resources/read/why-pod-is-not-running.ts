/** Determines from a Pod's status why the Pod is not running. */
import * as v from 'valibot';
import type { PodProblem } from './observed-cluster.ts';

/** The kubelet's waiting reasons for a container that will not start without intervention. */
const STUCK_REASONS: ReadonlySet<string> = new Set([
  'ImagePullBackOff',
  'ErrImagePull',
  'ErrImageNeverPull',
  'InvalidImageName',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
  'PostStartHookError',
  'CrashLoopBackOff',
]);

/**
 * Makes a schema lenient: Kubernetes omits empty fields, some clients set them to null, and invalid values are dropped.
 */
export function maybe<S extends v.GenericSchema>(schema: S) {
  return v.fallback(v.nullish(schema), undefined);
}

const text = maybe(v.string());
const terminated = maybe(v.object({ reason: text, finishedAt: text }));

const containerStatusSchema = v.object({
  name: v.string(),
  ready: maybe(v.boolean()),
  state: maybe(
    v.object({
      waiting: maybe(v.object({ reason: text, message: text })),
      running: maybe(v.object({})),
      terminated,
    }),
  ),
  lastState: maybe(v.object({ terminated })),
});
const conditionSchema = v.object({
  type: v.string(),
  status: v.string(),
  reason: text,
  message: text,
  lastTransitionTime: text,
});
export const podStatusSchema = v.object({
  phase: text,
  reason: text,
  message: text,
  podIP: text,
  conditions: maybe(v.array(conditionSchema)),
  initContainerStatuses: maybe(v.array(containerStatusSchema)),
  containerStatuses: maybe(v.array(containerStatusSchema)),
});

type PodStatus = v.InferOutput<typeof podStatusSchema>;
export type PodCondition = v.InferOutput<typeof conditionSchema>;

/** Returns why the Pod cannot run, or undefined if nothing prevents it from running. */
export function findPodProblem(status: PodStatus): PodProblem | undefined {
  if (status.phase === 'Failed') {
    return { reason: status.reason ?? 'PodFailed', message: status.message ?? 'The Pod has failed.' };
  }
  const scheduled = status.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False' && scheduled.reason === 'Unschedulable') {
    return {
      reason: scheduled.reason,
      message: scheduled.message ?? 'The Pod cannot be scheduled on any node.',
    };
  }
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  for (const { name, state } of containers) {
    const { reason, message } = state?.waiting ?? {};
    if (reason != null && STUCK_REASONS.has(reason)) {
      return { reason, container: name, message: `container ${name}: ${message ?? reason}` };
    }
  }
  return undefined;
}
