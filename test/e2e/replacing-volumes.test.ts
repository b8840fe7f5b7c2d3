/** Moves a running cluster to another StorageClass and to smaller volumes. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { createClusterScoped } from './support/storage-objects.ts';
import { applyCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

e2eTest(
  'volumes move to another StorageClass and shrink, one at a time, and return to the default class',
  { minutes: 14 },
  async (testbed) => {
    const { space, kubectl } = testbed;
    const other = space.namespace;
    const {
      items: [{ provisioner, volumeBindingMode }],
    } = JSON.parse(await kubectl.must(['get', 'storageclasses', '-o', 'json']));
    await createClusterScoped(testbed, other, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      provisioner,
      volumeBindingMode,
    });
    const cluster = await applyCluster(testbed, { spec: { size: 3, storage: { size: '4Gi' } } });
    await cluster.untilSettled({ size: 3 });
    const { clusterID } = cluster.status();
    const writer = await startWriter(cluster);
    await assert.rejects(cluster.edit({ storage: { size: '2Gi' } }), /updateStrategy/);

    const volumes = () =>
      space.kubectl.must([
        'get',
        'pvc',
        '-o',
        'jsonpath={range .items[*]}{.spec.storageClassName} {.spec.resources.requests.storage},{end}',
      ]);
    const untilReplaced = async () => {
      await cluster.untilSettled({ size: 3 }, 400_000);
      await space.kubectl.must(['wait', '--for=delete', 'pvc/demo-volume-check', 'job/demo-volume-check']);
    };
    const before = await volumes();

    await writer.section('a quota has no room for another volume');
    await space.kubectl.must(['create', 'quota', 'volumes', '--hard=persistentvolumeclaims=3']);
    await space.kubectl.must([
      'wait',
      '--for=jsonpath={.status.used.persistentvolumeclaims}=3',
      'quota/volumes',
    ]);
    await cluster.edit({ storage: { updateStrategy: 'Replace', size: '2Gi', storageClassName: other } });
    await space.view.until(
      'the status names the quota',
      () => /No volume is deleted.*exceeded quota/.test(cluster.status().message ?? ''),
      400_000,
    );
    assert.equal(await volumes(), before);

    await writer.section('the volumes are replaced');
    await space.kubectl.must([
      'patch',
      'quota/volumes',
      '-p',
      '{"spec":{"hard":{"persistentvolumeclaims":"4"}}}',
    ]);
    await untilReplaced();
    assert.equal(await volumes(), `${other} 2Gi,`.repeat(3));

    await writer.section('the volumes return to the default class');
    await space.kubectl.must([
      'patch',
      'etcdcluster/demo',
      '--type=merge',
      '-p',
      '{"spec":{"storage":{"storageClassName":null}}}',
    ]);
    await untilReplaced();
    assert.equal(await volumes(), before.replaceAll('4Gi', '2Gi'));
    await assertInvariants(cluster, {
      size: 3,
      writer,
      operatorErrors: /exceeded quota/,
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
