/** What a Pod's status says of why it does not run. */
import * as v from 'valibot';
import type { PodProblem } from './observed-cluster.ts';

/** Reasons for which the kubelet keeps a container waiting that will not start by itself. */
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

/** Kubernetes leaves out empty fields, and some writers set them to null. */
export function maybe<S extends v.GenericSchema>(schema: S) {
  return v.fallback(v.nullish(schema), undefined);
}

const text = maybe(v.string());
const containerStatusSchema = v.object({
  name: v.string(),
  ready: maybe(v.boolean()),
  state: maybe(
    v.object({
      waiting: maybe(v.object({ reason: text, message: text })),
      running: maybe(v.object({})),
    }),
  ),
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

/** Why this Pod cannot run; undefined as long as nothing keeps it from it. */
export function problemIn(status: PodStatus): PodProblem | undefined {
  if (status.phase === 'Failed') {
    return { reason: status.reason ?? 'PodFailed', message: status.message ?? 'The Pod has failed.' };
  }
  const scheduled = status.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False' && scheduled.reason === 'Unschedulable') {
    return { reason: scheduled.reason, message: scheduled.message ?? 'No node can run the Pod.' };
  }
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  for (const { name, state } of containers) {
    const { reason, message } = state?.waiting ?? {};
    if (reason != null && STUCK_REASONS.has(reason)) {
      return { reason, message: `container ${name}: ${message ?? reason}` };
    }
  }
  return undefined;
}
