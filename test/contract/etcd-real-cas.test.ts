/** etcd and quorate's clients must accept the certificates that quorate issues from the CAs of common tools. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { certificatesIn, chainsTo } from '../../src/adapters/pki/read-certificate.ts';
import { maxLearnersOf } from '../../src/model/etcd-version.ts';
import { aMisissuedLeaf } from '../adapters/pki/third-party-ca.ts';
import { REAL_CA_NAMES, realCa } from '../support/real-cas.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { ACCEPTED, answersOf, aTlsCluster, REJECTED } from './tls-cluster.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  const seed = { kind: 'seed', token: 'real', maxLearners: maxLearnersOf(versionOf(version)) } as const;

  describe(`etcd ${version}`, { timeout: 240_000 }, () => {
    for (const name of REAL_CA_NAMES) {
      const ca = realCa(name);
      const chain = certificatesIn(ca.certificate);
      for (const [index, trusted] of chain.entries()) {
        it(`accepts certificates from ${name} if it trusts only CA ${index + 1} of ${chain.length}`, async (t) => {
          const cluster = await aTlsCluster(t, version);
          const leaf = await cluster.putLeaf({}, ca);
          await cluster.putTrust(trusted);
          await cluster.start(0, seed);
          assert.deepEqual(await answersOf(t, cluster, { ...leaf, ca: trusted }), ACCEPTED);
          assert.ok(chainsTo(leaf.certificate, trusted));
        });
      }
    }

    it('rejects a certificate whose issuer name has another encoding than the CA, as chainsTo does', async (t) => {
      const ca = realCa('openssl-rsa');
      const cluster = await aTlsCluster(t, version);
      await cluster.putLeaf({}, ca);
      await cluster.putTrust(ca.certificate);
      await cluster.start(0, seed);
      const leaf = await aMisissuedLeaf(await cluster.client({ ipAddresses: [] }, ca), ca);
      assert.deepEqual(await answersOf(t, cluster, { ...leaf, ca: ca.certificate }), REJECTED);
      assert.ok(!chainsTo(leaf.certificate, ca.certificate));
    });
  });
}
