/**
 * Imitates the StatefulSet controller of Kubernetes 1.34 for one StatefulSet with podManagementPolicy Parallel and the
 * OnDelete strategy. It creates all missing Pods and deletes all surplus Pods at the same time. It never changes
 * volumes (persistentVolumeClaimRetentionPolicy Retain).
 */

import { ordinalsOf, podNameOf } from '../../model/member-names-and-urls.ts';
import { type ApiState, type ApiStore, addPod, markPodDeleted, sortedPods } from './fake-api-state.ts';
import { levelTriggered } from './level-triggered-loop.ts';

type PodAction =
  | { readonly kind: 'create'; readonly ordinal: number }
  | { readonly kind: 'delete'; readonly ordinal: number; readonly podUid: string };

/**
 * Returns the Pods to create and delete. A deleted Pod is replaced only after its object is gone, so an ordinal never
 * has two Pods. A StatefulSet that is being deleted creates no Pods, and the garbage collector deletes its Pods.
 */
export function planPods(state: ApiState): readonly PodAction[] {
  const { replicas, deletionTimestamp } = state.statefulSet;
  const desired = deletionTimestamp === null ? replicas : 0;
  const taken = new Set(state.pods.map((pod) => pod.ordinal));
  const missing = ordinalsOf(desired)
    .filter((ordinal) => !taken.has(ordinal))
    .map((ordinal): PodAction => ({ kind: 'create', ordinal }));
  const surplus = sortedPods(state)
    .toReversed()
    .filter((pod) => pod.ordinal >= desired && pod.deletion === null)
    .map((pod): PodAction => ({ kind: 'delete', ordinal: pod.ordinal, podUid: pod.uid }));
  return [...missing, ...surplus];
}

/** Returns the state after one action of the plan. */
export function applyPodAction(state: ApiState, action: PodAction, context: PodContext): ApiState {
  switch (action.kind) {
    case 'create': {
      const name = podNameOf(state.statefulSet.name, action.ordinal);
      return addPod(state, { name, ordinal: action.ordinal, uid: context.newUid() }, context.nowMs);
    }
    case 'delete':
      return markPodDeleted(state, action.podUid, context.graceSeconds, context.nowMs);
  }
}

type PodContext = {
  readonly newUid: () => string;
  readonly nowMs: number;
  readonly graceSeconds: number;
};

/**
 * Reconciles the Pods in `store` until it is stopped. It runs one pass at startup and one after each batch of changes.
 */
export function runStatefulSetController(
  store: ApiStore,
  deps: {
    readonly newUid: () => string;
    readonly now: () => number;
    readonly graceSeconds: number;
    /** Called when a change cannot be stored. It is retried after the next state change. */
    readonly onError: (error: unknown) => void;
  },
): { readonly stop: () => void } {
  const loop = levelTriggered(() => {
    for (const action of planPods(store.read())) {
      const context = { newUid: deps.newUid, nowMs: deps.now(), graceSeconds: deps.graceSeconds };
      store.update((state) => applyPodAction(state, action, context));
    }
  }, deps.onError);
  const unsubscribe = store.subscribe(loop.wake);
  loop.wake();
  return {
    stop: () => {
      unsubscribe();
      loop.stop();
    },
  };
}
