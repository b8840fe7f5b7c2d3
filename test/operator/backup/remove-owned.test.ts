import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { removeOwnedObject } from '../../../src/operator/backup/owned-objects.ts';
import { DEPLOYMENT } from '../../../src/resources/kubernetes-resource-kinds.ts';
import type { AnyLiveObject, AnyModel } from '../../support/any-object.ts';

const BACKUP = { namespace: 'team', uid: 'uid-b' };
const NEVER = new AbortController().signal;

/** Returns what is removed if the Deployment has this owner. */
async function removedOf(owner: string): Promise<readonly unknown[]> {
  const removed: unknown[] = [];
  const value = {
    metadata: {
      name: 'nightly-archive',
      uid: 'uid-d',
      ownerReferences: [{ kind: 'EtcdBackup', name: 'x', uid: owner }],
    },
  } as unknown as AnyLiveObject;
  await removeOwnedObject(
    {
      reader: { read: async () => ({ kind: 'done', value: value as AnyModel }) },
      writer: {
        remove: async (_, { name }, { uid }) => {
          removed.push([name, uid]);
          return { kind: 'done', value: 'accepted' };
        },
      },
    },
    DEPLOYMENT,
    'nightly-archive',
    BACKUP,
    NEVER,
  );
  return removed;
}

describe('a schedule that no longer needs an object', () => {
  it('removes the object only if it owns it', async () => {
    assert.deepEqual(await removedOf('uid-b'), [['nightly-archive', 'uid-d']]);
    assert.deepEqual(await removedOf('uid-other'), []);
  });
});
