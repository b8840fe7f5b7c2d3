import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { dataIn } from '../../../src/adapters/kube/kube-object.ts';
import type { ConnectionSecretsRequest } from '../../../src/operator/connection/connection-reconciler.ts';
import { ConnectionReconciler } from '../../../src/operator/connection/connection-reconciler.ts';
import { opaqueSecret } from '../../../src/resources/connection-secret.ts';
import { objectNamesOf } from '../../../src/resources/object-names.ts';
import { resolveSpec } from '../../../src/resources/resolve-spec.ts';
import { fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';
import { someSettings } from '../../resources/resolved-spec-fixture.ts';

const LABELS = { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' };
const AUTH = {
  enabled: true,
  rootPasswordSecret: { name: 'root-password' },
  users: [
    { name: 'app', passwordSecret: { name: 'app-password' } },
    { name: 'cilium', connectionSecret: { keys: { caCertificate: 'etcd-client-ca.crt' } } },
  ],
};

function setUp(t: TestContext) {
  const secrets = fakeRecords();
  const metadataOf = (name: string) => ({ name, namespace: 'shop', labels: LABELS });
  const put = (name: string, entries: Record<string, string>) => {
    const secret = opaqueSecret(metadataOf(name), entries);
    secrets.put(name, { ...secret, metadata: { ...secret.metadata, uid: name, resourceVersion: '1' } });
  };
  for (const user of ['root', 'app', 'cilium']) {
    put(`demo-user-${user}-tls`, {
      'ca.crt': 'CA',
      'tls.crt': `${user} certificate`,
      'tls.key': `${user} key`,
    });
  }
  put('root-password', { password: 'root secret' });
  put('app-password', { password: 'app secret' });
  const reconciler = new ConnectionReconciler({ secrets, nowMs: () => 0 });
  const request = {
    names: objectNamesOf('demo'),
    namespace: 'shop',
    uid: 'uid',
    clusterDomain: 'cluster.local',
    metadataOf,
    size: 1,
    requiresTls: true,
    spec: { security: { auth: AUTH } },
  };
  return {
    secrets,
    put,
    reconcile: (changes: Partial<ConnectionSecretsRequest> = {}, certificates = 1) =>
      reconciler.reconcile({ ...request, ...changes }, certificates, t.signal),
    read: (name: string) => Object.fromEntries(dataIn(secrets.get(name) ?? assert.fail(`no Secret ${name}`))),
  };
}

it('a user gets the endpoints, the password and the certificate', async (t) => {
  const { reconcile, read } = setUp(t);
  await reconcile();
  assert.deepEqual(read('demo-user-app-connection'), {
    endpoint: 'https://demo-client.shop.svc.cluster.local:2379',
    endpoints: 'https://demo-0.demo-peer.shop.svc.cluster.local:2379',
    address: 'demo-client.shop.svc.cluster.local:2379',
    addresses: 'demo-0.demo-peer.shop.svc.cluster.local:2379',
    username: 'app',
    password: 'app secret',
    'ca.crt': 'CA',
    'tls.crt': 'app certificate',
    'tls.key': 'app key',
  });
  assert.partialDeepStrictEqual(read('demo-connection'), { username: 'root', password: 'root secret' });
  const { 'etcd-client-ca.crt': ca, 'ca.crt': renamed, password } = read('demo-user-cilium-connection');
  assert.deepEqual([ca, renamed, password], ['CA', undefined, undefined]);
});

it('the Secrets follow scaling and renewals, and are not read while nothing changes', async (t) => {
  const { reconcile, read, put, secrets } = setUp(t);
  await reconcile();
  const calls = secrets.calls.length;
  await reconcile();
  assert.equal(secrets.calls.length, calls);
  await reconcile({ size: 3 });
  assert.equal(read('demo-connection')['addresses']?.split(',').length, 3);
  put('demo-user-root-tls', { 'ca.crt': 'CA', 'tls.crt': 'renewed', 'tls.key': 'key' });
  await reconcile({ size: 3 }, 2);
  assert.equal(read('demo-connection')['tls.crt'], 'renewed');
});

it('a missing password leaves the Secret of its user unchanged', async (t) => {
  const { reconcile, read, secrets } = setUp(t);
  await reconcile();
  secrets.put('app-password', undefined);
  await reconcile({ size: 3 });
  assert.equal(read('demo-user-app-connection')['password'], 'app secret');
});

it('with authentication in plain text, only users without a password get TLS', async (t) => {
  const { reconcile, read } = setUp(t);
  await reconcile({ requiresTls: false });
  assert.equal(read('demo-user-app-connection')['tls.crt'], undefined);
  assert.match(read('demo-user-app-connection')['endpoint'] ?? '', /^http:/);
  assert.match(read('demo-user-cilium-connection')['endpoint'] ?? '', /^https:/);
});

it('two entries cannot have the same key name', () => {
  const spec = { connectionSecret: { keys: { address: 'endpoint' } } };
  const resolved = resolveSpec(
    { name: 'demo', namespace: 'shop', uid: 'uid', spec },
    someSettings(),
    'plain',
  );
  assert.match(
    'reason' in resolved ? resolved.message : '',
    /spec.connectionSecret.keys gives two entries the key name "endpoint"/,
  );
});
