/**
 * Volumes of members that are scaled away, if the spec wants them deleted. Kubernetes would delete them together with
 * the Pods, even where a member could not leave and holds the last copy of the data. So it is told to keep them, and the
 * operator deletes them once it is safe.
 */

import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { formationOf } from '../members/formation.ts';
import { membershipOf } from '../members/membership.ts';
import { gapsOf, ordinalsOf } from '../members/wholeness.ts';
import { wantedSize } from './plan-size.ts';

/**
 * The ordinals to be noted on a StatefulSet that gets `replicas` Pods: those that go now, and those noted before.
 * Hibernation removes no member, and data that is there before the cluster is formed is left for the user to judge.
 */
export function volumesToDelete(observed: ObservedCluster, replicas: number): readonly number[] {
  const { cluster, statefulSet, claims } = observed;
  if (cluster.spec.storage?.retentionPolicy?.whenScaled !== 'Delete' || statefulSet === undefined) {
    return [];
  }
  const isLeaving = replicas > 0 && formationOf(observed) === 'Formed';
  const leaving = isLeaving ? ordinalsOf(statefulSet.replicas).slice(replicas) : [];
  const noted = new Set([...statefulSet.volumesToDelete, ...leaving]);
  return claims
    .filter(({ ordinal, deleting }) => noted.has(ordinal) && ordinal >= replicas && !deleting)
    .map(({ ordinal }) => ordinal);
}

/**
 * The claims that are deleted now. None is until the cluster is whole at the wanted size: each Pod runs a healthy voter,
 * no other Pod is left, and the member list names nobody else.
 */
export function claimsToDelete(observed: ObservedCluster): readonly ObservedClaim[] {
  const { statefulSet, claims } = observed;
  const size = wantedSize(observed);
  const isWhole =
    size > 0 &&
    statefulSet?.replicas === size &&
    !statefulSet.deleting &&
    formationOf(observed) === 'Formed' &&
    membershipOf(observed).source === 'voter' &&
    gapsOf(observed).length === 0;
  const noted = isWhole ? volumesToDelete(observed, size) : [];
  return claims.filter(
    ({ ordinal }) => noted.includes(ordinal) && statefulSet?.volumesToDelete.includes(ordinal),
  );
}
