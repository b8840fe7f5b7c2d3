import type { Failure, Outcome } from '../../../../src/adapters/kube/api-call-outcome.ts';
import type { RecordClient } from '../../../../src/adapters/kube/object-client-interface.ts';
import { ObjectStore } from '../../../simulation/operator/object-store.ts';
import type { AnyLiveObject, AnyModel } from '../../../support/any-object.ts';

/** How the fake responds. */
export type FakeMode =
  | 'healthy'
  /** Every call hangs until its signal fires. */
  | 'hanging'
  /** Every call fails with this failure, and nothing is applied. */
  | Failure
  /** The call is applied, but its response is lost. */
  | 'lost-response'
  | 'lost-response-once';

/** A `RecordClient` over the model of the API server, with faults. `kube-client.test.ts` runs the same contract. */
export type FakeRecords = RecordClient & {
  mode: FakeMode;
  /** Every call, such as `update ns/name`. */
  readonly calls: string[];
  readonly get: (name: string) => AnyLiveObject | undefined;
  /** Replaces or deletes an object directly, like `kubectl replace` or `kubectl delete`. The default kind is Secret. */
  readonly put: (name: string, object: AnyLiveObject | undefined) => void;
};

export function fakeRecords(): FakeRecords {
  const store = new ObjectStore(() => 0);
  const call = async (
    what: string,
    name: string,
    signal: AbortSignal,
    act: () => Outcome<AnyModel>,
  ): Promise<Outcome<AnyModel>> => {
    fake.calls.push(`${what} ${name}`);
    const { mode } = fake;
    if (mode === 'healthy') {
      return act();
    }
    if (mode === 'lost-response-once') {
      fake.mode = 'healthy';
    }
    if (mode === 'lost-response' || mode === 'lost-response-once') {
      act();
      return { kind: 'unknown', why: 'connection reset' };
    }
    if (mode === 'hanging') {
      await new Promise<void>((resolve) => {
        signal.addEventListener('abort', () => resolve(), { once: true });
      });
      return { kind: 'unknown', why: 'no answer in time' };
    }
    return mode;
  };
  const fake: FakeRecords = {
    mode: 'healthy',
    calls: [],
    get: (name) => store.all().find(({ metadata }) => metadata.name === name),
    put: (name, object) => {
      store.purge(fake.get(name)?.kind ?? '', name);
      if (object !== undefined) {
        store.create(
          { kind: 'Secret', ...object, metadata: { ...object.metadata, name } },
          object.metadata.uid,
        );
      }
    },
    read: ({ kind }, { name }, signal) =>
      call('read', name, signal, () => structuredClone(store.read(kind, name))),
    create: ({ kind }, object, signal) =>
      call('create', object.metadata.name, signal, () => store.create({ ...object, kind })),
    update: ({ kind }, object, signal) => {
      const { name, resourceVersion } = object.metadata;
      // An update can create a Lease or an Event (registry strategies, `AllowCreateOnUpdate`).
      return call('update', name, signal, () =>
        resourceVersion === undefined && store.get(kind, name) === undefined
          ? store.create({ ...object, kind })
          : store.update({ ...object, kind }),
      );
    },
  };
  return fake;
}
