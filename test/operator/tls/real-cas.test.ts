import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { certificatesIn, chainsTo } from '../../../src/adapters/pki/read-certificate.ts';
import { aMisissuedLeaf } from '../../adapters/pki/third-party-ca.ts';
import { REAL_CA_NAMES, realCa } from '../../support/real-cas.ts';
import { reasonOf } from './rotation-fixture.ts';
import { aTlsCluster, START_MS } from './tls-cluster-fixture.ts';

const LEAVES = ['server', 'peer', 'agent', 'client'].map((leaf) => `demo-${leaf}-tls`);

function aClusterWith(t: TestContext, { certificate, key }: KeyPair) {
  const cluster = aTlsCluster(t, { caSecret: 'own-ca' });
  cluster.advance(Date.parse('2030-01-01') - START_MS);
  cluster.putSecret('own-ca', { 'ca.crt': certificate, 'tls.key': key });
  return cluster;
}

describe('a caSecret', () => {
  for (const name of REAL_CA_NAMES) {
    it(`with the CA ${name} signs each certificate once`, async (t) => {
      const ca = realCa(name);
      const cluster = aClusterWith(t, ca);
      const issued = async () => {
        cluster.restartOperator();
        assert.equal(reasonOf(await cluster.reconcile()), undefined);
        return LEAVES.map((secret) => cluster.textOf(secret, 'tls.crt'));
      };
      const first = await issued();
      assert.ok(first.every((leaf) => certificatesIn(ca.certificate).every((each) => chainsTo(leaf, each))));
      assert.deepEqual(await issued(), first);
    });
  }

  const faults: Readonly<Record<string, (leaf: KeyPair, ca: KeyPair) => Promise<KeyPair>>> = {
    'openssl-rsa': aMisissuedLeaf,
    'openssl-other-key-id': aMisissuedLeaf,
    'cfssl-intermediate': async ({ certificate, key }) => ({
      certificate: certificatesIn(certificate)[0] ?? '',
      key,
    }),
  };
  for (const [name, spoil] of Object.entries(faults)) {
    it(`with the CA ${name} replaces the certificates that commit d8f18d8e issued`, async (t) => {
      const ca = realCa(name);
      const root = certificatesIn(ca.certificate).at(-1) ?? '';
      const cluster = aClusterWith(t, ca);
      await cluster.reconcile();
      for (const secret of LEAVES) {
        const [certificate = '', key = ''] = ['tls.crt', 'tls.key'].map((file) =>
          cluster.textOf(secret, file),
        );
        const wrong = await spoil({ certificate, key }, ca);
        assert.ok(!chainsTo(wrong.certificate, root));
        const stored = cluster.records.get(secret) ?? assert.fail(secret);
        const data = { ...Object(stored['data']), 'tls.crt': btoa(wrong.certificate) };
        cluster.records.put(secret, { ...stored, data });
      }
      cluster.join();
      cluster.restartOperator();
      assert.equal(reasonOf(await cluster.reconcile()), undefined);
      assert.deepEqual(
        LEAVES.filter((secret) => !chainsTo(cluster.textOf(secret, 'tls.crt'), root)),
        [],
      );
    });
  }

  it('with an encrypted key, which OpenSSL writes without -nodes, is reported with the command that decrypts it', async (t) => {
    const { certificate, key } = realCa('openssl-rsa');
    const format = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' } as const;
    const cluster = aClusterWith(t, { certificate, key: String(createPrivateKey(key).export(format)) });
    assert.match(JSON.stringify(await cluster.reconcile()), /CertificateUnusable.*encrypted.*openssl pkey/);
  });
});
