/** Storage that cannot be had, and its correction. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import {
  anOperatorGround,
  createCluster,
  listAt,
  membersIn,
  type PlayedCluster,
  pathIn,
  startOperator,
  untilNextSecond,
  untilNone,
  untilObject,
  warnOf,
} from './operator-kit.ts';

const ground = anOperatorGround({
  hasClass: (name) => name === 'standard',
  isThere: (image) => !image.includes('nowhere'),
});

const ofClass = (storageClassName: string, size = '1Gi') => ({
  size: 3,
  storage: { size, storageClassName },
});

/** As the controller of volumes says it of each claim (Kubernetes 1.34). */
async function claimsWarnOf(cluster: PlayedCluster, message: string): Promise<void> {
  const path = `/api/v1/namespaces/${cluster.namespace}/persistentvolumeclaims`;
  for (const ordinal of [0, 1, 2]) {
    const name = `data-demo-${ordinal}`;
    const claim = await untilObject(
      ground.client(),
      path,
      'the claim',
      (each) => valueAt(each, 'metadata.name') === name,
    );
    await warnOf(ground, CLAIM, claim, 'ProvisioningFailed', message);
  }
}

async function classesOf({ namespace }: PlayedCluster): Promise<readonly unknown[]> {
  const claims = await listAt(ground.client(), `/api/v1/namespaces/${namespace}/persistentvolumeclaims`);
  return claims.map((claim) => valueAt(claim, 'spec.storageClassName'));
}

const namesMissing = (each: unknown): boolean =>
  /storageclass\.storage\.k8s\.io "standrad" not found/.test(String(valueAt(each, 'status.message')));

/** The name is free again, and claims are left. */
async function removeAll(cluster: PlayedCluster): Promise<void> {
  await cluster.until('there', (each) => valueAt(each, 'status.currentReplicas') === 3);
  await cluster.remove();
  await cluster.gone();
  for (const type of [CONFIG_MAP, STATEFUL_SET]) {
    await untilNone(ground, type, cluster);
  }
}

describe('a StorageClass that does not exist', () => {
  it('is named in the first line, and its correction forms the cluster', async (t) => {
    startOperator(t, ground);
    const cluster = await createCluster(ground, await ground.namespace(), 'demo', ofClass('standrad', '2Gi'));
    await claimsWarnOf(cluster, 'storageclass.storage.k8s.io "standrad" not found');
    const told = await cluster.until('told of the class', namesMissing);
    assert.match(String(valueAt(told, 'status.message')), /spec\.storage\.storageClassName/);
    await cluster.edit({ spec: ofClass('standard') });
    assert.deepEqual(membersIn(await cluster.right()), ['demo-0', 'demo-1', 'demo-2']);
    assert.deepEqual(await classesOf(cluster), ['standard', 'standard', 'standard']);
    const { body } = await ground.client().send('GET', pathIn(cluster, STATEFUL_SET, 'demo'));
    const template = valueAt(body, 'spec.volumeClaimTemplates.0.spec');
    assert.equal(valueAt(template, 'storageClassName'), 'standard', 'for volumes that are made later');
    assert.equal(valueAt(template, 'resources.requests.storage'), '1Gi');
  });

  it('may be corrected by naming none, so that the default one is taken', async (t) => {
    startOperator(t, ground);
    const cluster = await createCluster(ground, await ground.namespace(), 'demo', ofClass('standrad'));
    await claimsWarnOf(cluster, 'storageclass.storage.k8s.io "standrad" not found');
    await cluster.until('told of the class', namesMissing);
    await cluster.edit({ spec: { storage: { storageClassName: null } } });
    await cluster.right();
    assert.deepEqual(await classesOf(cluster), [undefined, undefined, undefined]);
  });

  it('leaves claims that are no old data: a cluster of the same name forms', async (t) => {
    startOperator(t, ground);
    const namespace = await ground.namespace();
    const before = await createCluster(ground, namespace, 'demo', ofClass('standrad'));
    await removeAll(before);
    assert.deepEqual(await classesOf(before), ['standrad', 'standrad', 'standrad']);
    const cluster = await createCluster(ground, namespace, 'demo', ofClass('standard'), {
      'etcd.etcd.io/discard': 'true',
    });
    await cluster.right();
    assert.deepEqual(await classesOf(cluster), ['standard', 'standard', 'standard']);
  });
});

describe('volumes on which etcd never ran', () => {
  it('are no old data either: once every agent has found its volume empty, a cluster of the same name forms', async (t) => {
    startOperator(t, ground);
    const namespace = await ground.namespace();
    const spec = ofClass('standard');
    const before = await createCluster(ground, namespace, 'demo', {
      ...spec,
      repository: 'nowhere.example/etcd',
    });
    await removeAll(before);
    await untilNextSecond(ground, namespace);
    const cluster = await createCluster(ground, namespace, 'demo', spec);
    await cluster.right();
  });
});
