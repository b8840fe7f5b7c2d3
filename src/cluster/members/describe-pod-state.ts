import type { Problem } from '../../model/problem-reason-and-message.ts';
import { needsManualIntervention } from '../../resources/diagnosis/classify-agent-reasons.ts';
import { withRemedy } from '../../resources/diagnosis/look-up-problem-advice.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import { freshStatus, reportsServing } from './member-health.ts';
import { describeNodeProblem } from './member-nodes.ts';

/**
 * Describes a Pod in a sentence: the problem that Kubernetes reports, or else the agent's last decision. Returns
 * undefined if neither is known.
 */
export function podReport(observed: ObservedCluster, pod: ObservedPod): string | undefined {
  const ofNode = describeNodeProblem(observed, pod);
  if (ofNode !== undefined) {
    return `${pod.name}: ${pod.isNodeLost ? '' : `${ofNode.reason}: `}${ofNode.message}`;
  }
  if (pod.problem !== undefined) {
    return `${pod.name}: ${pod.problem.reason}: ${withRemedy(pod.problem.message, pod.problem.reason, pod.problem.container)}`;
  }
  const status = freshStatus(observed, pod);
  if (status === undefined) {
    return undefined;
  }
  return !pod.ready && reportsServing(observed, status)
    ? `${pod.name}: the agent reports that etcd is serving, but the Pod is not ready yet.`
    : `${pod.name}: ${status.decision.reason}: ${withRemedy(status.decision.message, status.decision.reason)}`;
}

/** Returns the description of one of these Pods, preferring a Pod that is stuck. */
export function firstReport(observed: ObservedCluster, pods: readonly ObservedPod[]): string | undefined {
  return pods
    .toSorted((a, b) => Number(isStuck(observed, b)) - Number(isStuck(observed, a)))
    .map((pod) => podReport(observed, pod))
    .find((text) => text !== undefined);
}

/** Returns whether a Pod requires manual intervention. */
export function isStuck(observed: ObservedCluster, pod: ObservedPod): boolean {
  const reason = freshStatus(observed, pod)?.decision.reason;
  return pod.problem !== undefined || (reason !== undefined && needsManualIntervention(reason));
}

/**
 * Returns why Pods are missing or cannot be scheduled, from the warnings about an unbound PVC or about the StatefulSet.
 * Returns undefined if Kubernetes has reported no such warning.
 */
export function whyPodsAreMissing({ claims, pods, statefulSet }: ObservedCluster): Problem | undefined {
  const claim = claims.find(({ problem }) => problem !== undefined);
  if (claim?.problem !== undefined) {
    const { reason, message } = claim.problem;
    return { reason, message: withRemedy(`PVC ${claim.name} is not bound to a volume: ${message}`) };
  }
  const { problem, replicas = 0 } = statefulSet ?? {};
  return problem === undefined || pods.length >= replicas
    ? undefined
    : {
        reason: problem.reason,
        message: withRemedy(`The StatefulSet cannot create a Pod: ${problem.message}`),
      };
}
