import type { Labels } from '../api/types/kubernetes.ts';
import type { AppliedObject } from './applied-object.ts';
import { selectorLabelsOf } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { KNOWN_SINCE } from './resource-settings.ts';

type PodDisruptionBudget = AppliedObject & {
  readonly apiVersion: 'policy/v1';
  readonly kind: 'PodDisruptionBudget';
  readonly spec: {
    readonly maxUnavailable: 1;
    readonly unhealthyPodEvictionPolicy?: 'AlwaysAllow';
    readonly selector: { readonly matchLabels: Labels };
  };
};

/**
 * One member may be away at a time, whatever the size, so scaling changes nothing here. A member that does not serve
 * may always be evicted: protecting it would block a drain for ever and help nobody.
 */
export function disruptionBudget(resolved: ResolvedSpec): PodDisruptionBudget {
  const { names, settings } = resolved;
  const isKnown = settings.kubernetesMinor >= KNOWN_SINCE.unhealthyPodEviction;
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: objectMetadata(resolved, names.cluster),
    spec: {
      maxUnavailable: 1,
      ...(isKnown ? { unhealthyPodEvictionPolicy: 'AlwaysAllow' } : {}),
      selector: { matchLabels: selectorLabelsOf(names.cluster) },
    },
  };
}
