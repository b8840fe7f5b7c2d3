import type { Problem } from '../../model/problem-reason-and-message.ts';
import { withRemedy } from '../../resources/diagnosis/append-advice-to-message.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';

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
