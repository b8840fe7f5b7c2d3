import { valueAt } from '../../../src/api/validation/value-at-field-path.ts';
import { podView } from './pod-view.ts';
import type { TestCluster } from './test-cluster.ts';

/** The state of the cluster when the deletion of a Pod began. */
export type Replacement = {
  readonly pod: string;
  readonly uid: string;
  /** The leader according to the status at that time. */
  readonly leader: string | undefined;
  /** The other Pods that were not ready or were being deleted. */
  readonly others: readonly string[];
};

/** Records each Pod of `cluster` whose deletion begins from now on. `stop` returns the records in order. */
export function watchReplacements({ space, name }: TestCluster): {
  readonly stop: () => readonly Replacement[];
} {
  const replaced = new Map<string, Replacement>();
  // With a stale cache, the StatefulSet controller deletes a terminated Pod twice, and so hits its successor at once.
  const unstarted = new Set<string>();
  const stop = space.view.onSeen(({ kind, change, object }) => {
    if (kind !== 'Pod') {
      return;
    }
    const pod = podView(object);
    if (change === 'added') {
      unstarted.add(pod.uid);
    } else if (valueAt(object, 'status.phase') === 'Running') {
      unstarted.delete(pod.uid);
    }
    if (unstarted.has(pod.uid)) {
      return;
    }

    const isOurs = pod.labels['etcd.etcd.io/cluster'] === name;
    if (isOurs && (pod.deleting || change === 'removed') && !replaced.has(pod.uid)) {
      const others = space.view
        .pods(name)
        .filter((each) => each.uid !== pod.uid && (!each.ready || each.deleting))
        .map((each) => each.name);
      replaced.set(pod.uid, {
        pod: pod.name,
        uid: pod.uid,
        leader: space.view.cluster(name)?.status?.leader,
        others,
      });
    }
  });
  return {
    stop: () => {
      stop();
      return [...replaced.values()];
    },
  };
}
