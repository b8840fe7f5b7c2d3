import type { PodDisruptionBudget } from '../adapters/kube/kubernetes-models.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { selectorLabelsOf } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import { SUPPORTED_SINCE_MINOR } from './operator-wide-settings.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/**
 * Builds the PodDisruptionBudget. One member may be unavailable at a time, regardless of the cluster size, so scaling
 * does not change the budget. An unready member can always be evicted, because protecting it would block a node drain
 * indefinitely with no benefit.
 */
export function disruptionBudget(resolved: ResolvedSpec): AppliedObject<PodDisruptionBudget> {
  const { names, settings } = resolved;
  const supportsEvictionPolicy = settings.kubernetesMinor >= SUPPORTED_SINCE_MINOR.unhealthyPodEviction;
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: objectMetadata(resolved, names.cluster),
    spec: {
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: supportsEvictionPolicy ? 'AlwaysAllow' : undefined,
      selector: { matchLabels: selectorLabelsOf(names.cluster) },
    },
  };
}
