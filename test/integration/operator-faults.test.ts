/** Tests API server outages, rejected requests, unresponsive agents, and specs that refer to missing objects. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, conditionOf, createCluster, untilObject } from './cluster-handle.ts';
import { emitWarning, eventsOf, pathIn, podsOf, untilEvent } from './cluster-objects-and-events.ts';
import { backingEtcdOf } from './kube-client-fixture.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();

describe('an API server that is killed and comes back', () => {
  it('during the creation of five clusters delays them without failing any or duplicating an Event', async (t) => {
    const { watched } = startOperator(t, testbed);
    const namespace = await testbed.namespace();
    const names = ['a', 'b', 'c', 'd', 'e'];
    const created = await Promise.all(
      names.map((name) => createCluster(testbed, namespace, name, { size: 3 })),
    );
    const started = Promise.withResolvers<void>();
    watched.fate = ({ verb, kind }) => {
      if (verb === 'apply' && kind === 'StatefulSet') {
        started.resolve();
      }
      return 'pass';
    };
    await started.promise;
    await testbed.server().stop('SIGKILL');
    await testbed.server().start(t.signal);
    for (const cluster of created) {
      await cluster.untilSettled();
      assert.deepEqual(
        (await eventsOf(testbed.client(), cluster)).filter(({ count }) => count !== 1),
        [],
      );
    }
  });

  it('with a compacted history is listed again, so that a missing object is re-created', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 1 });
    await cluster.untilSettled();
    const etcd = await backingEtcdOf(testbed.server());
    await testbed.server().stop('SIGKILL');
    await etcd.removeKey(`/registry/services/specs/${cluster.namespace}/demo-client`);
    await etcd.compact();
    await testbed.server().start(t.signal);
    await untilObject(
      testbed.client(),
      `/api/v1/namespaces/${cluster.namespace}/services`,
      'the re-created Service',
      (object) => valueAt(object, 'metadata.name') === 'demo-client',
    );
    await cluster.untilSettled();
  });
});

describe('a failed API call', () => {
  it('is retried: the status is written later, and its Events are emitted once', async (t) => {
    const { watched } = startOperator(t, testbed);
    let failures = 4;
    watched.fate = ({ verb }) => {
      const fails = verb === 'applyStatus' && failures > 0;
      failures -= Number(fails);
      return fails ? (failures % 2 === 0 ? 'cut' : 'lose') : 'pass';
    };
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    assert.equal(failures, 0);
    const messages = (await eventsOf(testbed.client(), cluster)).map(({ message }) => message);
    assert.equal(new Set(messages).size, messages.length);
  });
});

describe('an agent that stops responding', () => {
  it('makes the cluster Degraded but still Available, until the agent responds again', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 3 });
    await cluster.untilSettled();
    const agent = testbed.played().agentServerOf(cluster.key, 'demo-1');
    await agent?.stopListening();
    const degraded = await cluster.until(
      'degraded',
      (each) => conditionOf(each, 'Degraded')?.reason === 'AgentsSilent',
    );
    assert.match(String(conditionOf(degraded, 'Degraded')?.message), /demo-1\b.*still serving/);
    assert.equal(conditionOf(degraded, 'Available')?.status, 'True');
    await agent?.listen();
    await cluster.until('well', (each) => conditionOf(each, 'Degraded')?.status === 'False');
  });

  it('before its first report is mentioned in the status', async (t) => {
    const namespace = await testbed.namespace();
    testbed.played().hold(`${namespace}/demo`, 'agent', 'demo-0');
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.until('with a Pod', (each) => valueAt(each, 'status.currentReplicas') === 1);
    await testbed.played().agentServerOf(cluster.key, 'demo-0')?.stopListening();
    await cluster.until('waiting', (each) => /agent.*respond/i.test(String(valueAt(each, 'status.message'))));
    await testbed.played().agentServerOf(cluster.key, 'demo-0')?.listen();
    testbed.played().release(cluster.key, 'agent', 'demo-0');
    await cluster.untilSettled();
  });
});

describe('a rejection by Kubernetes', () => {
  it('of an object that exceeds a quota is quoted in a condition and an Event, and the request is retried', async (t) => {
    const namespace = await testbed.namespace();
    const quota = `/api/v1/namespaces/${namespace}/resourcequotas`;
    const hard = { 'count/services': '0' };
    await testbed.client().send('POST', quota, { metadata: { name: 'none' }, spec: { hard } });
    const contentType = 'application/merge-patch+json';
    const status = { hard, used: { 'count/services': '0' } };
    await testbed.client().send('PATCH', `${quota}/none/status`, { status }, { contentType });
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    const rejected = await cluster.until(
      'refused',
      (each) => conditionOf(each, 'Progressing')?.reason === 'ObjectRefused',
    );
    assert.match(
      String(conditionOf(rejected, 'Progressing')?.message),
      /Service demo-.* exceeded quota: none/,
    );
    await untilEvent(testbed, cluster, 'ObjectRefused');
    await testbed.client().send('DELETE', `${quota}/none`);
    await cluster.untilSettled();
  });

  it('of a Pod is quoted from the Warning on the StatefulSet', async (t) => {
    const namespace = await testbed.namespace();
    const key = `${namespace}/demo`;
    testbed.played().hold(key, 'controller', 'demo');
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
    const set = await untilObject(testbed.client(), sets, 'the StatefulSet', () => true);
    await emitWarning(
      testbed,
      STATEFUL_SET,
      set,
      'FailedCreate',
      'create Pod demo-0 in StatefulSet demo failed: exceeded quota: none',
    );
    await cluster.until('quoting the Warning', (each) =>
      /exceeded quota: none/.test(String(conditionOf(each, 'Progressing')?.message)),
    );
    const triedAt = (each: unknown): unknown =>
      Reflect.get(Object(valueAt(each, 'metadata.annotations')), 'etcd.etcd.io/tried-at');
    await untilObject(
      testbed.client(),
      sets,
      'the annotation that makes the StatefulSet controller retry',
      (each) => typeof triedAt(each) === 'string',
    );
    testbed.played().release(key, 'controller', 'demo');
    await cluster.untilSettled();
    await untilObject(
      testbed.client(),
      sets,
      'the removal of that annotation',
      (each) => triedAt(each) === undefined,
    );
  });
});

/** TLS settings that refer to missing objects, each with the expected reason. */
const MISSING_SOURCES: readonly (readonly [tls: object, reason: string])[] = [
  [{ certificateSecret: 'own-tls', caSecret: 'own-ca' }, 'SecretMissing'],
  [{ caSecret: 'own-ca' }, 'SecretMissing'],
  [{ issuerRef: { name: 'house' } }, 'IssuerUnavailable'],
];

describe('a spec whose certificates are unavailable', () => {
  for (const [tls, reason] of MISSING_SOURCES) {
    it(`starts no Pod and reports ${reason} for ${JSON.stringify(tls)}, until the spec is corrected`, async (t) => {
      const namespace = await testbed.namespace();
      startOperator(t, testbed);
      const cluster = await createCluster(testbed, namespace, 'demo', { size: 1, security: { tls } });
      const failed = await cluster.until('reported', (each) => valueAt(each, 'status.phase') === 'Failed');
      assert.equal(conditionOf(failed, 'TLSReady')?.reason, reason);
      assert.deepEqual(await podsOf(testbed.client(), cluster), []);
      const set = await testbed.client().send('GET', pathIn(cluster, STATEFUL_SET, 'demo'));
      assert.equal(set.status, 404);
      await cluster.edit({ spec: { security: null } });
      await cluster.untilSettled();
    });
  }

  it('does not change the Pod template of a running cluster, but scales it', async (t) => {
    startOperator(t, testbed);
    const cluster = await createCluster(testbed, await testbed.namespace(), 'demo', { size: 1 });
    await cluster.untilSettled();
    const before = await templateOf(cluster);
    await cluster.edit({ spec: { size: 3, security: { tls: { caSecret: 'own-ca' } } } });
    const failed = await cluster.until(
      'reported',
      (each) => conditionOf(each, 'TLSReady')?.reason === 'SecretMissing',
    );
    assert.equal(conditionOf(failed, 'Available')?.status, 'True');
    assert.deepEqual(await templateOf(cluster), before);
    await cluster.until('scaled', (each) => valueAt(each, 'status.readyReplicas') === 3);
    await cluster.edit({ spec: { security: null } });
    await cluster.untilSettled();
    assert.equal((await podsOf(testbed.client(), cluster)).length, 3);
  });
});

async function templateOf(cluster: ClusterHandle): Promise<unknown> {
  const { body } = await testbed.client().send('GET', pathIn(cluster, STATEFUL_SET, cluster.name));
  return valueAt(body, 'spec.template');
}
