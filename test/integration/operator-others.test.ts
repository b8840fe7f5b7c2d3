/** Tests how the operator responds when another client creates, edits or deletes the objects of a cluster. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ResourceType } from '../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import { parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { APPLIED_KINDS, CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, conditionOf, createCluster, untilObject } from './cluster-handle.ts';
import { membersIn, objectsOf, pathIn, podsOf, untilEvent } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();
const MERGE = { contentType: 'application/merge-patch+json' };

function typeOf(kind: string): ResourceType {
  const type = APPLIED_KINDS.find((each) => each.kind === kind);
  assert.ok(type !== undefined, kind);
  return type;
}

/** Preexisting objects whose names the cluster demo needs. */
const FOREIGN: readonly (readonly [kind: string, name: string, fields: object])[] = [
  ['Service', 'demo-client', { spec: { ports: [{ port: 80 }], selector: { app: 'other' } } }],
  ['ConfigMap', 'demo-config', { data: { other: 'data' } }],
  ['ConfigMap', 'demo-formation', { data: { record: 'mine' } }],
  ['ServiceAccount', 'demo-agent', {}],
  ['Role', 'demo-agent', { rules: [] }],
  ['PodDisruptionBudget', 'demo', { spec: { selector: { matchLabels: { app: 'other' } } } }],
];

describe('an object of another owner', () => {
  for (const [kind, name, fields] of FOREIGN) {
    it(`is reported and not modified, and blocks the cluster until it is deleted: ${kind} ${name}`, async (t) => {
      const namespace = await testbed.namespace();
      const path = pathIn({ namespace }, typeOf(kind), name);
      const made = await testbed
        .client()
        .send('POST', path.slice(0, path.lastIndexOf('/')), { metadata: { name }, ...fields });
      assert.equal(made.status, 201, JSON.stringify(made.body));
      startOperator(t, testbed);
      const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
      const blocked = await cluster.until(
        'hindered',
        (each) => conditionOf(each, 'Progressing')?.reason === 'NameTaken',
      );
      assert.equal(valueAt(blocked, 'status.phase'), 'Failed');
      assert.match(String(valueAt(blocked, 'status.message')), new RegExp(`${kind} ${name}\\b`));
      assert.deepEqual(await podsOf(testbed.client(), cluster), []);
      await untilEvent(testbed, cluster, 'NameTaken');
      assert.deepEqual((await testbed.client().send('GET', path)).body, made.body);
      await testbed.client().send('DELETE', path);
      await cluster.untilSettled();
    });
  }
});

describe('a NetworkPolicy that a user has written for a cluster', () => {
  const LABELS = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };
  const spec = { podSelector: { matchLabels: { 'etcd.etcd.io/cluster': 'demo' } }, policyTypes: ['Egress'] };
  for (const count of [1, 2]) {
    const labels = Object.fromEntries(Object.entries(LABELS).slice(0, count));
    it(`is not modified, even with the cluster's name and ${Object.keys(labels).join(' and ')}`, async (t) => {
      const namespace = await testbed.namespace();
      const path = pathIn({ namespace }, typeOf('NetworkPolicy'), 'demo');
      const policy = { metadata: { name: 'demo', labels }, spec };
      const made = await testbed.client().send('POST', path.slice(0, path.lastIndexOf('/')), policy);
      assert.equal(made.status, 201, JSON.stringify(made.body));
      startOperator(t, testbed);
      const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
      await cluster.untilSettled();
      await cluster.edit({ spec: { size: 3 } });
      await cluster.untilSettled();
      assert.deepEqual((await testbed.client().send('GET', path)).body, made.body);
    });
  }
});

/** Acts as the garbage collector does after a deletion with `--cascade=orphan` (Kubernetes 1.34). */
async function orphan(cluster: ClusterHandle): Promise<void> {
  const client = testbed.client();
  for (const key of (await objectsOf(client, cluster)).keys()) {
    const [kind = '', name = ''] = key.split('/');
    const change = { metadata: { ownerReferences: null } };
    assert.equal(
      (await client.send('PATCH', pathIn(cluster, typeOf(kind), name), change, MERGE)).status,
      200,
    );
  }
  const path = pathIn(cluster, ETCD_CLUSTER, cluster.name);
  for (let status = 409; status === 409; ) {
    const { finalizers = [], resourceVersion } = Object(valueAt(await cluster.read(), 'metadata'));
    const others = finalizers.filter((each: string) => each !== 'orphan');
    assert.equal(others.length, finalizers.length - 1);
    const change = { metadata: { resourceVersion, finalizers: others } };
    ({ status } = await client.send('PATCH', path, change, MERGE));
  }
}

describe('a cluster that is deleted with --cascade=orphan', () => {
  for (const when of ['before the operator sees it', 'while the operator works'] as const) {
    it(`keeps all its objects and Pods if they are orphaned ${when}`, async (t) => {
      const operator = startOperator(t, testbed);
      const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
      const { clusterID } = Object(valueAt(await cluster.untilSettled(), 'status'));
      const [pods, before] = [await podUidsOf(cluster), await objectsOf(testbed.client(), cluster)];
      if (when === 'before the operator sees it') {
        await operator.stop();
      }
      await cluster.remove({ propagationPolicy: 'Orphan' });
      await orphan(cluster);
      if (when === 'before the operator sees it') {
        startOperator(t, testbed);
      }
      await cluster.gone();
      const after = await objectsOf(testbed.client(), cluster);
      assert.deepEqual([...after.keys()], [...before.keys()]);
      assert.deepEqual(await podUidsOf(cluster), pods);
      const recreated = await createCluster(testbed, cluster.namespace, 'demo', { size: 3 });
      assert.equal(
        valueAt(await recreated.untilSettled(), 'status.clusterID'),
        clusterID,
        'the orphaned objects are adopted',
      );
    });
  }
});

/** Manual edits of the objects of a cluster. */
const EDITS: readonly (readonly [kind: string, name: string, path: string, change: object])[] = [
  ['Service', 'demo-client', 'spec.selector', { spec: { selector: { app: 'other' } } }],
  ['Service', 'demo-peer', 'spec.publishNotReadyAddresses', { spec: { publishNotReadyAddresses: false } }],
  ['Role', 'demo-agent', 'rules', { rules: [] }],
  ['PodDisruptionBudget', 'demo', 'spec.maxUnavailable', { spec: { maxUnavailable: 3 } }],
  ['StatefulSet', 'demo', 'spec.replicas', { spec: { replicas: 1 } }],
  [
    'StatefulSet',
    'demo',
    'spec.template.spec.terminationGracePeriodSeconds',
    { spec: { template: { spec: { terminationGracePeriodSeconds: 1 } } } },
  ],
  ['ConfigMap', 'demo-config', 'data', { data: { 'etcd-options.json': 'nonsense' } }],
];

describe('an object that a user edits', () => {
  for (const [kind, name, path, change] of EDITS) {
    it(`is reverted: ${path} of ${kind} ${name}`, async (t) => {
      startOperator(t, testbed);
      const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
      await cluster.untilSettled();
      const objectPath = pathIn(cluster, typeOf(kind), name);
      const before = valueAt((await testbed.client().send('GET', objectPath)).body, path);
      const edited = await testbed.client().send('PATCH', objectPath, change, MERGE);
      assert.equal(edited.status, 200, JSON.stringify(edited.body));
      assert.notDeepEqual(valueAt(edited.body, path), before);
      await untilObject(
        testbed.client(),
        objectPath.slice(0, objectPath.lastIndexOf('/')),
        `${path} of ${kind} ${name} to be ${JSON.stringify(before)}`,
        (object) =>
          valueAt(object, 'metadata.name') === name &&
          JSON.stringify(valueAt(object, path)) === JSON.stringify(before),
      );
      const live = await cluster.untilSettled();
      assert.deepEqual(membersIn(live), ['demo-0', 'demo-1', 'demo-2']);
    });
  }
});

describe('an object that a user deletes', () => {
  it('is re-created, whatever its kind, and no Pod is replaced', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    const { clusterID } = Object(valueAt(await cluster.untilSettled(), 'status'));
    const before = await objectsOf(testbed.client(), cluster);
    const pods = await podUidsOf(cluster);
    for (const [key, object] of before) {
      const [kind = '', name = ''] = key.split('/');
      if (kind !== 'StatefulSet') {
        await deleteAndAwait(cluster, typeOf(kind), name, valueAt(object, 'metadata.uid'));
      }
    }
    assert.equal(valueAt(await cluster.untilSettled(), 'status.clusterID'), clusterID);
    assert.deepEqual(await podUidsOf(cluster), pods);
  });

  it('can be the StatefulSet: all Pods are re-created, and their members resume', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    const { clusterID } = Object(valueAt(await cluster.untilSettled(), 'status'));
    const path = pathIn(cluster, STATEFUL_SET, 'demo');
    const uid = valueAt((await testbed.client().send('GET', path)).body, 'metadata.uid');
    const pods = await podUidsOf(cluster);
    await deleteAndAwait(cluster, STATEFUL_SET, 'demo', uid);
    const resumed = (): number =>
      testbed
        .played()
        .facts.filter(({ cluster: key, what }) => key === cluster.key && what === 'member resumed').length;
    await testbed.played().until(() => resumed() === 3, AbortSignal.timeout(60_000));
    const live = await cluster.untilSettled();
    assert.equal(valueAt(live, 'status.clusterID'), clusterID);
    assert.ok((await podUidsOf(cluster)).every((each) => !pods.includes(each)));
  });

  it('can be the formation record: it is re-created as Formed, because the cluster ID is known', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    const { clusterID } = Object(valueAt(await cluster.untilSettled(), 'status'));
    const path = pathIn(cluster, CONFIG_MAP, 'demo-formation');
    const { body } = await testbed.client().send('GET', path);
    await deleteAndAwait(cluster, CONFIG_MAP, 'demo-formation', valueAt(body, 'metadata.uid'));
    const recreated = (await testbed.client().send('GET', path)).body;
    assert.deepEqual(parseFormationRecord(String(valueAt(recreated, 'data.record'))), {
      ...parseFormationRecord(String(valueAt(body, 'data.record'))),
      clusterId: clusterID,
    });
  });
});

async function deleteAndAwait(
  cluster: ClusterHandle,
  type: ResourceType,
  name: string,
  uid: unknown,
): Promise<void> {
  const path = pathIn(cluster, type, name);
  const removed = await testbed.client().send('DELETE', path);
  assert.equal(removed.status, 200, JSON.stringify(removed.body));
  const collection = path.slice(0, path.lastIndexOf('/'));
  await untilObject(
    testbed.client(),
    collection,
    `another ${type.kind} ${name}`,
    (object) => valueAt(object, 'metadata.name') === name && valueAt(object, 'metadata.uid') !== uid,
  );
}

async function podUidsOf({ namespace }: ClusterHandle): Promise<readonly unknown[]> {
  const { body } = await testbed.client().send('GET', `/api/v1/namespaces/${namespace}/pods`);
  const items = valueAt(body, 'items');
  return Array.isArray(items) ? items.map((item) => valueAt(item, 'metadata.uid')) : [];
}
