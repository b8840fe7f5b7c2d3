/** Reverts changes of the StorageClass that cannot work. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { createClusterScoped } from './support/storage-objects.ts';
import { applyCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

e2eTest(
  'a StorageClass that cannot be used costs no volume, and the earlier manifest can always be applied again',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    const unusable = space.namespace;
    const inMissingZone = { key: 'topology.kubernetes.io/zone', operator: 'In', values: ['missing'] };
    // One volume is for the check, and one for a member.
    for (const name of [`${unusable}-a`, `${unusable}-b`]) {
      await createClusterScoped(testbed, name, {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        spec: {
          storageClassName: unusable,
          capacity: { storage: '1Gi' },
          accessModes: ['ReadWriteOnce'],
          local: { path: '/missing' },
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [inMissingZone] }] } },
        },
      });
    }
    await createClusterScoped(testbed, `${unusable}-absent`, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      provisioner: 'example.com/absent',
      volumeBindingMode: 'WaitForFirstConsumer',
    });
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    const claims = (field: string) =>
      space.kubectl.must(['get', 'pvc', '-o', `jsonpath={.items[*].${field}}`]);
    const [uids, classes] = [await claims('metadata.uid'), await claims('spec.storageClassName')];
    const replaceWith = (storageClassName: string) =>
      applyCluster(testbed, {
        spec: { size: 3, storage: { size: '1Gi', updateStrategy: 'Replace', storageClassName } },
      });
    const untilReported = (pattern: RegExp) =>
      space.view.until(
        `the status has ${pattern}`,
        () => pattern.test(cluster.status().message ?? ''),
        180_000,
      );
    const revert = async () => {
      await applyCluster(testbed, { spec: { size: 3 } });
      await cluster.untilSettled({ size: 3 });
      await space.kubectl.must(['wait', '--for=delete', 'pvc/demo-volume-check', 'job/demo-volume-check']);
    };

    for (const [name, cause] of [
      ['misspelled', /No volume is deleted.*"misspelled" not found/],
      [`${unusable}-absent`, /No volume is deleted.*provisioner of StorageClass/],
      [unusable, /No volume is deleted.*cannot start.*affinity/],
    ] as const) {
      await writer.section(`the class is ${name}`);
      await replaceWith(name);
      await untilReported(cause);
      assert.equal(cluster.status().phase, 'Running');
    }
    await revert();
    assert.equal(await claims('metadata.uid'), uids);

    await writer.section('a member gets a volume that is bound, but cannot be used');
    await space.kubectl.must(['annotate', 'etcdcluster', 'demo', 'etcd.etcd.io/skip-volume-check=true']);
    await replaceWith(unusable);
    await untilReported(/Unschedulable|affinity/);
    await space.view.until('the volume is bound', () =>
      /no Node has the label/.test(JSON.stringify(cluster.status().members)),
    );
    await writer.untilMore(20);
    await revert();
    assert.equal(await claims('spec.storageClassName'), classes);

    await writer.section('a member gets a PVC that is never bound, and only the class is removed');
    await replaceWith('misspelled');
    await untilReported(/"misspelled" not found|unbound/);
    await space.kubectl.must([
      'patch',
      'etcdcluster/demo',
      '--type=json',
      '-p',
      '[{"op":"remove","path":"/spec/storage/storageClassName"}]',
    ]);
    await cluster.untilSettled({ size: 3 });
    await revert();
    assert.equal(await claims('spec.storageClassName'), classes);
    await assertInvariants(cluster, {
      size: 3,
      writer,
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ },
        { about: 'PodDisruptionBudget', reason: 'UnmanagedPods' },
      ],
    });

    await space.kubectl.must(['annotate', 'etcdcluster', 'demo', 'etcd.etcd.io/skip-volume-check-']);
    await replaceWith('misspelled');
    await untilReported(/No volume is deleted/);
    await space.kubectl.must(['delete', 'etcdcluster', 'demo', '--wait=false']);
    await space.kubectl.must([
      'wait',
      '--for=delete',
      '--timeout=120s',
      'pvc/demo-volume-check',
      'job/demo-volume-check',
    ]);
  },
);
