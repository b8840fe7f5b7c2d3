import { needsHuman } from '../../../resources/diagnosis/attention.ts';
import { withRemedy } from '../../../resources/diagnosis/remedies.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { freshStatus, saysItServes } from './member-health.ts';

/**
 * What is known about a Pod, in a sentence: a problem that Kubernetes reports, or the agent's last decision;
 * undefined if neither is known.
 */
export function podReport(observed: ObservedCluster, pod: ObservedPod): string | undefined {
  if (pod.problem !== undefined) {
    return `${pod.name}: ${pod.problem.reason}: ${withRemedy(pod.problem.message)}`;
  }
  const status = freshStatus(observed, pod);
  if (status === undefined) {
    return undefined;
  }
  return !pod.ready && saysItServes(observed, status)
    ? `${pod.name}: its agent reports that it serves, but its Pod is not ready yet.`
    : `${pod.name}: ${status.decision.reason}: ${withRemedy(status.decision.message)}`;
}

/** The report of one of these Pods; Pods that are stuck come first. */
export function firstReport(observed: ObservedCluster, pods: readonly ObservedPod[]): string | undefined {
  return pods
    .toSorted((a, b) => Number(isStuck(observed, b)) - Number(isStuck(observed, a)))
    .map((pod) => podReport(observed, pod))
    .find((text) => text !== undefined);
}

/** Whether a Pod needs help to go on. */
export function isStuck(observed: ObservedCluster, pod: ObservedPod): boolean {
  const reason = freshStatus(observed, pod)?.decision.reason;
  return pod.problem !== undefined || (reason !== undefined && needsHuman(reason));
}
