import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { deleteScaledVolumes } from '../../../../src/operator/cluster/reconcile/reconcile-pvcs.ts';
import type { ReconcileStepResult } from '../../../../src/operator/cluster/reconcile/run-reconcile-steps.ts';
import { VOLUMES_TO_DELETE_ANNOTATION } from '../../../../src/resources/volumes-to-delete-annotation.ts';
import type { AnyModel } from '../../../support/any-object.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

/** Runs the step after member 2 has left and its volume is marked, while the live StatefulSet has `replicas` Pods. */
async function deleteWith(
  t: TestContext,
  replicas: number,
): Promise<readonly [ReconcileStepResult, readonly unknown[]]> {
  const { observed } = anObservedCluster(2)
    .withSpec({ storage: { retentionPolicy: { whenScaled: 'Delete' } } })
    .withClaims(0, 1, 2)
    .set({ volumesToDelete: [2] });
  const annotations = { [VOLUMES_TO_DELETE_ANNOTATION]: '2' };
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'demo', namespace: 'shop', uid: 'set-1', resourceVersion: '7', annotations },
    spec: { replicas },
  };
  const removed: unknown[] = [];
  const end = await deleteScaledVolumes(
    {
      observed: { ...observed, namespace: 'shop', name: 'demo' },
      reader: { read: async () => ({ kind: 'done', value: set as AnyModel }) },
      writer: {
        remove: async (type, name, options) => {
          removed.push([type.kind, name, options]);
          return { kind: 'done', value: 'accepted' };
        },
      },
    },
    t.signal,
  );
  return [end, removed];
}

it('deletes the PVC of a member that has left after a scale-down, by UID', async (t) => {
  assert.deepEqual(await deleteWith(t, 2), [
    { kind: 'continue' },
    [['PersistentVolumeClaim', { namespace: 'shop', name: 'data-demo-2' }, { uid: 'claim-2' }]],
  ]);
});

it('deletes no PVC if the StatefulSet was scaled up again in the meantime', async (t) => {
  assert.deepEqual(await deleteWith(t, 3), [{ kind: 'continue' }, []]);
});
