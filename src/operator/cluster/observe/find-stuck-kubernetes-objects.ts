import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/** A stuck object whose Events may explain the cause. */
export type StuckObject = { readonly uid: string; readonly name: string };

type StuckObjects = {
  readonly stuck: readonly StuckObject[];
  /** When the next object counts as stuck unless it makes progress. Undefined if there is no such object. */
  readonly nextAtMs: number | undefined;
};

/**
 * On a node that already has the images, a Pod starts within this time. Until then, neither the Pod nor its PVC is
 * stuck.
 */
export const POD_STARTS_MS = 5_000;

/**
 * Returns the stuck objects whose Events should be read. Some problems appear only in Events: a quota that rejects a
 * StatefulSet's Pods, a StorageClass that does not exist, or a Secret or volume that cannot be mounted.
 */
export function findStuckObjects(observed: ObservedCluster): StuckObjects {
  const { statefulSet, pods, nowMs } = observed;
  const hanging = pods.filter(
    ({ etcdRuns, deleting, problem }) =>
      !etcdRuns && !deleting && (problem === undefined || problem.warned === true),
  );
  const waiting = [...claimWithoutVolume(observed), ...hanging];
  const lacksPods = statefulSet !== undefined && !statefulSet.deleting && pods.length < statefulSet.replicas;
  const isYoung = (object: { readonly createdAtMs: number }): boolean =>
    nowMs - object.createdAtMs <= POD_STARTS_MS;
  const nextMs = waiting.filter(isYoung).map(({ createdAtMs }) => createdAtMs);
  return {
    stuck: [
      ...(lacksPods ? [{ uid: statefulSet.uid, name: `StatefulSet ${statefulSet.name}` }] : []),
      ...waiting.filter((each) => !isYoung(each)).map(({ uid, name }) => ({ uid, name })),
    ],
    nextAtMs: nextMs.length === 0 ? undefined : Math.min(...nextMs) + POD_STARTS_MS + 1,
  };
}

/**
 * Returns the first unbound PVC that a Pod needs. The PVCs of a cluster are alike, so the first represents them all.
 */
function claimWithoutVolume({ statefulSet, pods, claims }: ObservedCluster): ObservedCluster['claims'] {
  const isAwaited = (ordinal: number): boolean =>
    ordinal < (statefulSet?.replicas ?? Number.POSITIVE_INFINITY) &&
    !pods.some((pod) => pod.ordinal === ordinal && pod.etcdRuns);
  return claims
    .filter(({ hasVolume, deleting, ordinal }) => !hasVolume && !deleting && isAwaited(ordinal))
    .slice(0, 1);
}
