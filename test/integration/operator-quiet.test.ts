/**
 * Tests the load of an idle operator on the API server, and the isolation between the reconciles of different clusters.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ApiCall, textOf, type WatchedApi } from '../support/watched-object-api.ts';
import { type ClusterHandle, createCluster } from './cluster-handle.ts';
import { type OperatorTestbed, setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();

/** The maximum number of rounds until the last Event is written and the status stops changing. */
const ROUNDS_MAX = 10;

const callsFor = ({ calls }: WatchedApi, { namespace }: ClusterHandle): readonly ApiCall[] =>
  calls.filter((call) => call.namespace === namespace);

/**
 * Makes every agent repeat its report. Then creates another cluster, by which time the operator must have processed the
 * reports.
 */
async function runRound(cluster: ClusterHandle, name: string): Promise<void> {
  const played = testbed.played();
  const agents = ['demo-0', 'demo-1', 'demo-2'].map((pod) => played.agentServerOf(cluster.key, pod));
  const received = Promise.all(agents.map((agent) => agent?.nextRequest()));
  played.confirm(cluster.key);
  // The next request from the operator shows that it has received the previous response.
  await received;
  const elsewhere = await createCluster(testbed, await testbed.namespace(), name, { size: 1 });
  await elsewhere.untilSettled();
}

async function untilQuiet(watched: WatchedApi, cluster: ClusterHandle): Promise<void> {
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const before = callsFor(watched, cluster).length;
    await runRound(cluster, `settling-${round}`);
    if (callsFor(watched, cluster).length === before) {
      return;
    }
  }
  const last = callsFor(watched, cluster).slice(-5).map(textOf);
  assert.fail(`no round without calls; the last were ${last.join(', ')}`);
}

describe('an idle cluster', () => {
  it('causes no API call, however often its agents repeat their reports', async (t) => {
    const { watched } = startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    await untilQuiet(watched, cluster);
    const before = callsFor(watched, cluster).length;
    for (let round = 0; round < 3; round++) {
      await runRound(cluster, `busy-${round}`);
    }
    assert.deepEqual(callsFor(watched, cluster).slice(before).map(textOf), []);
  });

  it('causes no API call after an operator restart, except in the first reconcile', async (t) => {
    const first = startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    const version = valueAt(await cluster.untilSettled(), 'metadata.resourceVersion');
    await untilQuiet(first.watched, cluster);
    const settled = valueAt(await cluster.read(), 'metadata.resourceVersion');
    await first.stop();
    const { watched } = startOperator(t, testbed);
    await untilQuiet(watched, cluster);
    assert.equal(valueAt(await cluster.read(), 'metadata.resourceVersion'), settled, `after ${version}`);
    const objects = callsFor(watched, cluster).map(textOf);
    assert.equal(new Set(objects).size, objects.length, `each object once at most: ${objects.join(', ')}`);
    assert.ok(!objects.some((call) => /Event|EtcdCluster/.test(call)), objects.join(', '));
  });
});

describe('an exception in the reconcile of one cluster', () => {
  it('does not affect other clusters, and the cluster is created once the exceptions stop', async (t) => {
    const namespace = await testbed.namespace();
    const { watched, log } = startOperator(t, testbed);
    let isBroken = true;
    let thrown = 0;
    watched.fate = (call) => {
      const isHit = isBroken && call.namespace === namespace && call.name.startsWith('cursed');
      thrown += Number(isHit);
      return isHit ? 'throw' : 'pass';
    };
    const cursed = await createCluster(testbed, namespace, 'cursed', { size: 1 });
    const others = await Promise.all(
      ['a', 'b', 'c'].map((name) => createCluster(testbed, namespace, name, { size: 1 })),
    );
    await Promise.all(others.map((cluster) => cluster.untilSettled()));
    await untilThrown(testbed, namespace, () => thrown >= 3);
    assert.ok(log.lines.some(({ msg }) => /an exception at/.test(String(msg))));
    isBroken = false;
    await cursed.untilSettled();
  });

  it('or a reconcile that hangs leaves enough workers for the other clusters', async (t) => {
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed);
    const released = Promise.withResolvers<void>();
    const send = watched.api.apply;
    watched.api.apply = async (type, object, signal) => {
      if (object.metadata.name.startsWith('cursed')) {
        await released.promise;
      }
      return send(type, object, signal);
    };
    const cursed = await createCluster(testbed, namespace, 'cursed', { size: 1 });
    for (const name of ['a', 'b', 'c']) {
      await (await createCluster(testbed, namespace, name, { size: 1 })).untilSettled();
    }
    released.resolve();
    await cursed.untilSettled();
  });
});

/** Creates other clusters until `holds` returns true. */
async function untilThrown(
  environment: OperatorTestbed,
  namespace: string,
  holds: () => boolean,
): Promise<void> {
  for (let round = 0; !holds() && round < ROUNDS_MAX; round++) {
    await (await createCluster(environment, namespace, `meanwhile-${round}`, { size: 1 })).untilSettled();
  }
  assert.ok(holds());
}
