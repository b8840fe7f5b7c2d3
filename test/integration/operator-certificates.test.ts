/**
 * Tests how the operator manages certificates on a real API server. No Pods run, because fake agents do not support
 * TLS.
 */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { dataIn } from '../../src/adapters/kube/kube-object.ts';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';
import { readCertificate } from '../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { podNameOf } from '../../src/model/member-names-and-urls.ts';
import { SECRET, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import type { AnyLiveObject } from '../support/any-object.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, conditionOf, createCluster, untilObject } from './cluster-handle.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const DAY_MS = 86_400_000;
const testbed = setUpOperatorTestbed();

/** Creates a cluster without Pods. The operator gets as far as creating the StatefulSet. */
async function createClusterWithoutPods(
  t: TestContext,
  name: string,
  spec: EtcdClusterSpec,
  prepare: (namespace: string) => Promise<void> = async () => {},
): Promise<ClusterHandle> {
  await startOperator(t, testbed).ready;
  const namespace = await testbed.namespace();
  await prepare(namespace);
  testbed.played().hold(`${namespace}/${name}`, 'controller', name);
  return createCluster(testbed, namespace, name, spec);
}

async function createSecret(
  namespace: string,
  name: string,
  texts: Readonly<Record<string, string>>,
): Promise<void> {
  const object = { metadata: { name }, stringData: texts };
  const answer = await testbed.client().send('POST', `/api/v1/namespaces/${namespace}/secrets`, object);
  assert.equal(answer.status, 201, JSON.stringify(answer.body));
}

async function textsOf(
  t: TestContext,
  namespace: string,
  name: string,
): Promise<ReadonlyMap<string, string>> {
  const secret = await testbed.api().read(SECRET, { namespace, name }, t.signal);
  assert.ok(secret.kind === 'done', JSON.stringify(secret));
  return dataIn(secret.value);
}

async function untilSet({ namespace }: ClusterHandle): Promise<string> {
  const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
  return JSON.stringify(await untilObject(testbed.client(), sets, 'the StatefulSet', () => true));
}

async function ownCertificates(
  hosts: readonly string[],
): Promise<{ readonly ca: KeyPair; readonly leaf: KeyPair }> {
  const ca = await issueCa('scratch-ca', Date.now(), 365 * DAY_MS);
  const request = {
    commonName: 'etcd-member',
    dnsNames: hosts,
    ipAddresses: ['127.0.0.1'],
    usages: ['server', 'client'],
    lifeMs: 90 * DAY_MS,
  } as const;
  return { ca, leaf: await issueLeaf(ca, request, Date.now()) };
}

describe('certificates on a real API server', { timeout: 300_000 }, () => {
  it('are used from user-provided Secrets that have the operator’s default names, without changing those Secrets', async (t) => {
    const provided = new Map<string, Readonly<Record<string, string>>>();
    const cluster = await createClusterWithoutPods(
      t,
      'etcd',
      { size: 1, security: { tls: { certificateSecret: 'etcd-server-tls', caSecret: 'etcd-ca' } } },
      async (namespace) => {
        const { ca, leaf } = await ownCertificates([`*.etcd-peer.${namespace}.svc.cluster.local`]);
        provided.set('etcd-server-tls', { 'tls.crt': leaf.certificate, 'tls.key': leaf.key });
        provided.set('etcd-ca', { 'ca.crt': ca.certificate });
        provided.set('etcd-client-tls', { 'tls.crt': 'theirs' });
        for (const [name, texts] of provided) {
          await createSecret(namespace, name, texts);
        }
      },
    );
    const set = await untilSet(cluster);
    assert.ok(set.includes('"name":"etcd-server-tls-quorate"') && set.includes('"name":"etcd-peer-tls"'));
    assert.ok(!set.includes('"name":"etcd-server-tls"'));
    const { namespace } = cluster;
    const mounted = await textsOf(t, namespace, 'etcd-server-tls-quorate');
    assert.equal(mounted.get('tls.crt'), provided.get('etcd-server-tls')?.['tls.crt']);
    for (const [name, texts] of provided) {
      assert.deepEqual(Object.fromEntries(await textsOf(t, namespace, name)), texts);
    }
    const live = await cluster.until('reported', (each) => conditionOf(each, 'TLSReady')?.status === 'True');
    assert.match(String(conditionOf(live, 'TLSReady')?.message), /Secret etcd-client-tls-quorate\b/);
  });

  it('are renewed while the cluster is paused, and nothing else is changed', async (t) => {
    const cluster = await createClusterWithoutPods(t, 'demo', {
      size: 1,
      security: { tls: { rotationPeriod: '4s' } },
    });
    await untilSet(cluster);
    const { namespace } = cluster;
    await cluster.edit({
      spec: { pause: true, size: 3, security: { tls: { extraSANs: ['etcd.example.com'] } } },
    });
    const before = await textsOf(t, namespace, 'demo-peer-tls');
    const secrets = `/api/v1/namespaces/${namespace}/secrets`;
    const renewed = await untilObject(
      testbed.client(),
      secrets,
      'a renewed peer certificate',
      (each) =>
        valueAt(each, 'metadata.name') === 'demo-peer-tls' &&
        dataIn(each as AnyLiveObject).get('tls.crt') !== before.get('tls.crt'),
    );
    const facts = readCertificate(dataIn(renewed as AnyLiveObject).get('tls.crt') ?? '');
    assert.ok(facts?.dnsNames.includes(`${podNameOf('demo', 8)}.demo-peer.${namespace}.svc.cluster.local`));
    const set = await testbed.api().read(STATEFUL_SET, { namespace, name: 'demo' }, t.signal);
    assert.equal(set.kind === 'done' && valueAt(set.value, 'spec.replicas'), 1);
  });
});
