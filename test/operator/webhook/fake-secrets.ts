/** An in-memory Secret with a resourceVersion, as in the API server. */
import type { LiveObject } from '../../../src/adapters/kube/kube-object.ts';
import type { RecordClient } from '../../../src/adapters/kube/object-client-interface.ts';

export type FakeSecrets = RecordClient & {
  /** The stored Secret, if there is one. */
  stored: LiveObject | undefined;
};

export function fakeSecrets(stored?: LiveObject): FakeSecrets {
  let version = 1;
  const fake: FakeSecrets = {
    stored,
    read: async () =>
      fake.stored === undefined
        ? { kind: 'not-found', message: 'not found' }
        : { kind: 'done', value: fake.stored },
    create: async (_, object) => {
      if (fake.stored !== undefined) {
        return { kind: 'conflict', reason: 'AlreadyExists', message: 'it exists' };
      }
      fake.stored = { ...object, metadata: { ...object.metadata, uid: 'u', resourceVersion: '1' } };
      return { kind: 'done', value: fake.stored };
    },
    update: async (_, object) => {
      if (object.metadata.resourceVersion !== fake.stored?.metadata.resourceVersion) {
        return { kind: 'conflict', reason: 'Conflict', message: 'it was changed' };
      }
      version += 1;
      fake.stored = {
        ...object,
        metadata: { ...object.metadata, uid: 'u', resourceVersion: `${version}` },
      };
      return { kind: 'done', value: fake.stored };
    },
  };
  return fake;
}

/** Returns the empty Secret that the Helm chart creates. */
export function anEmptySecret(): LiveObject {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'ours', namespace: 'here', uid: 'u', resourceVersion: '1', labels: { kept: 'yes' } },
    type: 'Opaque',
  };
}
