import { errorText } from '../../runtime/error-text.ts';
import type { ClusterEvent, ClusterEventData } from './cluster-event.ts';
import { apiEventsBetween } from './fake-api-change-events.ts';
import type { ApiStore } from './fake-api-state-store.ts';

type Listener = (event: ClusterEvent) => void;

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
      return () => {
        listeners.delete(listener);
      };
    },
  };
}
