import type { ApiState } from './fake-api-state.ts';

/** Holds the current state. Controllers read it again on every pass, and subscribe only to learn that it changed. */
export type ApiStore = {
  readonly read: () => ApiState;
  /**
   * Replaces the state with `change(state)`, persists it, and then notifies the subscribers. Does nothing if `change`
   * returns the same state. If `persist` throws, the error propagates and the state is unchanged.
   */
  readonly update: (change: (state: ApiState) => ApiState) => void;
  /** Calls `listener` after each change, in subscription order. Returns a function that unsubscribes. */
  readonly subscribe: (listener: StateListener) => () => void;
};

type StateListener = (after: ApiState, before: ApiState) => void;

/** Creates a store that starts with `initial` and passes every new state to `persist` before it takes effect. */
export function createApiStore(initial: ApiState, persist: (state: ApiState) => void): ApiStore {
  const listeners = new Set<StateListener>();
  let current = initial;
  return {
    read: () => current,
    update: (change) => {
      const before = current;
      const after = change(before);
      if (after === before) {
        return;
      }
      persist(after);
      current = after;
      for (const listener of listeners) {
        listener(after, before);
      }
    },
    subscribe: (listener) => {
      listeners.add(listener);
      return () => {
        listeners.delete(listener);
      };
    },
  };
}
