/** The operator's API client over an `ObjectStore`. */

import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import type { ObjectScope, WatchEvent } from '../../../src/adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../../src/adapters/kube/resource-type.ts';
import type { ObjectApi } from '../../support/watched-object-api.ts';
import { type Change, type Json, type ObjectStore, rejectionOf } from './object-store.ts';

/** The latency and faults of calls and watch events. */
export type Connection = {
  readonly call: <T>(isWrite: boolean, perform: () => Outcome<T>) => Promise<Outcome<T>>;
  /** Resolves when a watch may deliver its next events. */
  readonly delivery: (kind: string) => Promise<void>;
};

const MANAGER = 'quorate';

export function objectApiOf(store: ObjectStore, { call, delivery }: Connection): ObjectApi {
  const typed = ({ apiVersion, kind }: ResourceType, object: Json): Json => ({ ...object, apiVersion, kind });
  return {
    read: ({ kind }, { name }) => call(false, () => store.read(kind, name)),
    list: ({ kind }, scope) =>
      call(false, () => {
        const items = store.all(kind).filter((object) => isSelected(object, scope));
        return {
          kind: 'done',
          value: { items, resourceVersion: String(store.changes.length), continueToken: undefined },
        };
      }),
    create: (type, object) => call(true, () => store.create(typed(type, object))),
    dryRunCreate: () => Promise.reject(new Error('the simulator has no dry runs')),
    update: (type, object) => call(true, () => store.update(typed(type, object))),
    apply: (type, object, _signal, owner = MANAGER) =>
      call(true, () => store.apply(typed(type, object), owner)),
    dryRunApply: (_type, object) =>
      call(false, () => rejectionOf(object) ?? { kind: 'done', value: undefined }),
    applyStatus: (type, object, _signal, owner = MANAGER) =>
      call(true, () => store.applyStatus(typed(type, object), owner)),
    removeFinalizer: ({ kind }, object, finalizer) =>
      call(true, () => store.removeFinalizer(kind, object, finalizer)),
    remove: ({ kind }, { name }, options) => call(true, () => store.remove(kind, name, options)),
    watch: async function* ({ kind }, query): AsyncGenerator<WatchEvent> {
      yield { kind: 'opened' };
      for (let seen = Number(query.resourceVersion); ; ) {
        if (seen === store.changes.length) {
          await nextChange(store, kind);
        }
        const changes = store.changes.slice(seen);
        seen += changes.length;
        await delivery(kind);
        yield* changes.filter(({ object }) => object.kind === kind && isSelected(object, query));
      }
    },
  };
}

function nextChange(store: ObjectStore, kind: string): Promise<void> {
  return new Promise((resolve) => {
    const listener = ({ object }: Change): void => {
      if (object.kind === kind) {
        store.listeners.delete(listener);
        resolve();
      }
    };
    store.listeners.add(listener);
  });
}

/** Applies the selectors. The only supported fields are the name, and the UID of the object that an Event is about. */
function isSelected(
  { metadata: { name, labels = {} }, involvedObject }: Json,
  { labelSelector, fieldSelector }: ObjectScope,
): boolean {
  const terms = labelSelector?.split(',').map((term) => term.split('=')) ?? [];
  return (
    [undefined, `metadata.name=${name}`, `involvedObject.uid=${involvedObject?.uid}`].includes(
      fieldSelector,
    ) && terms.every(([key = '', value]) => key in labels && (value ?? labels[key]) === labels[key])
  );
}
