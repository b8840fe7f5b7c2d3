/** What tools that keep a cluster as Git has it do to objects that no Git has. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { POD, resourcePath } from '../../src/adapters/kube/resource-type.ts';
import { APPLIED_KINDS, CLAIM, SECRET } from '../../src/resources/kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { anOperatorGround, createCluster, listAt, startOperator, untilObject } from './operator-kit.ts';

const ground = anOperatorGround();
const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';

/**
 * What Argo CD would delete of the Application `demo` where it tracks by label: whatever bears its name, has no owner,
 * is not in Git and does not object.
 */
async function prunedIn(namespace: string): Promise<readonly string[]> {
  const found = await Promise.all(
    [...APPLIED_KINDS, CLAIM, POD, SECRET].map((type) =>
      listAt(
        ground.client(),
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
  it('deletes nothing of a cluster, and no volume of one that is taken out of Git', async (t) => {
    const namespace = await ground.namespace();
    startOperator(t, ground);
    const cluster = await createCluster(ground, namespace, 'demo', { size: 3 });
    await cluster.right();
    assert.deepEqual(await prunedIn(namespace), []);
    await cluster.remove();
    await cluster.gone();
    assert.deepEqual(await prunedIn(namespace), []);
  });

  it('learns of volumes from an earlier release, too, which keep all that was asked of them', async (t) => {
    const namespace = await ground.namespace();
    const roomy = { metadata: { name: 'roomy' }, provisioner: 'csi.example', allowVolumeExpansion: true };
    const made = await ground.client().send('POST', '/apis/storage.k8s.io/v1/storageclasses', roomy);
    assert.equal(made.status, 201);
    const first = startOperator(t, ground);
    const storage = { storageClassName: 'roomy', size: '1Gi' };
    const cluster = await createCluster(ground, namespace, 'demo', { size: 1, storage });
    await cluster.right();
    await cluster.edit({ spec: { storage: { size: '2Gi' } } });
    const claims = resourcePath(CLAIM, { namespace });
    const isGrown = (claim: unknown): boolean => valueAt(claim, 'status.capacity.storage') === '2Gi';
    const grown = await untilObject(ground.client(), claims, 'a larger volume', isGrown);
    await first.stop();
    const contentType = 'application/merge-patch+json';
    const bare = { metadata: { annotations: null } };
    await ground.client().send('PATCH', `${claims}/data-demo-0`, bare, { contentType });
    assert.deepEqual(await prunedIn(namespace), ['data-demo-0']);
    startOperator(t, ground);
    const kept = await untilObject(
      ground.client(),
      claims,
      'a claim that stays',
      (claim) => Object(valueAt(claim, 'metadata.annotations'))[SYNC_OPTIONS] !== undefined,
    );
    assert.deepEqual(await prunedIn(namespace), []);
    assert.deepEqual(valueAt(kept, 'spec'), valueAt(grown, 'spec'));
    assert.deepEqual(valueAt(kept, 'metadata.labels'), valueAt(grown, 'metadata.labels'));
  });
});
