/** Rules about compute resources: what Kubernetes would refuse of a Pod is refused of the object that wants it. */

import { celNumberOf, numberOf } from '../quantity.ts';
import type { ResourceRequirements } from '../types/kubernetes.ts';
import type { Rule } from './rule.ts';

/** The two resources of a container whose limits Kubernetes compares with its requests everywhere. */
const BOUNDED = ['cpu', 'memory'] as const;

/**
 * Rules about the resources that stand at `field`, a path from the spec.
 * @param prefix what tells their names from those about other resources of the same kind of object
 */
export function requestsWithinLimits<Spec>(
  field: string,
  resourcesIn: (spec: Spec) => ResourceRequirements | undefined,
  prefix = '',
): readonly Rule<Spec>[] {
  return BOUNDED.map((resource) => {
    const [request, limit] = [`self.requests['${resource}']`, `self.limits['${resource}']`];
    const bothGiven = `has(self.requests) && has(self.limits) && '${resource}' in self.requests && '${resource}' in self.limits`;
    return {
      name: `${prefix}${resource}-request-within-limit`,
      field: `spec.${field}`,
      cel: `!(${bothGiven}) || ${celNumberOf(request)} <= ${celNumberOf(limit)}`,
      isKept: ({ spec }) => {
        const { requests = {}, limits = {} } = resourcesIn(spec) ?? {};
        const [least, most] = [requests[resource], limits[resource]];
        return least === undefined || most === undefined || (numberOf(least) ?? 0) <= (numberOf(most) ?? 0);
      },
      message: `${field}.requests.${resource} must not be more than ${field}.limits.${resource}, or no Pod can be made: raise the limit or lower the request`,
    };
  });
}
