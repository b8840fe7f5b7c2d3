/** Moves a running cluster to another StorageClass and to smaller volumes. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { applyCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

e2eTest(
  'volumes move to another StorageClass and shrink, one at a time, after a misspelled class is corrected',
  { minutes: 14 },
  async (testbed) => {
    const { space, kubectl } = testbed;
    const other = space.namespace;
    const {
      items: [{ provisioner, volumeBindingMode }],
    } = JSON.parse(await kubectl.must(['get', 'storageclasses', '-o', 'json']));
    const owner = {
      apiVersion: 'v1',
      kind: 'Namespace',
      name: other,
      uid: await kubectl.must(['get', 'namespace', other, '-o', 'jsonpath={.metadata.uid}']),
    };
    await kubectl.must(['create', '-f', '-'], {
      input: JSON.stringify({
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name: other, ownerReferences: [owner] },
        provisioner,
        volumeBindingMode,
      }),
    });
    const cluster = await applyCluster(testbed, { spec: { size: 3, storage: { size: '4Gi' } } });
    await cluster.untilSettled({ size: 3 });
    const { clusterID } = cluster.status();
    const writer = await startWriter(cluster);
    await assert.rejects(cluster.edit({ storage: { size: '2Gi' } }), /updateStrategy/);

    await writer.section('the StorageClass does not exist');
    await cluster.edit({
      storage: { updateStrategy: 'Replace', size: '2Gi', storageClassName: 'misspelled' },
    });
    await space.view.until(
      'the status names the missing class',
      () => /misspelled/.test(cluster.status().message ?? ''),
      400_000,
    );
    assert.equal(cluster.pods().filter(({ ready }) => ready).length, 2);
    await writer.untilMore(20);

    await writer.section('the volumes are replaced');
    await cluster.edit({ storage: { storageClassName: other } });
    await cluster.untilSettled({ size: 3 }, 400_000);
    const claims = await space.kubectl.must([
      'get',
      'pvc',
      '-o',
      'jsonpath={range .items[*]}{.spec.storageClassName} {.spec.resources.requests.storage},{end}',
    ]);
    assert.equal(claims, `${other} 2Gi,`.repeat(3));
    await assertInvariants(cluster, {
      size: 3,
      writer,
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ },
        { about: 'StatefulSet', reason: 'FailedCreate' },
        // The StatefulSet is re-created for the new PVC template, and its Pods have no owner in between.
        { about: 'PodDisruptionBudget', reason: 'UnmanagedPods' },
      ],
    });
    assert.equal(cluster.status().clusterID, clusterID);
  },
);
