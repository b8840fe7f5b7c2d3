/** Tests that a change of the Pod template replaces the Pods one at a time. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FakeKubernetesFact } from '../support/fake-kubernetes-context.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import type { ApiCall } from '../support/watched-object-api.ts';
import { type ClusterHandle, conditionOf, createCluster } from './cluster-handle.ts';
import { eventsOf, listAt, untilEvent } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed({ canPullImage: (image) => !image.includes('nowhere') });

/** Returns a patch that changes only the Pod template. */
const revised = (revision: string): object => ({
  spec: { podTemplate: { metadata: { annotations: { 'example.com/revision': revision } } } },
});

/** Returns the Pod terminations of a cluster, in order. */
function terminationsOf({ key }: ClusterHandle): readonly FakeKubernetesFact[] {
  return testbed.played().facts.filter(({ cluster, what }) => cluster === key && what === 'pod ends');
}

const namesOf = (facts: readonly FakeKubernetesFact[]): readonly string[] => facts.map(({ who }) => who);

async function makeLeader(cluster: ClusterHandle, pod: string): Promise<void> {
  testbed.played().etcdOf(cluster.key, pod)?.moveLeader(pod);
  testbed.played().wake(cluster.key);
  await cluster.until(`led by ${pod}`, (each) => valueAt(each, 'status.leader') === pod);
}

/** Makes the operator reconcile the cluster, and waits until it has. */
async function triggerReconcile(cluster: ClusterHandle, word: string): Promise<void> {
  const observed = await cluster.edit({ spec: { clientService: { annotations: { word } } } });
  await cluster.until('reconciled', (each) => valueAt(each, 'status.observedGeneration') === observed);
}

/** Returns each Pod's value of the annotation that `revised` sets. */
async function revisionsOf({ namespace }: ClusterHandle): Promise<readonly unknown[]> {
  const pods = await listAt(testbed.client(), `/api/v1/namespaces/${namespace}/pods`);
  return pods.map((pod) => Reflect.get(Object(valueAt(pod, 'metadata.annotations')), 'example.com/revision'));
}

describe('a change of the template', () => {
  it('replaces one Pod at a time, only while all others serve, and the leader last', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    await makeLeader(cluster, 'demo-1');
    await cluster.edit(revised('2'));
    await cluster.untilSettled();
    const terminations = terminationsOf(cluster);
    assert.deepEqual(namesOf(terminations), ['demo-2', 'demo-0', 'demo-1']);
    assert.deepEqual(
      terminations.map(({ down }) => down),
      [[], [], []],
      'no two Pods are down at once',
    );
    assert.deepEqual(
      terminations.map(({ leads }) => leads),
      [false, false, true],
    );
    assert.deepEqual(await revisionsOf(cluster), ['2', '2', '2']);
  });

  it('is not caused by a change of the size or of a Service', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    await cluster.edit({ spec: { size: 5, clientService: { type: 'NodePort' } } });
    await cluster.untilSettled();
    assert.deepEqual(terminationsOf(cluster), []);
  });

  it('waits while a member is unhealthy, and continues when it recovers', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    const agent = testbed.played().agentServerOf(cluster.key, 'demo-2');
    await agent?.stopListening();
    await cluster.until('Degraded', (each) => conditionOf(each, 'Degraded')?.status === 'True');
    await cluster.edit(revised('2'));
    await cluster.until(
      'waiting',
      (each) =>
        conditionOf(each, 'Progressing')?.reason === 'RollingOut' &&
        /waiting for demo-2\b/i.test(String(conditionOf(each, 'Progressing')?.message)),
    );
    assert.deepEqual(terminationsOf(cluster), []);
    await agent?.listen();
    await cluster.untilSettled();
    assert.deepEqual(
      terminationsOf(cluster).map(({ down }) => down),
      [[], [], []],
    );
  });

  it('is on hold while the cluster is paused', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    const paused = await cluster.edit({
      spec: { pause: true, size: 5, ...Object(valueAt(revised('2'), 'spec')) },
    });
    await cluster.until(
      'paused',
      (each) =>
        valueAt(each, 'status.observedGeneration') === paused &&
        conditionOf(each, 'Progressing')?.reason === 'Paused',
    );
    assert.deepEqual(await revisionsOf(cluster), [undefined, undefined, undefined]);
    assert.deepEqual(terminationsOf(cluster), []);
    await cluster.edit({ spec: { pause: false } });
    await cluster.untilSettled();
    assert.deepEqual(await revisionsOf(cluster), ['2', '2', '2', '2', '2']);
  });

  it('upgrades to the next minor version one Pod at a time, and reports the start and the end', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', {
      size: 3,
      version: 'v3.6.16',
    });
    await cluster.untilSettled();
    await cluster.edit({ spec: { version: 'v3.7.3' } });
    const live = await cluster.until(
      'running the new version',
      (each) => valueAt(each, 'status.version') === 'v3.7.3',
    );
    assert.equal(valueAt(live, 'status.targetVersion'), 'v3.7.3');
    await cluster.untilSettled();
    assert.deepEqual(
      terminationsOf(cluster).map(({ down }) => down),
      [[], [], []],
    );
    for (const reason of ['UpgradeStarted', 'UpgradeFinished']) {
      await untilEvent(testbed, cluster, reason);
    }
  });

  it('with a missing image affects only one Pod, which recovers after the correction', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    await cluster.edit({ spec: { repository: 'nowhere.example/etcd' } });
    const stuck = await cluster.until('stuck', (each) =>
      /ImagePullBackOff/.test(String(valueAt(each, 'status.message'))),
    );
    assert.equal(conditionOf(stuck, 'Available')?.status, 'True');
    await triggerReconcile(cluster, 'again');
    assert.deepEqual(namesOf(terminationsOf(cluster)), ['demo-2']);
    await cluster.edit({ spec: { repository: 'quay.io/coreos/etcd' } });
    await cluster.untilSettled();
    const terminations = terminationsOf(cluster);
    assert.equal(terminations[1]?.who, 'demo-2', 'the stuck Pod is replaced first');
    assert.ok(terminations.slice(2).every(({ down }) => down.length === 0));
  });
});

describe('a change that arrives during a reconcile', () => {
  it('is not reported as observed before it is applied', async (t) => {
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 1 });
    await cluster.untilSettled();
    const [busy, released, seen] = [1, 2, 3].map(() => Promise.withResolvers<void>());
    assert.ok(busy !== undefined && released !== undefined && seen !== undefined);
    const { apply } = watched.api;
    watched.api.apply = async (type, object, signal) => {
      if (object.metadata.name === 'demo-client') {
        busy.resolve();
        await released.promise;
      }
      return apply(type, object, signal);
    };
    watched.onEvent = (_kind, event) => {
      if ('object' in event && event.object.metadata.generation === 2) {
        seen.resolve();
      }
    };
    await testbed.client().send('DELETE', `/api/v1/namespaces/${cluster.namespace}/services/demo-client`);
    await busy.promise;
    await cluster.edit(revised('2'));
    await seen.promise;
    released.resolve();
    await testbed.played().until(() => terminationsOf(cluster).length > 0, AbortSignal.timeout(30_000));
    await cluster.untilSettled();
    const isOfSecond = ({ sent }: ApiCall): boolean =>
      valueAt(sent, 'status.observedGeneration') === 2 ||
      JSON.stringify(valueAt(sent, 'spec.template.metadata.annotations'))?.includes('revision') === true;
    assert.equal(
      watched.calls.find(isOfSecond)?.kind,
      'StatefulSet',
      'the StatefulSet is updated before the status',
    );
  });
});

describe('a stale view', () => {
  it('of the Pods never causes a second Pod deletion while the first Pod is being replaced', async (t) => {
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    const removals = (): readonly string[] =>
      watched.calls.flatMap((call) => (call.verb === 'remove' && call.kind === 'Pod' ? [call.name] : []));
    // The agent keeps reporting a healthy member, and the operator's cache does not show the deletion.
    testbed.played().hold(cluster.key, 'end', 'demo-2');
    watched.lag('Pod');
    await cluster.edit(revised('2'));
    await testbed.played().until(() => terminationsOf(cluster).length > 0, AbortSignal.timeout(30_000));
    for (const word of ['one', 'two', 'three']) {
      testbed.played().confirm(cluster.key);
      await triggerReconcile(cluster, word);
    }
    assert.deepEqual(removals(), ['demo-2']);
    watched.catchUp('Pod');
    testbed.played().release(cluster.key, 'end', 'demo-2');
    await cluster.untilSettled();
    assert.deepEqual(removals(), ['demo-2', 'demo-1', 'demo-0']);
    assert.ok(terminationsOf(cluster).every(({ down }) => down.length === 0));
  });

  it('of the StatefulSet does not make a current Pod look outdated', async (t) => {
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    watched.lag('StatefulSet');
    await cluster.edit(revised('2'));
    await triggerReconcile(cluster, 'one');
    await triggerReconcile(cluster, 'two');
    assert.deepEqual(terminationsOf(cluster), [], 'the operator does not know yet which Pods are outdated');
    watched.catchUp('StatefulSet');
    await cluster.untilSettled();
    assert.equal(terminationsOf(cluster).length, 3);
  });

  it('in the StatefulSet controller does not make a current Pod look outdated', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    testbed.played().hold(cluster.key, 'controller', 'demo');
    await cluster.edit(revised('2'));
    await triggerReconcile(cluster, 'one');
    assert.deepEqual(terminationsOf(cluster), []);
    testbed.played().release(cluster.key, 'controller', 'demo');
    await cluster.untilSettled();
    assert.equal(terminationsOf(cluster).length, 3);
  });

  it('of the EtcdCluster does not duplicate an Event', async (t) => {
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 1 });
    await cluster.untilSettled();
    await cluster.edit({ spec: { size: 3 } });
    await testbed.played().until(() => hasJoinedMember(cluster), AbortSignal.timeout(30_000));
    watched.lag('EtcdCluster');
    await cluster.untilSettled();
    for (let round = 0; round < 3; round++) {
      testbed.played().confirm(cluster.key);
    }
    watched.catchUp('EtcdCluster');
    await triggerReconcile(cluster, 'one');
    const events = await eventsOf(testbed.client(), cluster);
    assert.deepEqual(
      events.filter(({ count }) => count !== 1),
      [],
    );
  });
});

function hasJoinedMember({ key }: ClusterHandle): boolean {
  return testbed.played().facts.some(({ cluster, what }) => cluster === key && what === 'member joined');
}
