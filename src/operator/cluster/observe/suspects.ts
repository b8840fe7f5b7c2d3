import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/** An object that is stuck, whose Events may say why. */
export type Suspect = { readonly uid: string; readonly name: string };

type Suspects = {
  readonly stuck: readonly Suspect[];
  /** When another object counts as stuck, unless it gets on; undefined: none may. */
  readonly nextAtMs: number | undefined;
};

/** On a node that has the images, a Pod runs within this time; until then neither it nor its claim counts as stuck. */
const POD_STARTS_MS = 5_000;

/**
 * Some problems appear in Events alone: a quota that does not allow a StatefulSet's Pods, a StorageClass that does not
 * exist, a Secret or a volume that cannot be mounted. These are the objects whose Events are worth a look.
 */
export function suspectsOf(observed: ObservedCluster): Suspects {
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

/** Claims of one cluster are alike, so the first that lacks its volume stands for all. */
function claimWithoutVolume({ statefulSet, pods, claims }: ObservedCluster): ObservedCluster['claims'] {
  const isAwaited = (ordinal: number): boolean =>
    ordinal < (statefulSet?.replicas ?? Number.POSITIVE_INFINITY) &&
    !pods.some((pod) => pod.ordinal === ordinal && pod.etcdRuns);
  return claims
    .filter(({ hasVolume, deleting, ordinal }) => !hasVolume && !deleting && isAwaited(ordinal))
    .slice(0, 1);
}
