/** The events of a local cluster, and the stream that publishes them. */

import { errorText } from '../../runtime/error-text.ts';
import type { HttpClientResult } from '../../runtime/http-client.ts';
import type { ContainerName } from './cluster-paths-and-addresses.ts';
import type { Exit } from './container-process.ts';
import type { ApiState, ApiStore } from './fake-api-state.ts';

/** An event about the containers of a Pod. */
export type PodEvent = { readonly ordinal: number; readonly podUid: string } & (
  | {
      readonly kind: 'container-started';
      readonly container: ContainerName;
      readonly pid: number;
      readonly restarts: number;
    }
  /** `pid` is null if the process failed to start. */
  | {
      readonly kind: 'container-exited';
      readonly container: ContainerName;
      readonly pid: number | null;
      readonly exit: Exit;
    }
  /** The container exited repeatedly and is waiting to restart (CrashLoopBackOff). */
  | { readonly kind: 'container-waiting'; readonly container: ContainerName; readonly delayMs: number }
  | { readonly kind: 'pre-stop-called' }
  | { readonly kind: 'pre-stop-returned'; readonly answer: HttpClientResult }
);

/** An event in a local cluster, without its timestamp. */
export type ClusterEventData =
  | ApiEvent
  | PodEvent
  /** The supervisor killed processes that a previous supervisor left running when it was killed. */
  | { readonly kind: 'orphans-ended'; readonly count: number }
  | { readonly kind: 'volume-emptied'; readonly ordinal: number }
  /** An operation of the supervisor failed and will be retried. */
  | { readonly kind: 'trouble'; readonly message: string };

/** An event with its timestamp in milliseconds since the epoch. */
export type LocalClusterEvent = ClusterEventData & { readonly atMs: number };

/** A change to the API objects between two states. */
type ApiEvent =
  | { readonly kind: 'scaled'; readonly replicas: number; readonly replicasBefore: number }
  | { readonly kind: 'pod-created'; readonly ordinal: number; readonly podUid: string }
  | {
      readonly kind: 'pod-deleting';
      readonly ordinal: number;
      readonly podUid: string;
      readonly graceSeconds: number;
    }
  | { readonly kind: 'pod-gone'; readonly ordinal: number; readonly podUid: string };

/** Returns the events that lead from `before` to `after`. */
export function apiEventsBetween(before: ApiState, after: ApiState): readonly ApiEvent[] {
  const events: ApiEvent[] = [];
  const { replicas } = after.statefulSet;
  if (replicas !== before.statefulSet.replicas) {
    events.push({ kind: 'scaled', replicas, replicasBefore: before.statefulSet.replicas });
  }
  for (const pod of before.pods) {
    if (!after.pods.some((each) => each.uid === pod.uid)) {
      events.push({ kind: 'pod-gone', ordinal: pod.ordinal, podUid: pod.uid });
    }
  }
  for (const pod of after.pods) {
    const { ordinal, uid: podUid, deletion } = pod;
    const past = before.pods.find((each) => each.uid === podUid);
    if (past === undefined) {
      events.push({ kind: 'pod-created', ordinal, podUid });
    }
    if (deletion !== null && (past === undefined || past.deletion === null)) {
      events.push({ kind: 'pod-deleting', ordinal, podUid, graceSeconds: deletion.graceSeconds });
    }
  }
  return events;
}

type Listener = (event: LocalClusterEvent) => void;

export type ClusterEvents = {
  readonly emit: (data: ClusterEventData) => void;
  readonly emitError: (error: unknown) => void;
  /** Returns a function that unsubscribes. */
  readonly subscribe: (listener: Listener) => () => void;
};

/** Creates the event stream of a cluster. It carries the API changes in `store` and the events passed to `emit`. */
export function publishEvents(store: ApiStore, first?: Listener): ClusterEvents {
  const listeners = new Set<Listener>(first === undefined ? [] : [first]);
  const emit = (data: ClusterEventData): void => {
    const event = { ...data, atMs: Date.now() };
    for (const listener of listeners) {
      listener(event);
    }
  };
  store.subscribe((after, before) => {
    for (const event of apiEventsBetween(before, after)) {
      emit(event);
    }
  });
  return {
    emit,
    emitError: (error) => emit({ kind: 'trouble', message: errorText(error) }),
    subscribe: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}
