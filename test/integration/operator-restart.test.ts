/**
 * Kills an operator at each point of its work, and starts another. Each run kills the first operator after the API
 * server has applied one of its writes, but before the response arrives. For the second operator, this is the same as a
 * kill just before the next write.
 */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { isWrite } from '../support/watched-object-api.ts';
import { type ClusterHandle, createCluster } from './cluster-handle.ts';
import { eventsOf, membersIn, pathIn, podsOf } from './cluster-objects-and-events.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed({ workers: 8 });

/** The number of concurrent operators. Each watches only its own namespace. */
const CONCURRENCY = 6;

type Scenario = {
  /** Creates the state that exists before the first operator starts. */
  readonly prepare: (namespace: string) => Promise<ClusterHandle>;
  /** Makes the change that the operator must apply. */
  readonly change: (cluster: ClusterHandle) => Promise<unknown>;
  readonly done: (cluster: ClusterHandle) => Promise<unknown>;
  readonly verify: (cluster: ClusterHandle) => Promise<void>;
};

/**
 * Runs the scenario once, and kills the operator at write number `killAt`, counted from 1. Returns the number of
 * writes.
 */
async function run(t: TestContext, scenario: Scenario, killAt: number): Promise<number> {
  const namespace = await testbed.namespace();
  const cluster = await scenario.prepare(namespace);
  const killed = Promise.withResolvers<void>();
  let writes = 0;
  const first = startOperator(t, testbed, { namespaces: [namespace] });
  first.watched.fate = (call) => {
    writes += Number(isWrite(call));
    if (writes < killAt || !isWrite(call)) {
      return 'pass';
    }
    killed.resolve();
    return writes === killAt ? 'lose' : 'cut';
  };
  await scenario.change(cluster);
  const ended = scenario.done(cluster);
  // The awaited state may be reached only after the kill.
  ended.catch(() => undefined);
  await Promise.race([killed.promise, ended]);
  await first.kill();
  const second = startOperator(t, testbed, { namespaces: [namespace] });
  await ended;
  await scenario.verify(cluster);
  await assertUniqueEvents(cluster);
  await second.stop();
  return writes;
}

/** Asserts that no Event is duplicated. An Event may be lost with the killed operator. */
async function assertUniqueEvents(cluster: ClusterHandle): Promise<void> {
  const events = await eventsOf(testbed.client(), cluster);
  const texts = events.map(({ reason, message }) => `${reason}: ${message}`);
  assert.equal(new Set(texts).size, texts.length, texts.join('\n'));
  assert.deepEqual(
    events.filter(({ count }) => count !== 1),
    [],
  );
}

/** Runs the scenario with a kill before the first write, and with a kill at each write of an undisturbed run. */
async function killEverywhere(t: TestContext, scenario: Scenario): Promise<void> {
  const writes = await run(t, scenario, Number.POSITIVE_INFINITY);
  assert.ok(writes > 0);
  const runs = Array.from({ length: writes + 1 }, (_, index) => index);
  const workers = Array.from({ length: CONCURRENCY }, async () => {
    for (let killAt = runs.shift(); killAt !== undefined; killAt = runs.shift()) {
      await run(t, scenario, killAt).catch((cause: unknown) => {
        throw new Error(`killed at write ${killAt} of ${writes}`, { cause });
      });
    }
  });
  await Promise.all(workers);
}

async function createSettledCluster(t: TestContext, namespace: string, size: number): Promise<ClusterHandle> {
  const cluster = await createCluster(testbed, namespace, 'demo', { size });
  const operator = startOperator(t, testbed, { namespaces: [namespace] });
  await cluster.untilSettled();
  await operator.stop();
  return cluster;
}

async function generationOfSet(cluster: ClusterHandle): Promise<unknown> {
  const { body } = await testbed.client().send('GET', pathIn(cluster, STATEFUL_SET, cluster.name));
  return valueAt(body, 'metadata.generation');
}

const terminationsOf = ({ key }: ClusterHandle) =>
  testbed.played().facts.filter(({ cluster, what }) => cluster === key && what === 'pod ends');

describe('an operator that is killed at each of its writes and restarted', () => {
  it('still creates the cluster', async (t) => {
    await killEverywhere(t, {
      prepare: (namespace) => createCluster(testbed, namespace, 'demo', { size: 3 }),
      change: async () => undefined,
      done: (cluster) => cluster.untilSettled(),
      verify: async (cluster) => {
        assert.deepEqual(membersIn(await cluster.read()), ['demo-0', 'demo-1', 'demo-2']);
        assert.equal(await generationOfSet(cluster), 1, 'the StatefulSet was never changed');
        assert.deepEqual(terminationsOf(cluster), []);
      },
    });
  });

  it('still scales the cluster down', async (t) => {
    await killEverywhere(t, {
      prepare: (namespace) => createSettledCluster(t, namespace, 3),
      change: (cluster) => cluster.edit({ spec: { size: 1 } }),
      done: (cluster) => cluster.untilSettled(),
      verify: async (cluster) => {
        assert.deepEqual(membersIn(await cluster.read()), ['demo-0']);
        assert.equal(await generationOfSet(cluster), 3, 'from 3 to 2 to 1');
        assert.deepEqual(
          terminationsOf(cluster).map(({ who }) => who),
          ['demo-2', 'demo-1'],
        );
      },
    });
  });

  it('still replaces the Pods one at a time', async (t) => {
    await killEverywhere(t, {
      prepare: (namespace) => createSettledCluster(t, namespace, 3),
      change: (cluster) =>
        cluster.edit({ spec: { podTemplate: { metadata: { annotations: { revision: '2' } } } } }),
      done: async (cluster) => {
        await testbed.played().until(() => terminationsOf(cluster).length >= 3, AbortSignal.timeout(120_000));
        return cluster.untilSettled();
      },
      verify: async (cluster) => {
        assert.equal(await generationOfSet(cluster), 2);
        assert.deepEqual(
          terminationsOf(cluster).map(({ down }) => down),
          [[], [], []],
        );
      },
    });
  });

  it('still deletes the cluster', async (t) => {
    await killEverywhere(t, {
      prepare: (namespace) => createSettledCluster(t, namespace, 1),
      change: (cluster) => cluster.remove(),
      done: (cluster) => cluster.gone(),
      verify: async (cluster) => {
        assert.deepEqual(await podsOf(testbed.client(), cluster), []);
      },
    });
  });
});
