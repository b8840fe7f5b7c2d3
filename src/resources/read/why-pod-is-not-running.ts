/** Determines from a Pod's status why the Pod is not running. */

import type { ContainerState, PodStatus } from '../../adapters/kube/kubernetes-models.ts';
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

type ContainerFacts = { readonly name: string; readonly state?: Pick<ContainerState, 'waiting'> | undefined };

type StatusFacts = Pick<PodStatus, 'phase' | 'reason' | 'message' | 'conditions'> & {
  readonly initContainerStatuses?: readonly ContainerFacts[] | undefined;
  readonly containerStatuses?: readonly ContainerFacts[] | undefined;
};

/** Returns why the Pod cannot run, or undefined if nothing prevents it from running. */
export function findPodProblem(status: StatusFacts): PodProblem | undefined {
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
