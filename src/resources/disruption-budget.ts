import type { PodDisruptionBudget } from '../adapters/kube/kubernetes-models.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from '../model/member.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { selectorLabelsOf } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import { SUPPORTED_SINCE_MINOR } from './operator-wide-settings.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/**
 * Builds the PodDisruptionBudget. One member may be unavailable at a time, unless its eviction would delete data that
 * no quorum could restore. Kubernetes evicts an unready member only while the budget is met. That protects the
 * survivors of a quorum loss, which are all unready.
 */
export function disruptionBudget(
  resolved: ResolvedSpec,
  replicas: number,
): AppliedObject<PodDisruptionBudget> {
  const { names, spec } = resolved;
  const isIrreplaceable = spec.storage?.medium === 'Ephemeral' && replicas < FAULT_TOLERANT_VOTERS_MIN;
  // Kubernetes would evict a single member while it serves, but not while it is broken. Its PVC keeps the data.
  const isAlwaysEvictable =
    replicas === 1 &&
    !isIrreplaceable &&
    resolved.settings.kubernetesMinor >= SUPPORTED_SINCE_MINOR.unhealthyPodEviction;

  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: objectMetadata(resolved, names.cluster),
    spec: {
      maxUnavailable: isIrreplaceable ? 0 : 1,
      unhealthyPodEvictionPolicy: isAlwaysEvictable ? 'AlwaysAllow' : undefined,
      selector: { matchLabels: selectorLabelsOf(names.cluster) },
    },
  };
}
