/** Tests which namespaces an operator manages, which RBAC permissions it needs, and how it uses its Lease. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { runOperator } from '../../src/operator/main.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { conditionOf, createCluster, untilObject } from './cluster-handle.ts';
import { membersIn } from './cluster-objects-and-events.ts';
import { API } from './custom-resources.ts';
import { configWith, kubeconfigFor } from './operator-config.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();
const RBAC = '/apis/rbac.authorization.k8s.io/v1';

/** Returns the RBAC rules that the chart grants to the operator. */
function rulesOfChart(): unknown {
  const file = join(
    import.meta.dirname,
    '..',
    '..',
    'manifests/charts/etcd-operator/files/operator-rules.yaml',
  );
  return parse(readFileSync(file, 'utf8'));
}

/** Grants the chart's rules to `user`, with a Role in each of `namespaces` or with a ClusterRole. */
async function grantChartRules(user: string, namespaces: readonly string[] | undefined): Promise<void> {
  const subjects = [{ kind: 'User', name: user, apiGroup: 'rbac.authorization.k8s.io' }];
  const [prefix, kind] = namespaces === undefined ? ['cluster', 'ClusterRole'] : ['', 'Role'];
  const places = namespaces?.map((namespace) => `${RBAC}/namespaces/${namespace}`) ?? [RBAC];
  for (const place of places) {
    const made = [
      await testbed
        .client()
        .send('POST', `${place}/${prefix}roles`, { metadata: { name: user }, rules: rulesOfChart() }),
      await testbed.client().send('POST', `${place}/${prefix}rolebindings`, {
        metadata: { name: user },
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name: user },
        subjects,
      }),
    ];
    assert.deepEqual(
      made.map(({ status }) => status),
      [201, 201],
    );
  }
}

describe('an operator with the RBAC rules of its chart', () => {
  it('is denied nothing during a name conflict, a creation, a scale-up, a rollout and a deletion', async (t) => {
    await grantChartRules('operator-everywhere', undefined);
    const namespace = await testbed.namespace();
    const { watched } = startOperator(t, testbed, { user: 'operator-everywhere' });
    const taken = `/api/v1/namespaces/${namespace}/configmaps`;
    await testbed.client().send('POST', taken, { metadata: { name: 'quarrel-formation' } });
    const conflicting = await createCluster(testbed, namespace, 'quarrel', { size: 1 });
    await conflicting.until('hindered', (each) => conditionOf(each, 'Progressing')?.reason === 'NameTaken');
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.untilSettled();
    await cluster.edit({
      spec: {
        size: 3,
        security: { networkPolicy: true },
        podTemplate: { metadata: { annotations: { a: 'b' } } },
      },
    });
    await cluster.untilSettled();
    await cluster.edit({ spec: { security: { networkPolicy: false } } });
    await cluster.untilSettled();
    await cluster.remove();
    await cluster.gone();
    // Nodes have their own ClusterRole, without which the operator must work too.
    assert.deepEqual(
      watched.forbidden.filter(({ kind }) => kind !== 'Node'),
      [],
    );
  });
});

describe('an operator of two namespaces', () => {
  it('manages both with only a Role in each, and ignores other namespaces', async (t) => {
    const namespaces = [await testbed.namespace(), await testbed.namespace()];
    const elsewhere = await testbed.namespace();
    await grantChartRules('operator-of-two', namespaces);
    const { watched } = startOperator(t, testbed, { namespaces, user: 'operator-of-two' });
    const theirs = await createCluster(testbed, elsewhere, 'demo', { size: 1 });
    for (const namespace of namespaces) {
      const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
      assert.equal(membersIn(await cluster.untilSettled()).length, 3);
    }
    assert.equal(valueAt(await theirs.read(), 'status'), undefined);
    assert.deepEqual(
      watched.calls.filter(({ namespace }) => namespace === undefined || !namespaces.includes(namespace)),
      [],
    );
    assert.deepEqual(watched.forbidden, []);
  });
});

/** A manifest of each kind, with the expected reason if the object that it refers to is missing. */
const WAITING: readonly (readonly [plural: string, kind: string, manifest: string, reason: string])[] = [
  ['etcdbackups', 'EtcdBackup', 'backup-to-s3-every-night.yaml', 'ClusterMissing'],
  ['etcdrestores', 'EtcdRestore', 'restore-into-a-new-cluster.yaml', 'BackupMissing'],
];

function manifestOf(kind: string, file: string): object {
  const documents = parseAllDocuments(readFileSync(join(import.meta.dirname, 'manifests', file), 'utf8'));
  const found = documents.map((each) => each.toJSON()).find((each) => valueAt(each, 'kind') === kind);
  return { ...found, metadata: { name: 'one' } };
}

describe('a backup and a restore that refer to a missing object', () => {
  for (const [plural, kind, manifest, reason] of WAITING) {
    it(`wait, and report the reason once: ${kind}`, async (t) => {
      const namespace = await testbed.namespace();
      const { watched } = startOperator(t, testbed);
      const collection = `${API}/namespaces/${namespace}/${plural}`;
      const made = await testbed.client().send('POST', collection, manifestOf(kind, manifest));
      assert.equal(made.status, 201, JSON.stringify(made.body));
      const pending = await untilObject(
        testbed.client(),
        collection,
        'reported',
        (each) => valueAt(each, 'status.conditions.0.observedGeneration') === 1,
      );
      assert.partialDeepStrictEqual(conditionOf(pending, 'Ready'), { status: 'False', reason });
      // Create a cluster, by which time a second status write would have happened.
      await (await createCluster(testbed, namespace, 'meanwhile', { size: 1 })).untilSettled();
      const answers = watched.calls.filter((call) => call.kind === kind && call.verb === 'applyStatus');
      // A reconcile can run before the cache shows the first write. The API server rejects its outdated resourceVersion.
      const versions = answers.map(({ sent }, index) => valueAt(sent, 'metadata.resourceVersion') ?? index);
      assert.equal(new Set(versions).size, 1);
    });
  }
});

/** A loopback address that no other test uses. */
const METRICS_ADDRESS = { host: '127.91.17.1', port: 8080 };

/** Polls the metrics endpoint, which is the only external sign of whether the operator is the leader. */
async function untilLeading(expected: 0 | 1, signal: AbortSignal): Promise<void> {
  while (/^quorate_operator_leading (\d)$/m.exec(await fetchMetrics(signal))?.[1] !== String(expected)) {
    await pause(100, signal);
  }
}

async function fetchMetrics(signal: AbortSignal): Promise<string> {
  const response = await fetch(`http://${METRICS_ADDRESS.host}:${METRICS_ADDRESS.port}/metrics`, { signal });
  return response.text();
}

describe('an operator with a Lease', () => {
  it('stops reconciling when it loses the Lease, and resumes when it acquires the Lease again', async (t) => {
    const namespace = await testbed.namespace();
    const stop = new AbortController();
    t.after(() => stop.abort());
    const config = {
      ...configWith(await kubeconfigFor(t, testbed.server()), namespace),
      metricsAddress: METRICS_ADDRESS,
    };
    const ended = runOperator(config, stop.signal);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.untilSettled();
    const gauge = `etcd_cluster_health{namespace="${namespace}",cluster="demo"}`;
    assert.ok((await fetchMetrics(t.signal)).includes(`${gauge} 1\n`));
    const leases = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/quorate-operator`;
    const stolen = { spec: { holderIdentity: 'another-operator', renewTime: '2026-01-02T03:04:05.000000Z' } };
    const taken = await testbed
      .client()
      .send('PATCH', leases, stolen, { contentType: 'application/merge-patch+json' });
    assert.equal(taken.status, 200);
    await untilLeading(0, t.signal);
    assert.ok(
      !(await fetchMetrics(t.signal)).includes(gauge),
      'a former leader exports no cluster metrics, because they may be stale',
    );
    const other = startOperator(t, testbed, { namespaces: [namespace] });
    await other.ready;
    const generation = await cluster.edit({ spec: { size: 3 } });
    const live = await cluster.untilSettled();
    assert.equal(valueAt(live, 'status.observedGeneration'), generation);
    await other.stop();
    const later = await cluster.edit({ spec: { size: 1 } });
    await untilLeading(1, t.signal);
    assert.equal(valueAt(await cluster.untilSettled(), 'status.observedGeneration'), later);
    const { body } = await testbed.client().send('GET', leases);
    assert.notEqual(
      valueAt(body, 'spec.holderIdentity'),
      'another-operator',
      'an expired Lease is taken over',
    );
    stop.abort();
    assert.equal(await ended, 'stopped');
  });

  it('releases the Lease immediately when it stops', async (t) => {
    const namespace = await testbed.namespace();
    const kubeconfig = await kubeconfigFor(t, testbed.server());
    const [first, second] = [new AbortController(), new AbortController()];
    t.after(() => second.abort());
    const firstEnded = runOperator(configWith(kubeconfig, namespace), first.signal);
    await (await createCluster(testbed, namespace, 'one', { size: 1 })).untilSettled();
    const secondEnded = runOperator(configWith(kubeconfig, namespace), second.signal);
    first.abort();
    assert.equal(await firstEnded, 'stopped');
    await (await createCluster(testbed, namespace, 'two', { size: 1 })).untilSettled();
    second.abort();
    assert.equal(await secondEnded, 'stopped');
  });
});
