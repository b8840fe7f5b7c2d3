/** Tests scaling. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, conditionOf, createCluster } from './cluster-handle.ts';
import { claimsOf, eventsOf, membersIn, pathIn, podsOf } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();

const resized = (size: number): object => ({ spec: { size } });

async function replicasOf(cluster: ClusterHandle): Promise<unknown> {
  const { body } = await testbed.client().send('GET', pathIn(cluster, STATEFUL_SET, cluster.name));
  return valueAt(body, 'spec.replicas');
}

/** Returns the membership changes of a cluster, such as `member left demo-2`. */
function memberChangesOf({ key }: ClusterHandle): readonly string[] {
  return testbed
    .played()
    .facts.filter(({ cluster, what }) => cluster === key && what.startsWith('member'))
    .map(({ what, who }) => `${what} ${who}`);
}

describe('a cluster whose size is edited', () => {
  it('scales up and down, and its members match its Pods at each stage', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 1 });
    await cluster.untilSettled();
    for (const size of [3, 5, 3, 1]) {
      await cluster.edit(resized(size));
      const live = await cluster.untilSettled();
      const expected = Array.from({ length: size }, (_, ordinal) => `demo-${ordinal}`);
      assert.deepEqual(membersIn(live), expected);
      assert.deepEqual(await podsOf(testbed.client(), cluster), expected);
      assert.partialDeepStrictEqual(valueAt(live, 'status'), { phase: 'Running', size, readyReplicas: size });
    }
    const left = memberChangesOf(cluster).filter((line) => line.startsWith('member left'));
    assert.deepEqual(
      left,
      ['4', '3', '2', '1'].map((ordinal) => `member left demo-${ordinal}`),
    );
    assert.equal((await claimsOf(testbed.client(), cluster)).length, 5, 'the volumes are retained');
  });

  it('reaches the last requested size after several quick edits', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    for (const size of [1, 5, 7, 1, 3]) {
      await cluster.edit(resized(size));
    }
    const live = await cluster.untilSettled();
    assert.deepEqual(membersIn(live), ['demo-0', 'demo-1', 'demo-2']);
    assert.equal(await replicasOf(cluster), 3);
  });

  it('hibernates at size 0 without removing a member, and resumes with all members', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    await cluster.edit(resized(0));
    const hibernated = await cluster.until('asleep', (each) => valueAt(each, 'status.phase') === 'Stopped');
    assert.deepEqual(await podsOf(testbed.client(), cluster), []);
    assert.deepEqual(
      membersIn(hibernated),
      ['demo-0', 'demo-1', 'demo-2'],
      'the status still lists the members',
    );
    await cluster.edit(resized(3));
    await cluster.untilSettled();
    const changes = memberChangesOf(cluster);
    assert.deepEqual(
      changes.slice(-3).toSorted(),
      [0, 1, 2].map((ordinal) => `member resumed demo-${ordinal}`),
    );
    assert.ok(!changes.some((line) => line.startsWith('member left')), changes.join('\n'));
  });

  it('resumes from size 0 with all its members before it scales down to a smaller size', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    await cluster.edit(resized(0));
    await cluster.until('asleep', (each) => valueAt(each, 'status.phase') === 'Stopped');
    await cluster.edit(resized(1));
    const live = await cluster.untilSettled();
    assert.deepEqual(membersIn(live), ['demo-0']);
    const changes = memberChangesOf(cluster);
    assert.ok(
      changes.indexOf('member resumed demo-1') < changes.indexOf('member left demo-1'),
      changes.join('\n'),
    );
  });

  it('reports ScaleInUnsafe while the agent of a remaining member is not responding, and scales down afterwards', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 5 });
    await cluster.untilSettled();
    const agent = testbed.played().agentServerOf(cluster.key, 'demo-1');
    assert.ok(agent !== undefined);
    await agent.stopListening();
    await cluster.until(
      'reporting the unresponsive agent',
      (each) => conditionOf(each, 'Degraded')?.reason === 'AgentsSilent',
    );
    await cluster.edit(resized(3));
    const held = await cluster.until(
      'held',
      (each) => conditionOf(each, 'Progressing')?.reason === 'ScaleInUnsafe',
    );
    assert.match(String(conditionOf(held, 'Progressing')?.message), /demo-1/);
    assert.equal(await replicasOf(cluster), 5);
    await agent.listen();
    assert.deepEqual(membersIn(await cluster.untilSettled()), ['demo-0', 'demo-1', 'demo-2']);
    const events = await eventsOf(testbed.client(), cluster);
    assert.equal(events.filter(({ reason }) => reason === 'ScalingHeld').length, 1);
  });

  it('is scaled through its scale subresource, as kubectl scale does', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 1 });
    await cluster.untilSettled();
    const path = `/apis/etcd.etcd.io/v1alpha1/namespaces/${cluster.namespace}/etcdclusters/demo/scale`;
    const contentType = 'application/merge-patch+json';
    const scaled = await testbed.client().send('PATCH', path, { spec: { replicas: 3 } }, { contentType });
    assert.equal(scaled.status, 200);
    assert.deepEqual(membersIn(await cluster.untilSettled()), ['demo-0', 'demo-1', 'demo-2']);
    const scale = await testbed.client().send('GET', path);
    assert.equal(valueAt(scale.body, 'status.replicas'), 3);
    assert.match(String(valueAt(scale.body, 'status.selector')), /etcd\.etcd\.io\/cluster=demo/);
  });
});
