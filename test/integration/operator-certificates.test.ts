/** What the operator does about certificates, on a real API server. Played agents speak no TLS, so there are no Pods. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { LiveObject } from '../../src/adapters/kube/kube-object.ts';
import type { KeyPair } from '../../src/adapters/pki/certificate.ts';
import { readCertificate } from '../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { podNameOf } from '../../src/model/naming.ts';
import { dataIn } from '../../src/operator/tls/secret-contents.ts';
import { SECRET, STATEFUL_SET } from '../../src/resources/kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import {
  anOperatorGround,
  conditionOf,
  createCluster,
  type PlayedCluster,
  startOperator,
  untilObject,
} from './operator-kit.ts';

const DAY_MS = 86_400_000;
const ground = anOperatorGround();

/** A cluster without Pods: its StatefulSet is all that an operator makes of it. */
async function aCluster(
  t: TestContext,
  name: string,
  spec: EtcdClusterSpec,
  prepare: (namespace: string) => Promise<void> = async () => {},
): Promise<PlayedCluster> {
  await startOperator(t, ground).ready;
  const namespace = await ground.namespace();
  await prepare(namespace);
  ground.played().hold(`${namespace}/${name}`, 'controller', name);
  return createCluster(ground, namespace, name, spec);
}

async function give(namespace: string, name: string, texts: Readonly<Record<string, string>>): Promise<void> {
  const object = { metadata: { name }, stringData: texts };
  const answer = await ground.client().send('POST', `/api/v1/namespaces/${namespace}/secrets`, object);
  assert.equal(answer.status, 201, JSON.stringify(answer.body));
}

async function textsOf(
  t: TestContext,
  namespace: string,
  name: string,
): Promise<ReadonlyMap<string, string>> {
  const secret = await ground.api().read(SECRET, { namespace, name }, t.signal);
  assert.ok(secret.kind === 'done', JSON.stringify(secret));
  return dataIn(secret.value);
}

async function untilSet({ namespace }: PlayedCluster): Promise<string> {
  const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
  return JSON.stringify(await untilObject(ground.client(), sets, 'the StatefulSet', () => true));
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
  it('are shown though they are in Secrets of the names that the operator would take, which stay as they are', async (t) => {
    const given = new Map<string, Readonly<Record<string, string>>>();
    const cluster = await aCluster(
      t,
      'etcd',
      { size: 1, security: { tls: { certificateSecret: 'etcd-server-tls', caSecret: 'etcd-ca' } } },
      async (namespace) => {
        const { ca, leaf } = await ownCertificates([`*.etcd-peer.${namespace}.svc.cluster.local`]);
        given.set('etcd-server-tls', { 'tls.crt': leaf.certificate, 'tls.key': leaf.key });
        given.set('etcd-ca', { 'ca.crt': ca.certificate });
        given.set('etcd-client-tls', { 'tls.crt': 'theirs' });
        for (const [name, texts] of given) {
          await give(namespace, name, texts);
        }
      },
    );
    const set = await untilSet(cluster);
    assert.ok(set.includes('"name":"etcd-server-tls-quorate"') && set.includes('"name":"etcd-peer-tls"'));
    assert.ok(!set.includes('"name":"etcd-server-tls"'));
    const { namespace } = cluster;
    const shown = await textsOf(t, namespace, 'etcd-server-tls-quorate');
    assert.equal(shown.get('tls.crt'), given.get('etcd-server-tls')?.['tls.crt']);
    for (const [name, texts] of given) {
      assert.deepEqual(Object.fromEntries(await textsOf(t, namespace, name)), texts);
    }
    const told = await cluster.until('told', (each) => conditionOf(each, 'TLSReady')?.status === 'True');
    assert.match(
      String(conditionOf(told, 'TLSReady')?.message),
      /clients is in Secret etcd-client-tls-quorate/,
    );
  });

  it('are renewed while the cluster is paused, and nothing else is changed', async (t) => {
    const cluster = await aCluster(t, 'demo', { size: 1, security: { tls: { rotationPeriod: '4s' } } });
    await untilSet(cluster);
    const { namespace } = cluster;
    await cluster.edit({
      spec: { pause: true, size: 3, security: { tls: { extraSANs: ['etcd.example.com'] } } },
    });
    const before = await textsOf(t, namespace, 'demo-peer-tls');
    const secrets = `/api/v1/namespaces/${namespace}/secrets`;
    const renewed = await untilObject(
      ground.client(),
      secrets,
      'another certificate of peers',
      (each) =>
        valueAt(each, 'metadata.name') === 'demo-peer-tls' &&
        dataIn(each as LiveObject).get('tls.crt') !== before.get('tls.crt'),
    );
    const facts = readCertificate(dataIn(renewed as LiveObject).get('tls.crt') ?? '');
    assert.ok(facts?.dnsNames.includes(`${podNameOf('demo', 8)}.demo-peer.${namespace}.svc.cluster.local`));
    const set = await ground.api().read(STATEFUL_SET, { namespace, name: 'demo' }, t.signal);
    assert.equal(set.kind === 'done' && valueAt(set.value, 'spec.replicas'), 1);
  });
});
