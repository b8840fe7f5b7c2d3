/** Tests that a changed operator replaces the Pods of only a few clusters at a time, and spreads shared schedules. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import { APPLIED_BY_ANNOTATION } from '../../src/resources/applied-by-annotation.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, conditionOf, createCluster, untilObject } from './cluster-handle.ts';
import { listAt } from './cluster-objects-and-events.ts';
import { API } from './custom-resources.ts';
import { type StartedOperator, setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed({ canPullImage: (image) => !image.includes('nowhere') });

const MERGE = { contentType: 'application/merge-patch+json' };

type Fleet = {
  readonly namespace: string;
  readonly clusters: readonly [ClusterHandle, ClusterHandle, ClusterHandle];
  /** Replaces the operator with one that has this agent image. */
  readonly upgrade: (agentImage: string, concurrentUpgrades?: number) => Promise<void>;
};

async function createFleet(t: TestContext): Promise<Fleet> {
  const namespace = await testbed.namespace();
  let operator: StartedOperator | undefined;
  const upgrade = async (agentImage: string, concurrentUpgrades = 1): Promise<void> => {
    await operator?.stop();
    operator = startOperator(t, testbed, { namespaces: [namespace], agentImage, concurrentUpgrades });
  };
  await upgrade('agent:1');
  const create = (name: string) => createCluster(testbed, namespace, name, { size: 3 });
  const clusters = await Promise.all([create('a'), create('b'), create('c')]);
  await Promise.all(clusters.map((cluster) => cluster.untilSettled()));
  return { namespace, clusters, upgrade };
}

const setsOf = (namespace: string): string => `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
const imageOf = (set: unknown): unknown => valueAt(set, 'spec.template.spec.initContainers.0.image');

/** Returns the names of the clusters whose Pod template has this agent image. */
async function clustersWith(namespace: string, image: string): Promise<readonly unknown[]> {
  const sets = await listAt(testbed.client(), setsOf(namespace));
  return sets.filter((set) => imageOf(set) === image).map((set) => valueAt(set, 'metadata.name'));
}

/** Waits until one of the clusters has the image that cannot be pulled. Returns that cluster, followed by the others. */
async function startedFirst(namespace: string, clusters: readonly ClusterHandle[]) {
  const ownerOf = (set: unknown) => clusters.find(({ name }) => name === valueAt(set, 'metadata.name'));
  const isStarted = (set: unknown) => imageOf(set) === 'nowhere:2' && ownerOf(set) !== undefined;
  const first = ownerOf(await untilObject(testbed.client(), setsOf(namespace), 'an upgrade', isStarted));
  assert.ok(first !== undefined);
  return [first, ...clusters.filter((cluster) => cluster !== first)] as const;
}

function untilQueued(cluster: ClusterHandle, message = /in its turn/): Promise<unknown> {
  return cluster.until('queued', (each) => {
    const progressing = conditionOf(each, 'Progressing');
    return progressing?.reason === 'UpgradeQueued' && message.test(String(progressing.message));
  });
}

/** Waits until each of the three Pods has been replaced `times` times, and the cluster has settled. */
async function untilReplaced(t: TestContext, cluster: ClusterHandle, times = 1): Promise<void> {
  const played = testbed.played();
  const ended = () => played.facts.filter((fact) => fact.cluster === cluster.key && fact.what === 'pod gone');
  await played.until(() => ended().length >= 3 * times, t.signal);
  await cluster.untilSettled();
}

describe('an operator with a new agent image', () => {
  it('upgrades one cluster after the other, also those of a release without the annotation', async (t) => {
    const { namespace, clusters, upgrade } = await createFleet(t);
    await upgrade('agent:2', 0);
    await Promise.all(clusters.map((cluster) => untilQueued(cluster, /raised from 0/)));
    const unannotated = { metadata: { annotations: { [APPLIED_BY_ANNOTATION]: null } } };
    for (const name of ['a', 'b']) {
      await testbed.client().send('PATCH', `${setsOf(namespace)}/${name}`, unannotated, MERGE);
    }
    await upgrade('agent:2');
    await Promise.all(clusters.map((cluster) => untilReplaced(t, cluster)));
    const order = testbed
      .played()
      .facts.filter(({ cluster, what }) => cluster.startsWith(namespace) && what === 'pod ends')
      .map(({ cluster }) => cluster);
    assert.deepEqual(
      order,
      [...new Set(order)].flatMap((cluster) => [cluster, cluster, cluster]),
    );
  });

  it('stops at a cluster that fails, even after a restart, and a corrected image repairs that cluster', async (t) => {
    const { namespace, clusters, upgrade } = await createFleet(t);
    await upgrade('nowhere:2');
    const [first, ...others] = await startedFirst(namespace, clusters);
    await Promise.all(others.map((cluster) => untilQueued(cluster, /has stopped/)));
    await upgrade('nowhere:2', 3);
    await createCluster(testbed, namespace, 'reconciled-later', { size: 0 }).then((each) =>
      each.untilSettled(),
    );
    assert.deepEqual(await clustersWith(namespace, 'nowhere:2'), [first.name, 'reconciled-later']);
    for (const cluster of others) {
      const queued = await untilQueued(cluster, /has stopped/);
      assert.deepEqual(
        [valueAt(queued, 'status.phase'), conditionOf(queued, 'Ready')?.status],
        ['Running', 'True'],
      );
    }
    await upgrade('agent:3');
    await Promise.all([first, ...others].map((cluster) => untilReplaced(t, cluster)));
  });

  it('applies an edit and reverts a change of the StatefulSet without a turn', async (t) => {
    const { namespace, clusters, upgrade } = await createFleet(t);
    const [edited, scaled, waiting] = clusters;
    await upgrade('agent:2', 0);
    await Promise.all(clusters.map((cluster) => untilQueued(cluster, /raised from 0/)));
    await edited.edit({ spec: { podTemplate: { metadata: { annotations: { revision: '2' } } } } });
    await testbed.client().send('PATCH', `${setsOf(namespace)}/b`, { spec: { replicas: 4 } }, MERGE);
    await Promise.all([edited, scaled].map((cluster) => untilReplaced(t, cluster)));
    await untilQueued(waiting, /raised from 0/);
    assert.deepEqual(await clustersWith(namespace, 'agent:2'), ['a', 'b']);
  });

  it('gives an evicted Pod of a waiting cluster the previous image', async (t) => {
    const { namespace, upgrade } = await createFleet(t);
    const single = await createCluster(testbed, namespace, 'single', { size: 1 });
    await single.untilSettled();
    await upgrade('nowhere:2', 0);
    await untilQueued(single, /raised from 0/);
    const down = single.until('down', (each) => conditionOf(each, 'Ready')?.status === 'False');
    testbed.played().hold(single.key, 'end', 'single-0');
    await testbed.client().send('DELETE', `/api/v1/namespaces/${namespace}/pods/single-0`);
    await down;
    testbed.played().release(single.key, 'end', 'single-0');
    await untilQueued(single, /raised from 0/);
    assert.deepEqual(await clustersWith(namespace, 'nowhere:2'), []);
  });

  it('does not let a cluster whose StatefulSet cannot be applied block the others', async (t) => {
    const { namespace, clusters, upgrade } = await createFleet(t);
    const [blocked, ...others] = clusters;
    await upgrade('agent:2', 0);
    await untilQueued(blocked, /raised from 0/);
    const foreign = { metadata: { labels: null, ownerReferences: null } };
    await testbed.client().send('PATCH', `/api/v1/namespaces/${namespace}/services/a-peer`, foreign, MERGE);
    await blocked.until('blocked', (each) => conditionOf(each, 'Progressing')?.reason === 'NameTaken');
    await upgrade('agent:2');
    await Promise.all(others.map((cluster) => untilReplaced(t, cluster)));
    assert.deepEqual(await clustersWith(namespace, 'agent:2'), ['b', 'c']);
  });

  it('continues with the next cluster if the failing one is paused', async (t) => {
    const { namespace, clusters, upgrade } = await createFleet(t);
    await upgrade('nowhere:2');
    const [first, ...others] = await startedFirst(namespace, clusters);
    await Promise.all(others.map((cluster) => untilQueued(cluster, /has stopped/)));
    await first.edit({ spec: { pause: true } });
    await startedFirst(namespace, others);
  });
});

describe('a schedule that more than ten objects share', () => {
  it('is spread over half an hour for backups and for defragmentation, until fewer objects share it', async (t) => {
    const namespace = await testbed.namespace();
    const client = testbed.client();
    startOperator(t, testbed, { namespaces: [namespace] });
    const schedule = '0 2 * * *';
    const backups = `${API}/namespaces/${namespace}/etcdbackups`;
    for (let index = 0; index < 11; index++) {
      const name = `c${index}`;
      await createCluster(testbed, namespace, name, { size: 1, maintenance: { defrag: { schedule } } });
      const spec = { clusterName: name, storageType: 'S3', s3: { bucket: 'backups' }, schedule };
      const object = { apiVersion: 'etcd.etcd.io/v1alpha1', kind: 'EtcdBackup', metadata: { name }, spec };
      assert.equal((await client.send('POST', backups, object)).status, 201);
    }
    const untilCronJob = (name: string, line: RegExp) =>
      untilObject(
        client,
        `/apis/batch/v1/namespaces/${namespace}/cronjobs`,
        `CronJob ${name} to match ${line}`,
        (each) =>
          valueAt(each, 'metadata.name') === name && line.test(String(valueAt(each, 'spec.schedule'))),
      );
    const name = Array.from({ length: 10 }, (_, index) => `c${index}`).find(
      (each) => createHash('sha256').update(`${namespace}/${each}`).digest().readUInt32BE() % 30 !== 0,
    );
    const delayed = /^([1-9]|[12][0-9]) 2 \* \* \*$/;
    await untilCronJob(`${name}-defrag`, delayed);
    const line = valueAt(await untilCronJob(`${name}`, delayed), 'spec.schedule');
    await untilObject(client, backups, 'the status to name the delayed schedule', (each) =>
      String(conditionOf(each, 'Ready')?.message).includes(`runs at "${line}"`),
    );
    await client.send('DELETE', `${backups}/c10`);
    await untilCronJob(`${name}`, /^0 2 /);
  });
});
