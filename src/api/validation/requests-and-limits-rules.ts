/** Validation rules for compute resources. Values that Kubernetes would reject in a Pod are rejected up front. */

import { celQuantity, parseQuantity } from '../quantity.ts';
import type { ResourceRequirements } from '../types/kubernetes.ts';
import type { Rule } from './rule-definition.ts';

/** The resources whose requests Kubernetes always compares with their limits. */
const BOUNDED = ['cpu', 'memory'] as const;

/**
 * Returns the rules for the resources at `field`, a path relative to the spec.
 * @param prefix distinguishes the rule names from those for other resource fields of the same kind
 */
export function requestsWithinLimits<Spec>(
  field: string,
  resourcesIn: (spec: Spec) => ResourceRequirements | undefined,
  prefix = '',
): readonly Rule<Spec>[] {
  return BOUNDED.map((resource) => {
    const [request, limit] = [`self.requests['${resource}']`, `self.limits['${resource}']`];
    const bothSet = `has(self.requests) && has(self.limits) && '${resource}' in self.requests && '${resource}' in self.limits`;
    return {
      name: `${prefix}${resource}-request-within-limit`,
      field: `spec.${field}`,
      cel: `!(${bothSet}) || ${celQuantity(request)} <= ${celQuantity(limit)}`,
      isSatisfied: ({ spec }) => {
        const { requests = {}, limits = {} } = resourcesIn(spec) ?? {};
        const [requested, allowed] = [requests[resource], limits[resource]];
        return (
          requested === undefined ||
          allowed === undefined ||
          (parseQuantity(requested) ?? 0) <= (parseQuantity(allowed) ?? 0)
        );
      },
      message: `${field}.requests.${resource} must not exceed ${field}.limits.${resource}, or Kubernetes cannot create the Pod: increase the limit, or decrease the request`,
    };
  });
}
