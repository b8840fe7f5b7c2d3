/**
 * Members whose Pods no node can take, as where their volumes lie on the disk of a node that is lost. The rest of the
 * cluster holds all that they had for as long as a quorum serves without them.
 */

import type {
  ObservedClaim,
  ObservedCluster,
  ObservedPod,
} from '../../../resources/read/observed-cluster.ts';
import { formationOf } from '../members/formation.ts';
import { hasQuorum } from '../members/has-quorum.ts';

export type StrandedMember = { readonly pod: ObservedPod; readonly claim: ObservedClaim };

/** Empty while no quorum serves: then each volume may hold the last copy. */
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
  // Asked last: hardly any cluster has such a Pod.
  return stranded.length > 0 && formationOf(observed) === 'Formed' && hasQuorum(observed) ? stranded : [];
}
