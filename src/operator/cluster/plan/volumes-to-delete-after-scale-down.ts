/**
 * Plans the deletion of the volumes of members that a scale-down removed, if the spec requests it. Kubernetes would
 * delete the volumes together with the Pods, even if a member failed to leave and holds the last copy of the data. So
 * the StatefulSet retains them, and the operator deletes them when it is safe.
 */

import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { healthGapsOf } from '../../../cluster/members/find-unhealthy-members.ts';
import { membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { ordinalsOf } from '../../../model/member-names-and-urls.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * Returns the ordinals to mark for deletion on a StatefulSet that is scaled to `replicas`: those removed now and those
 * marked earlier. Hibernation removes no member, and the user decides about data that predates formation.
 */
export function volumesToDelete(observed: ObservedCluster, replicas: number): readonly number[] {
  const { cluster, statefulSet, claims } = observed;
  if (cluster.spec.storage?.retentionPolicy?.whenScaled !== 'Delete' || statefulSet === undefined) {
    return [];
  }
  const isLeaving = replicas > 0 && formationOf(observed) === 'Formed';
  const leaving = isLeaving ? ordinalsOf(statefulSet.replicas).slice(replicas) : [];
  const marked = new Set([...statefulSet.volumesToDelete, ...leaving]);
  return claims
    .filter(({ ordinal, deleting }) => marked.has(ordinal) && ordinal >= replicas && !deleting)
    .map(({ ordinal }) => ordinal);
}

/**
 * Returns the PVCs to delete now. Nothing is deleted until the cluster is fully healthy at the desired size: every Pod
 * runs a healthy voter, no other Pod remains, and the member list has no other member.
 */
export function claimsToDelete(observed: ObservedCluster): readonly ObservedClaim[] {
  const { statefulSet, claims } = observed;
  const size = desiredSizeOf(observed);
  const isFullyHealthy =
    size > 0 &&
    statefulSet?.replicas === size &&
    !statefulSet.deleting &&
    formationOf(observed) === 'Formed' &&
    membershipOf(observed).source === 'voter' &&
    healthGapsOf(observed).length === 0;
  const marked = isFullyHealthy ? volumesToDelete(observed, size) : [];
  return claims.filter(
    ({ ordinal }) => marked.includes(ordinal) && statefulSet?.volumesToDelete.includes(ordinal),
  );
}
