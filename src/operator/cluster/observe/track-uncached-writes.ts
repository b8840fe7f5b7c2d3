/**
 * Tracks writes of this process that the cache may not show yet. Otherwise a reconcile could act twice on the same
 * state: record an Event again, or replace a second Pod while the first is being deleted. This state can be lost at any
 * time, because a starting operator reads everything before it acts.
 */

import type { LiveObject } from '../../../adapters/kube/kubernetes-models.ts';
import type { EtcdClusterStatus } from '../../../api/types/cluster-status.ts';
import type { ObservedPod, TypedCluster } from '../../../resources/read/observed-cluster.ts';

type Written = {
  readonly uid: string;
  readonly resourceVersion: string;
  readonly status: EtcdClusterStatus;
  /** Wall-clock time. */
  readonly atMs: number;
};

/** The last written status and the Pod deletions of one cluster. */
export class UncachedWrites {
  #written: Written | undefined;
  readonly #removedPods = new Set<string>();

  /** Records that `status` was written at wall-clock time `atMs`. The first argument is the API server's response. */
  recordStatus({ metadata }: LiveObject, status: EtcdClusterStatus, atMs: number): void {
    const { uid, resourceVersion } = metadata;
    this.#written = { uid, resourceVersion, status, atMs };
  }

  /** Returns when this process last wrote the status. */
  statusWrittenMs(): number | undefined {
    return this.#written?.atMs;
  }

  /** Records that the API server accepted the deletion of this Pod. */
  recordRemoval(podUid: string): void {
    this.#removedPods.add(podUid);
  }

  /** Returns the cached cluster, with the last written status if the cache is older than that write. */
  latest(cluster: TypedCluster): TypedCluster {
    const written = this.#written;
    const { uid, resourceVersion = '' } = cluster.metadata;
    if (written === undefined) {
      return cluster;
    }
    return written.uid === uid && isOlder(resourceVersion, written.resourceVersion)
      ? { ...cluster, status: written.status }
      : cluster;
  }

  /** Returns the cached Pods, and marks a Pod as deleting if its deletion was accepted. */
  withRemovals<P extends Pick<ObservedPod, 'uid' | 'deleting'>>(pods: readonly P[]): readonly P[] {
    const removed = this.#removedPods;
    for (const uid of removed) {
      if (!pods.some((pod) => pod.uid === uid && !pod.deleting)) {
        removed.delete(uid);
      }
    }
    return removed.size === 0
      ? pods
      : pods.map((pod) => (removed.has(pod.uid) ? { ...pod, deleting: true } : pod));
  }
}

/**
 * Returns whether one resourceVersion of an object is older than another. They are numbers in every API server that is
 * backed by etcd, and are officially comparable since Kubernetes 1.35 (KEP-5504). Returns false for non-numeric values.
 */
function isOlder(one: string, other: string): boolean {
  const isNumber = (text: string): boolean => /^[0-9]{1,20}$/.test(text);
  return isNumber(one) && isNumber(other) && BigInt(one) < BigInt(other);
}
