/** Tests storage that cannot be provisioned, and the correction of the spec. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, createCluster, untilNone, untilObject } from './cluster-handle.ts';
import { emitWarning, listAt, membersIn, pathIn, untilNextSecond } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed({
  hasClass: (name) => name === 'standard',
  canPullImage: (image) => !image.includes('nowhere'),
});

const ofClass = (storageClassName: string, size = '1Gi') => ({
  size: 3,
  storage: { size, storageClassName },
});

/** Emits the Warning of the PersistentVolume controller for each PVC (Kubernetes 1.34). */
async function warnAboutPvcs(cluster: ClusterHandle, message: string): Promise<void> {
  const path = `/api/v1/namespaces/${cluster.namespace}/persistentvolumeclaims`;
  for (const ordinal of [0, 1, 2]) {
    const name = `data-demo-${ordinal}`;
    const claim = await untilObject(
      testbed.client(),
      path,
      'the PVC',
      (each) => valueAt(each, 'metadata.name') === name,
    );
    await emitWarning(testbed, CLAIM, claim, 'ProvisioningFailed', message);
  }
}

async function classesOf({ namespace }: ClusterHandle): Promise<readonly unknown[]> {
  const claims = await listAt(testbed.client(), `/api/v1/namespaces/${namespace}/persistentvolumeclaims`);
  return claims.map((claim) => valueAt(claim, 'spec.storageClassName'));
}

const reportsMissingClass = (each: unknown): boolean =>
  /storageclass\.storage\.k8s\.io "standrad" not found/.test(String(valueAt(each, 'status.message')));

/** Deletes the cluster and waits until its name can be reused. The PVCs remain. */
async function removeAll(cluster: ClusterHandle): Promise<void> {
  await cluster.until('there', (each) => valueAt(each, 'status.currentReplicas') === 3);
  await cluster.remove();
  await cluster.gone();
  for (const type of [CONFIG_MAP, STATEFUL_SET]) {
    await untilNone(testbed, type, cluster);
  }
}

describe('a StorageClass that does not exist', () => {
  it('is reported in the status message, and the cluster forms after the correction', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(
      testbed,
      await testbed.namespace(),
      'demo',
      ofClass('standrad', '2Gi'),
    );
    await warnAboutPvcs(cluster, 'storageclass.storage.k8s.io "standrad" not found');
    const stuck = await cluster.until('reporting the missing class', reportsMissingClass);
    assert.match(String(valueAt(stuck, 'status.message')), /spec\.storage\.storageClassName/);
    await cluster.edit({ spec: ofClass('standard') });
    assert.deepEqual(membersIn(await cluster.untilSettled()), ['demo-0', 'demo-1', 'demo-2']);
    assert.deepEqual(await classesOf(cluster), ['standard', 'standard', 'standard']);
    const { body } = await testbed.client().send('GET', pathIn(cluster, STATEFUL_SET, 'demo'));
    const template = valueAt(body, 'spec.volumeClaimTemplates.0.spec');
    assert.equal(
      valueAt(template, 'storageClassName'),
      'standard',
      'the template for future PVCs is corrected',
    );
    assert.equal(valueAt(template, 'resources.requests.storage'), '1Gi');
  });

  it('can be corrected by removing the field, so that the default class is used', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', ofClass('standrad'));
    await warnAboutPvcs(cluster, 'storageclass.storage.k8s.io "standrad" not found');
    await cluster.until('reporting the missing class', reportsMissingClass);
    await cluster.edit({ spec: { storage: { storageClassName: null } } });
    await cluster.untilSettled();
    assert.deepEqual(await classesOf(cluster), [undefined, undefined, undefined]);
  });

  it('leaves PVCs that do not count as old data, so a cluster with the same name forms', async (t) => {
    startOperator(t, testbed);
    const namespace = await testbed.namespace();
    const before = await createCluster(testbed, namespace, 'demo', ofClass('standrad'));
    await removeAll(before);
    assert.deepEqual(await classesOf(before), ['standrad', 'standrad', 'standrad']);
    const cluster = await createCluster(testbed, namespace, 'demo', ofClass('standard'), {
      'etcd.etcd.io/discard': 'true',
    });
    await cluster.untilSettled();
    assert.deepEqual(await classesOf(cluster), ['standard', 'standard', 'standard']);
  });
});

describe('volumes on which etcd never ran', () => {
  it('do not count as old data: a cluster with the same name forms once every agent reports an empty volume', async (t) => {
    startOperator(t, testbed);
    const namespace = await testbed.namespace();
    const spec = ofClass('standard');
    const before = await createCluster(testbed, namespace, 'demo', {
      ...spec,
      repository: 'nowhere.example/etcd',
    });
    await removeAll(before);
    await untilNextSecond(testbed, namespace);
    const cluster = await createCluster(testbed, namespace, 'demo', spec);
    await cluster.untilSettled();
  });
});
