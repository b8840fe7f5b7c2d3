/** The operations on a running local cluster. An operation that is rejected throws a LocalClusterError. */

import { FORM_WITHOUT_KEY } from '../../model/cluster-formation-record.ts';
import { podNameOf } from '../../model/member-names-and-urls.ts';
import { type ContainerName, formationNameOf } from './cluster-paths-and-addresses.ts';
import {
  type ApiState,
  type ApiStore,
  configMapNamed,
  deleteStatefulSet,
  type LocalPod,
  markPodDeleted,
  putConfigMap,
  removePod,
  scaleStatefulSet,
  setDesiredSize,
  sortedPods,
} from './fake-api-state.ts';
import type { Kubelet } from './kubelet.ts';
import { LocalClusterError, unknownMemberError } from './local-cluster-error.ts';
import { checkSize } from './state-directory.ts';

export type ClusterActions = {
  /**
   * Scales the StatefulSet immediately. The members then join or leave automatically.
   * @throws LocalClusterError `SIZE_INVALID`
   */
  readonly scale: (replicas: number) => void;
  /**
   * Sets the desired size, like an edit of an EtcdCluster. The StatefulSet is scaled in steps that preserve quorum.
   * @throws LocalClusterError `SIZE_INVALID`
   */
  readonly resize: (size: number) => void;
  /**
   * Deletes the Pod of `ordinal`, like kubectl, and resolves when the Pod is gone. The StatefulSet re-creates the Pod
   * if it is still desired. `force` removes the object immediately and kills both processes.
   * @throws LocalClusterError `ORDINAL_INVALID`, or `CLUSTER_NOT_RUNNING` if the cluster is stopped in the meantime
   */
  readonly deletePod: (ordinal: number, options?: { readonly force?: boolean }) => Promise<void>;
  /**
   * Sends a signal to the process of a container, bypassing the kubelet, and returns its PID.
   * @throws LocalClusterError `ORDINAL_INVALID`, or `CONTAINER_NOT_RUNNING` if the container is waiting to restart
   */
  readonly killContainer: (ordinal: number, container: ContainerName, signal: NodeJS.Signals) => number;
  /**
   * Simulates the loss of the disk of `ordinal`: force-deletes the Pod and empties its volume before a new Pod can
   * start. Resolves when the volume is empty. It also works for a volume that has no Pod.
   * @throws LocalClusterError `SIZE_INVALID` if the ordinal is out of range; any file system error
   */
  readonly wipeVolume: (ordinal: number) => Promise<void>;
  /** Records in the formation ConfigMap that the cluster may form without waiting for these members. */
  readonly formWithout: (ordinals: readonly number[]) => void;
  /** Deletes the StatefulSet in the foreground. All Pods are deleted and are not re-created. */
  readonly deleteStatefulSet: () => void;
};

/** Returns the operations on the cluster whose state is in `store` and whose processes `kubelet` runs. */
export function clusterActions(store: ApiStore, kubelet: Kubelet, stopped: AbortSignal): ClusterActions {
  return {
    scale: (replicas) => {
      checkSize(replicas);
      store.update((state) => scaleStatefulSet(state, replicas));
    },
    resize: (size) => {
      checkSize(size);
      store.update((state) => setDesiredSize(state, size));
    },
    deletePod: async (ordinal, options = {}) => {
      const { uid } = podAt(store, ordinal);
      const gone = waitForPodDeletion(store, uid, stopped);
      store.update((state) =>
        options.force === true
          ? removePod(state, uid)
          : markPodDeleted(state, uid, kubelet.template.graceSeconds, Date.now()),
      );
      await gone;
    },
    killContainer: (ordinal, container, signal) =>
      signalContainer(podAt(store, ordinal), kubelet, container, signal),
    wipeVolume: async (ordinal) => {
      checkSize(ordinal + 1);
      const emptied = kubelet.wipeVolume(ordinal);
      const pod = store.read().pods.find((each) => each.ordinal === ordinal);
      if (pod !== undefined) {
        store.update((state) => removePod(state, pod.uid));
      }
      await emptied;
    },
    formWithout: (ordinals) => store.update((state) => recordFormWithout(state, ordinals, Date.now())),
    deleteStatefulSet: () => store.update((state) => deleteStatefulSet(state, Date.now())),
  };
}

function recordFormWithout(state: ApiState, ordinals: readonly number[], nowMs: number): ApiState {
  const cluster = state.statefulSet.name;
  const formation = configMapNamed(state, formationNameOf(cluster));
  const names = ordinals.map((ordinal) => podNameOf(cluster, ordinal)).join(' ');
  return formation === undefined
    ? state
    : putConfigMap(state, { ...formation, data: { ...formation.data, [FORM_WITHOUT_KEY]: names } }, nowMs);
}

function signalContainer(
  pod: LocalPod,
  kubelet: Kubelet,
  container: ContainerName,
  signal: NodeJS.Signals,
): number {
  const running = kubelet.containerOf(pod, container);
  const pid = running?.view().pid ?? null;
  if (pid === null || running?.signal(signal) !== true) {
    throw new LocalClusterError(
      'CONTAINER_NOT_RUNNING',
      `the ${container} container of ${pod.name} is not running; check \`quorate status\` and try again when it is`,
    );
  }
  return pid;
}

function podAt(store: ApiStore, ordinal: number): LocalPod {
  const pods = sortedPods(store.read());
  const pod = pods.find((each) => each.ordinal === ordinal);
  if (pod === undefined) {
    throw unknownMemberError(
      ordinal,
      pods.map((each) => each.ordinal),
    );
  }
  return pod;
}

function waitForPodDeletion(store: ApiStore, podUid: string, stopped: AbortSignal): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const onStopped = (): void =>
    reject(
      new LocalClusterError('CLUSTER_NOT_RUNNING', 'the cluster was stopped before the Pod was deleted'),
    );
  const unsubscribe = store.subscribe(({ pods }) => {
    if (!pods.some((pod) => pod.uid === podUid)) {
      resolve();
    }
  });
  stopped.addEventListener('abort', onStopped, { once: true });
  return promise.finally(() => {
    unsubscribe();
    stopped.removeEventListener('abort', onStopped);
  });
}
