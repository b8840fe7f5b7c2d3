/**
 * Defragmentation at etcd's startup, which does not block clients. The clients of a restarting member switch to other
 * members immediately, whereas the clients of a member that is defragmented online have to wait.
 */

/**
 * The StatefulSet annotation that holds the share of a database that must be free to defragment it at startup. Without
 * the annotation, no start defragments.
 */
export const DEFRAG_ANNOTATION = 'etcd.etcd.io/defragment-at-start';

export type DefragAtStart = {
  /** The share of a database that must be free. */
  readonly freeRatio: number;
  /** The number of ready Pods, as last reported by Kubernetes. */
  readonly readyPods: number;
};

/** Returns the ratio in the annotation's value, or undefined if the value is absent or invalid. */
export function freeRatioIn(text: string | undefined): number | undefined {
  const ratio = Number(text ?? Number.NaN);
  return ratio > 0 && ratio < 1 ? ratio : undefined;
}

/**
 * How long etcd may be unresponsive while it defragments, in seconds. A slow disk took 36 s per GB, so 8 GB, the
 * maximum that etcd recommends, takes 288 s. This value is about twice that. A shorter timeout would make etcd start
 * over.
 */
export const DEFRAG_BLOCKED_SECONDS_MAX = 600;
