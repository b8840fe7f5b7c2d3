import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DISCARD_ANNOTATION } from '../../../../src/api/annotations.ts';
import { waitForSimilarPvcs } from '../../../../src/operator/cluster/reconcile/initialize-cluster.ts';
import { aNewCluster } from '../../../support/observed-cluster-fixture.ts';
import { pagedList } from '../../../support/paged-list.ts';

async function isBlockedBy(
  name: string,
  labels: object,
  cluster = aNewCluster(),
  volumeName = 'pv',
): Promise<boolean> {
  const items = [{ metadata: { name, labels }, spec: { volumeName } }];
  const context = {
    observed: { ...cluster.observed, name: 'demo', namespace: 'default' },
    reader: { list: pagedList(items) },
  };
  const { kind } = await waitForSimilarPvcs(context as never, new AbortController().signal);
  return kind === 'wait';
}

describe('a new cluster', () => {
  for (const name of [
    'etcd-data-demo-0',
    'demo-demo-1',
    'storage-demo-2',
    'data-demo-x7k2p',
    'demo-6hw8ktfr2c',
  ]) {
    it(`does not start empty next to the PVC ${name}`, async () => {
      assert.ok(await isBlockedBy(name, { etcd_cluster: 'demo' }));
    });
  }

  for (const name of ['data-demo-0', 'data-other-demo-0', 'demo-backups', 'data-demo-redis-0']) {
    it(`starts next to the PVC ${name}`, async () => assert.ok(!(await isBlockedBy(name, {}))));
  }

  it('starts if the PVC has no volume, or if the user has confirmed', async () => {
    const confirmed = aNewCluster().withMetadata({ annotations: { [DISCARD_ANNOTATION]: 'true' } });
    assert.ok(!(await isBlockedBy('etcd-data-demo-0', {}, aNewCluster(), '')));
    assert.ok(!(await isBlockedBy('etcd-data-demo-0', {}, confirmed)));
  });
});
