/**
 * Finds members whose Pods cannot be scheduled, for example because their volumes are on a lost node's local disk.
 * While a quorum serves without these members, the rest of the cluster has all of their data.
 */

import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { hasQuorum } from '../../../cluster/members/has-quorum.ts';
import type {
  ObservedClaim,
  ObservedCluster,
  ObservedPod,
} from '../../../resources/read/observed-cluster.ts';

export type StrandedMember = { readonly pod: ObservedPod; readonly claim: ObservedClaim };

/**
 * Returns the stranded members. Returns none without a quorum, because each volume may then hold the last copy of the
 * data.
 */
export function strandedMembers(observed: ObservedCluster): readonly StrandedMember[] {
  const { statefulSet, pods, claims } = observed;
  if (statefulSet === undefined || statefulSet.deleting) {
    return [];
  }
  const stranded = pods.flatMap((pod) => {
    const claim = claims.find(({ ordinal }) => ordinal === pod.ordinal);
    const isStranded =
      pod.ordinal < statefulSet.replicas &&
      pod.nodeName === undefined &&
      !pod.deleting &&
      pod.problem?.reason === 'Unschedulable';
    return isStranded && claim?.hasVolume === true && !claim.deleting ? [{ pod, claim }] : [];
  });
  // Check the quorum last, because very few clusters have such a Pod.
  return stranded.length > 0 && formationOf(observed) === 'Formed' && hasQuorum(observed) ? stranded : [];
}
