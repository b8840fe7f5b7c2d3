/** Tests the creation and deletion of a cluster. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { APPLIED_KINDS, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { ownerReferenceOf } from '../../src/resources/object-metadata.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ApiCall, isWrite, textOf } from '../support/watched-object-api.ts';
import { type ClusterHandle, conditionOf, createCluster, untilNone, untilObject } from './cluster-handle.ts';
import { claimsOf, eventsOf, membersIn, objectsOf, pathIn, podsOf } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();

/** The objects of a cluster named demo. */
const OBJECTS = [
  'ConfigMap/demo-config',
  'ConfigMap/demo-formation',
  'PodDisruptionBudget/demo',
  'Role/demo-agent',
  'RoleBinding/demo-agent',
  'Service/demo-client',
  'Service/demo-peer',
  'ServiceAccount/demo-agent',
  'StatefulSet/demo',
];
const PODS = ['demo-0', 'demo-1', 'demo-2'];
const CLAIMS = ['data-demo-0', 'data-demo-1', 'data-demo-2'];

describe('a cluster that is created', () => {
  it('gets all its objects and an accurate status', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    const live = await cluster.untilSettled();
    const objects = await objectsOf(testbed.client(), cluster);
    assert.deepEqual([...objects.keys()].toSorted(), OBJECTS);
    const uid = valueAt(live, 'metadata.uid');
    for (const [name, object] of objects) {
      assert.equal(valueAt(object, 'metadata.ownerReferences.0.uid'), uid, name);
      assert.equal(valueAt(object, 'metadata.ownerReferences.0.controller'), true, name);
    }
    assert.deepEqual(valueAt(live, 'metadata.finalizers'), ['etcd.etcd.io/finalizer']);
    assert.deepEqual([await podsOf(testbed.client(), cluster), membersIn(live)], [PODS, PODS]);
    const etcd = testbed.played().etcdOf(cluster.key, 'demo-0');
    assert.partialDeepStrictEqual(valueAt(live, 'status'), {
      phase: 'Running',
      size: 3,
      currentReplicas: 3,
      readyReplicas: 3,
      clusterID: etcd?.clusterId,
      leader: 'demo-0',
      leaderID: etcd?.leaderId,
      version: 'v3.6.16',
      targetVersion: 'v3.6.16',
      generation: 1,
      clientEndpoints: [`http://demo-client.${namespace}.svc.cluster.local:2379`],
    });
    assert.equal(conditionOf(live, 'Available')?.status, 'True');
    assert.equal(conditionOf(live, 'Degraded')?.status, 'False');
    assert.deepEqual(testbed.controllerErrors, []);
  });

  it('gets its formation record first, then its PVCs, and its StatefulSet last', async (t) => {
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.untilSettled();
    const writes = watched.calls.filter((call) => call.namespace === namespace && isWrite(call)).map(textOf);
    assert.deepEqual(writes.slice(0, 2), ['apply EtcdCluster demo', 'create ConfigMap demo-formation']);
    const first = writes.indexOf('apply StatefulSet demo');
    assert.equal(writes.indexOf('create PersistentVolumeClaim data-demo-0'), 2, writes.join('\n'));
    for (const name of OBJECTS.filter((each) => !/StatefulSet|formation/.test(each))) {
      const applied = writes.indexOf(`apply ${name.replace('/', ' ')}`);
      assert.ok(applied >= 0 && applied < first, name);
    }
  });

  it('gets each Event exactly once', async (t) => {
    const namespace = await testbed.namespace();
    const operator = startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.untilSettled();
    await untilObject(
      testbed.client(),
      `/api/v1/namespaces/${namespace}/events`,
      'the Event for the phase Running',
      (event) =>
        valueAt(event, 'reason') === 'PhaseChanged' && /Running/.test(String(valueAt(event, 'message'))),
    );
    await operator.stop();
    const events = await eventsOf(testbed.client(), cluster);
    assert.deepEqual(
      events.filter(({ count }) => count !== 1),
      [],
    );
    const texts = events.map(({ reason, message }) => `${reason}: ${message}`);
    assert.equal(new Set(texts).size, texts.length, 'no Event is duplicated');
    const joined = events.filter(({ reason }) => reason === 'MemberJoined');
    assert.equal(joined.length, 3);
    assert.ok(
      texts.some((text) => /^PhaseChanged: .*Creating.*Running/.test(text)),
      texts.join('\n'),
    );
  });

  it('with the same name in two namespaces gives two independent clusters', async (t) => {
    startOperator(t, testbed);
    const namespaces = [await testbed.namespace(), await testbed.namespace()];
    const clusters = await Promise.all(
      namespaces.map((namespace) => createCluster(testbed, namespace, 'demo', { size: 1 })),
    );
    const live = await Promise.all(clusters.map((cluster) => cluster.untilSettled()));
    const [one, other] = live.map((each) => valueAt(each, 'status.clusterID'));
    assert.ok(typeof one === 'string' && typeof other === 'string' && one !== other);
  });
});

describe('a cluster that is deleted', () => {
  it('keeps its finalizer and other objects until its Pods and StatefulSet are gone, and retains its volumes', async (t) => {
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.untilSettled();
    const played = testbed.played();
    played.hold(cluster.key, 'end', 'demo-1');
    let goneAtLast: readonly string[] = [];
    watched.fate = ({ verb, kind }) => {
      if (verb === 'removeFinalizer' && kind === 'EtcdCluster') {
        goneAtLast = played.facts.filter(({ what }) => what.endsWith('gone')).map(({ who }) => who);
      }
      return 'pass';
    };
    await cluster.remove();
    const waiting = await cluster.until(
      'waiting for the remaining Pod',
      (each) =>
        /demo-1/.test(String(conditionOf(each, 'Progressing')?.message)) ||
        valueAt(each, 'status.currentReplicas') === 1,
    );
    assert.equal(valueAt(waiting, 'status.phase'), 'Deleting');
    assert.deepEqual(valueAt(waiting, 'metadata.finalizers'), ['etcd.etcd.io/finalizer']);
    assert.deepEqual([...(await objectsOf(testbed.client(), cluster)).keys()].toSorted(), OBJECTS);
    const set = await testbed.client().send('GET', pathIn(cluster, STATEFUL_SET, 'demo'));
    assert.ok(valueAt(set.body, 'metadata.deletionTimestamp') !== undefined);

    played.release(cluster.key, 'end', 'demo-1');
    await cluster.gone();
    assert.deepEqual(goneAtLast.toSorted(), ['demo', ...PODS]);
    assert.equal(goneAtLast.at(-1), 'demo', 'the StatefulSet is deleted after its Pods');
    assert.deepEqual(await claimsOf(testbed.client(), cluster), CLAIMS);
    assert.equal(
      played.facts.filter(({ cluster: key, what }) => key === cluster.key && what === 'member left').length,
      0,
    );
  });

  it('leaves no state in the operator, so a cluster with the same name is a new cluster', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const storage = { medium: 'Ephemeral' } as const;
    const ids: unknown[] = [];
    for (let round = 0; round < 3; round++) {
      const cluster = await createCluster(testbed, namespace, 'demo', { size: 1, storage });
      ids.push(valueAt(await cluster.untilSettled(), 'status.clusterID'));
      await cluster.remove();
      await cluster.gone();
      await untilNoObjects(cluster);
    }
    assert.equal(new Set(ids).size, 3, ids.join());
  });

  it('can be re-created before the garbage collector has removed its objects', async (t) => {
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed);
    const storage = { medium: 'Ephemeral' } as const;
    const before = await createCluster(testbed, namespace, 'demo', { size: 1, storage });
    const right = await before.untilSettled();
    const clusterID = valueAt(right, 'status.clusterID');
    testbed.played().hold(before.key, 'garbage');
    await before.remove();
    await before.gone();
    const after = await createCluster(testbed, namespace, 'demo', { size: 1, storage });
    await after.until('reconciled', (each) => valueAt(each, 'status.observedGeneration') === 1);
    testbed.played().release(before.key, 'garbage');
    assert.notEqual(valueAt(await after.untilSettled(), 'status.clusterID'), clusterID);
    const isOfBefore = ({ sent }: ApiCall) =>
      (valueAt(sent, 'metadata.uid') ?? valueAt(sent, 'uid')) === valueAt(right, 'metadata.uid');
    const ofBefore = watched.calls.filter((call) => call.kind === 'EtcdCluster' && isOfBefore(call));
    assert.equal(
      ofBefore.at(-1)?.verb,
      'removeFinalizer',
      'a later status write could overwrite the status of the new cluster',
    );
  });
});

describe('the formation record of an earlier cluster with the same name', () => {
  it('is not adopted, and the new cluster waits until it is deleted', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const record = JSON.stringify({
      phase: 'Formed',
      clusterUid: 'before',
      generation: 1,
      maxLearners: 8,
      clusterId: 'c0ffee',
    });
    const path = `/api/v1/namespaces/${namespace}/configmaps`;
    const labels = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };
    const ownerReferences = [ownerReferenceOf('demo', 'before')];
    const made = await testbed.client().send('POST', path, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'demo-formation', labels, ownerReferences },
      data: { record },
    });
    assert.equal(made.status, 201, JSON.stringify(made.body));
    const after = await createCluster(testbed, namespace, 'demo', {
      size: 1,
      storage: { medium: 'Ephemeral' },
    });
    const reconciled = await after.until(
      'reconciled',
      (each) => valueAt(each, 'status.observedGeneration') === 1,
    );
    assert.equal(valueAt(reconciled, 'status.clusterID'), undefined);
    assert.equal((await testbed.client().send('DELETE', `${path}/demo-formation`)).status, 200);
    assert.notEqual(valueAt(await after.untilSettled(), 'status.clusterID'), 'c0ffee');
  });
});

async function untilNoObjects(cluster: ClusterHandle): Promise<void> {
  for (const type of APPLIED_KINDS) {
    await untilNone(testbed, type, cluster);
  }
}
