/** Tests volumes that are older than their cluster, and a missing formation record. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { FakeEtcdMembership } from '../support/fake-etcd-membership.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { isWrite } from '../support/watched-object-api.ts';
import { type ClusterHandle, conditionOf, createCluster, untilNone, untilObject } from './cluster-handle.ts';
import {
  claimsOf,
  membersIn,
  objectsOf,
  pathIn,
  podsOf,
  untilNextSecond,
} from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();

/** Creates and deletes a cluster, which leaves its volumes and data behind. Returns its cluster ID. */
async function leaveVolumes(namespace: string, size: number): Promise<unknown> {
  const cluster = await createCluster(testbed, namespace, 'demo', { size });
  const clusterID = valueAt(await cluster.untilSettled(), 'status.clusterID');
  await cluster.remove();
  await cluster.gone();
  for (const type of [CONFIG_MAP, STATEFUL_SET]) {
    await untilNone(testbed, type, cluster);
  }
  await untilNextSecond(testbed, namespace);
  return clusterID;
}

const isBlocked = (each: unknown): boolean =>
  conditionOf(each, 'Progressing')?.reason === 'FormationBlocked' &&
  /demo-0 [^.]*member \w+.*demo-1 [^.]*member \w+.*demo-2 [^.]*member \w+/.test(
    String(conditionOf(each, 'Progressing')?.message),
  );

const annotated = (name: string, value: string): object => ({
  metadata: { annotations: { [`etcd.etcd.io/${name}`]: value } },
});

describe('a cluster with preexisting volumes', () => {
  it('starts no member, and reports which cluster the data belongs to', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const clusterID = await leaveVolumes(namespace, 3);
    const facts = testbed.played().facts.length;
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    const blocked = await cluster.until('blocked', isBlocked);
    assert.equal(valueAt(blocked, 'status.phase'), 'Failed');
    assert.match(String(valueAt(blocked, 'status.message')), new RegExp(`cluster ${clusterID}`));
    assert.equal(valueAt(blocked, 'status.clusterID'), undefined);
    const laterFacts = testbed.played().facts.slice(facts);
    assert.deepEqual(
      laterFacts.filter((fact) => fact.cluster === cluster.key && fact.what !== 'pod made'),
      [],
      'no member or volume was changed',
    );
  });

  it('continues with that data after the adopt annotation is set', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const clusterID = await leaveVolumes(namespace, 3);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.until('blocked', isBlocked);
    await cluster.edit(annotated('adopt', 'true'));
    const live = await cluster.untilSettled();
    assert.equal(valueAt(live, 'status.clusterID'), clusterID);
    assert.deepEqual(membersIn(live), ['demo-0', 'demo-1', 'demo-2']);
  });

  it('starts empty after the discard annotation is set', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const clusterID = await leaveVolumes(namespace, 3);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.until('blocked', isBlocked);
    await cluster.edit(annotated('discard', 'true'));
    const live = await cluster.untilSettled();
    assert.notEqual(valueAt(live, 'status.clusterID'), clusterID);
    const quarantined = testbed
      .played()
      .facts.filter(({ cluster: key, what }) => key === cluster.key && what === 'data quarantined');
    assert.equal(quarantined.length, 3);
  });

  it('reports an unknown cluster ID or conflicting annotations, and changes nothing', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    await leaveVolumes(namespace, 3);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.until('blocked', isBlocked);
    await cluster.edit(annotated('adopt', 'c0ffee'));
    const unknown = await cluster.until('reporting the cluster ID', (each) =>
      /c0ffee/.test(String(valueAt(each, 'status.message'))),
    );
    assert.match(String(valueAt(unknown, 'status.message')), /adopt cluster c0ffee.*no volume/);
    await cluster.edit(annotated('discard', 'true'));
    await cluster.until('reporting both annotations', (each) =>
      /etcd\.io\/adopt .*etcd\.io\/discard .*conflict/.test(String(valueAt(each, 'status.message'))),
    );
  });

  it('inspects all volumes even if its size is smaller, and scales down after adopting them', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const clusterID = await leaveVolumes(namespace, 3);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.until('blocked', isBlocked);
    await cluster.edit(annotated('adopt', 'true'));
    const live = await cluster.untilSettled();
    assert.equal(valueAt(live, 'status.clusterID'), clusterID);
    assert.deepEqual(membersIn(live), ['demo-0']);
  });

  it('recognizes the volumes of an unmanaged StatefulSet by their names, and adopts them', async (t) => {
    const namespace = await testbed.namespace();
    const { client, played } = { client: testbed.client(), played: testbed.played() };
    const claims = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
    const made = await client.send('POST', claims, { metadata: { name: 'data-demo-0' }, spec });
    assert.equal(made.status, 201);
    const etcd = new FakeEtcdMembership('demo-0');
    const [member] = etcd.members;
    assert.ok(member !== undefined);
    played.volumes.set(String(valueAt(made.body, 'metadata.uid')), {
      etcd,
      memberId: member.id,
      generation: null,
      maxLearners: null,
    });
    played.etcds.set(etcd.clusterId, etcd);
    await untilNextSecond(testbed, namespace);
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.until('blocked', (each) =>
      /demo-0 [^.]*member \w+/.test(String(valueAt(each, 'status.message'))),
    );
    await cluster.edit(annotated('adopt', etcd.clusterId));
    assert.equal(valueAt(await cluster.untilSettled(), 'status.clusterID'), etcd.clusterId);
    await cluster.edit({ spec: { size: 3 } });
    assert.deepEqual(membersIn(await cluster.untilSettled()), ['demo-0', 'demo-1', 'demo-2']);
    assert.deepEqual(await claimsOf(client, cluster), ['data-demo-0', 'data-demo-1', 'data-demo-2']);
  });
});

describe('a missing formation record', () => {
  it('is not re-created if it is unknown whether the cluster has formed, and must be restored manually', async (t) => {
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed);
    const key = `${namespace}/demo`;
    for (const ordinal of [0, 1, 2]) {
      testbed.played().hold(key, 'agent', `demo-${ordinal}`);
    }
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.until('waiting', (each) => valueAt(each, 'status.currentReplicas') === 3);
    const path = pathIn(cluster, CONFIG_MAP, 'demo-formation');
    const { body } = await testbed.client().send('GET', path);
    assert.equal(JSON.parse(String(valueAt(body, 'data.record'))).phase, 'Unformed');
    await testbed.client().send('DELETE', path);
    const lost = await cluster.until(
      'FormationUnknown',
      (each) => conditionOf(each, 'Progressing')?.reason === 'FormationUnknown',
    );
    assert.equal(valueAt(lost, 'status.phase'), 'Failed');
    assert.match(String(valueAt(lost, 'status.message')), /demo-formation\b[^.]*missing/);
    const records = watched.calls.filter(({ verb, name }) => verb === 'create' && name === 'demo-formation');
    assert.equal(records.length, 1);

    const { metadata, data } = Object(body);
    const again = { metadata: { ...metadata, resourceVersion: undefined, uid: undefined }, data };
    const written = await testbed.client().send('POST', path.slice(0, path.lastIndexOf('/')), again);
    assert.equal(written.status, 201, JSON.stringify(written.body));
    for (const ordinal of [0, 1, 2]) {
      testbed.played().release(key, 'agent', `demo-${ordinal}`);
    }
    await cluster.untilSettled();
  });

  it('is re-created as Formed if the status has the cluster ID, even by another operator instance', async (t) => {
    const namespace = await testbed.namespace();
    const first = startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    const clusterID = valueAt(await cluster.untilSettled(), 'status.clusterID');
    await first.stop();
    const path = pathIn(cluster, CONFIG_MAP, 'demo-formation');
    await testbed.client().send('DELETE', path);
    const { watched } = startOperator(t, testbed);
    const recreated = await untilObject(
      testbed.client(),
      path.slice(0, path.lastIndexOf('/')),
      'the re-created record',
      (object) => valueAt(object, 'metadata.name') === 'demo-formation',
    );
    assert.deepEqual(JSON.parse(String(valueAt(recreated, 'data.record'))), {
      format: 1,
      phase: 'Formed',
      clusterUid: valueAt(await cluster.read(), 'metadata.uid'),
      generation: 1,
      maxLearners: 8,
      clusterId: clusterID,
    });
    await cluster.untilSettled();
    assert.ok(!watched.calls.some((call) => isWrite(call) && call.kind === 'Pod'));
  });

  it('that is unreadable is reported and not overwritten', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.untilSettled();
    const path = pathIn(cluster, CONFIG_MAP, 'demo-formation');
    const contentType = 'application/merge-patch+json';
    const broken = await testbed.client().send('PATCH', path, { data: { record: 'oops' } }, { contentType });
    await cluster.until(
      'Degraded',
      (each) =>
        conditionOf(each, 'Degraded')?.reason === 'FormationUnknown' &&
        /demo-formation\b[^.]*cannot be read/.test(String(conditionOf(each, 'Degraded')?.message)),
    );
    const { body } = await testbed.client().send('GET', path);
    assert.equal(valueAt(body, 'metadata.resourceVersion'), valueAt(broken.body, 'metadata.resourceVersion'));
    assert.deepEqual(await podsOf(testbed.client(), cluster), ['demo-0']);
    assert.equal((await objectsOf(testbed.client(), cluster)).size, 9);
  });
});

describe('a volume', () => {
  it('that is deleted with its Pod is replaced, and the member rejoins as a new member', async (t) => {
    const namespace = await testbed.namespace();
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    const before = await cluster.untilSettled();
    await removeWithVolume(cluster, 'demo-1');
    const live = await cluster.until('healed', (each) => {
      const now = idOf(each, 'demo-1');
      return (
        now !== undefined && now !== idOf(before, 'demo-1') && conditionOf(each, 'Ready')?.status === 'True'
      );
    });
    assert.deepEqual(membersIn(live), ['demo-0', 'demo-1', 'demo-2']);
  });

  it('that is lost on two of three members is reported, and nothing is changed', async (t) => {
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
    await cluster.untilSettled();
    const path = pathIn(cluster, CONFIG_MAP, 'demo-formation');
    const record = async () => valueAt((await testbed.client().send('GET', path)).body, 'data.record');
    const recorded = await record();
    const set = pathIn(cluster, STATEFUL_SET, 'demo');
    const spec = async () => valueAt((await testbed.client().send('GET', set)).body, 'spec');
    const applied = await spec();
    const before = watched.calls.length;
    for (const pod of ['demo-1', 'demo-2']) {
      await removeWithVolume(cluster, pod);
    }
    const lost = await cluster.until('lost', (each) => conditionOf(each, 'DataLost')?.status === 'True');
    assert.equal(valueAt(lost, 'status.phase'), 'Failed');
    const writes = watched.calls
      .slice(before)
      .filter((call) => call.namespace === namespace && isWrite(call))
      .filter(({ verb, kind }) => verb !== 'applyStatus' && kind !== 'Event')
      // The operator records the applied indexes in the same ConfigMap as the formation record.
      .filter(({ verb, name }) => verb !== 'update' || name !== 'demo-formation')
      // The Pods can be ready before their agents have reported, and the operator then annotates the StatefulSet later.
      .filter(({ verb, kind }) => verb !== 'apply' || kind !== 'StatefulSet');
    assert.deepEqual(writes, []);
    assert.deepEqual(await spec(), applied);
    assert.equal(await record(), recorded);
  });
});

async function removeWithVolume(cluster: ClusterHandle, pod: string): Promise<void> {
  const claim = pathIn(cluster, CLAIM, `data-${pod}`);
  assert.equal((await testbed.client().send('DELETE', claim)).status, 200);
  const path = `/api/v1/namespaces/${cluster.namespace}/pods/${pod}`;
  assert.equal((await testbed.client().send('DELETE', path)).status, 200);
}

function idOf(cluster: unknown, name: string): unknown {
  const members = valueAt(cluster, 'status.members');
  return Array.isArray(members)
    ? valueAt(
        members.find((member) => valueAt(member, 'name') === name),
        'id',
      )
    : undefined;
}
