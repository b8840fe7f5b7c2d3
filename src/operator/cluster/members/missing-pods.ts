import type { Problem } from '../../../model/problem.ts';
import { withRemedy } from '../../../resources/diagnosis/remedies.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * Why Pods are missing, or find no node, as Kubernetes says it of other objects: of a claim that gets no volume, or of
 * the StatefulSet. Undefined if it says nothing of them.
 */
export function whyPodsAreMissing({ claims, pods, statefulSet }: ObservedCluster): Problem | undefined {
  const claim = claims.find(({ problem }) => problem !== undefined);
  if (claim?.problem !== undefined) {
    const { reason, message } = claim.problem;
    return { reason, message: withRemedy(`${claim.name} gets no volume: ${message}`) };
  }
  const { problem, replicas = 0 } = statefulSet ?? {};
  return problem === undefined || pods.length >= replicas
    ? undefined
    : { reason: problem.reason, message: withRemedy(`Kubernetes cannot create a Pod: ${problem.message}`) };
}
