/** Tests that GitOps tools do not prune the objects that the operator creates, which are not in Git. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { POD, resourcePath } from '../../src/adapters/kube/resource-type.ts';
import { APPLIED_KINDS, CLAIM, SECRET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { createCluster, untilObject } from './cluster-handle.ts';
import { listAt } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();
const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';

/**
 * Returns the objects that Argo CD would prune from the Application `demo` with label tracking: those that have its
 * instance label, no owner, and no sync option that prevents deletion.
 */
async function prunedIn(namespace: string): Promise<readonly string[]> {
  const found = await Promise.all(
    [...APPLIED_KINDS, CLAIM, POD, SECRET].map((type) =>
      listAt(
        testbed.client(),
        `${resourcePath(type, { namespace })}?labelSelector=app.kubernetes.io/instance=demo`,
      ),
    ),
  );
  const loose = found.flat().filter((object) => valueAt(object, 'metadata.ownerReferences') === undefined);
  assert.ok(loose.length > 0);
  return loose
    .filter((object) => {
      const options = String(Object(valueAt(object, 'metadata.annotations'))[SYNC_OPTIONS]).split(',');
      return !options.includes('Prune=false') || !options.includes('Delete=false');
    })
    .map((object) => String(valueAt(object, 'metadata.name')));
}

describe('Argo CD, tracking by label', () => {
  it('prunes no object of a cluster, and no volume of a cluster that is removed from Git', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.untilSettled();
    assert.deepEqual(await prunedIn(namespace), []);
    await cluster.remove();
    await cluster.gone();
    assert.deepEqual(await prunedIn(namespace), []);
  });

  it('does not prune the PVCs of an earlier release, which get the annotation and keep their spec and labels', async (t) => {
    const namespace = await testbed.namespace();
    const expandable = {
      metadata: { name: 'roomy' },
      provisioner: 'csi.example',
      allowVolumeExpansion: true,
    };
    const made = await testbed.client().send('POST', '/apis/storage.k8s.io/v1/storageclasses', expandable);
    assert.equal(made.status, 201);
    const first = startOperator(t, testbed);
    const storage = { storageClassName: 'roomy', size: '1Gi' };
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1, storage });
    await cluster.untilSettled();
    await cluster.edit({ spec: { storage: { size: '2Gi' } } });
    const claims = resourcePath(CLAIM, { namespace });
    const isGrown = (claim: unknown): boolean => valueAt(claim, 'status.capacity.storage') === '2Gi';
    const grown = await untilObject(testbed.client(), claims, 'a larger volume', isGrown);
    await first.stop();
    const contentType = 'application/merge-patch+json';
    const bare = { metadata: { annotations: null } };
    await testbed.client().send('PATCH', `${claims}/data-demo-0`, bare, { contentType });
    assert.deepEqual(await prunedIn(namespace), ['data-demo-0']);
    startOperator(t, testbed);
    const annotated = await untilObject(
      testbed.client(),
      claims,
      'an annotated PVC',
      (claim) => Object(valueAt(claim, 'metadata.annotations'))[SYNC_OPTIONS] !== undefined,
    );
    assert.deepEqual(await prunedIn(namespace), []);
    assert.deepEqual(valueAt(annotated, 'spec'), valueAt(grown, 'spec'));
    assert.deepEqual(valueAt(annotated, 'metadata.labels'), valueAt(grown, 'metadata.labels'));
  });
});
