/** etcd, `chainsTo` and quorate's clients must agree on which certificate chains with intermediate CAs are valid. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';
import { chainsTo, validCertificatesIn } from '../../src/adapters/pki/read-certificate.ts';
import { maxLearnersOf } from '../../src/model/etcd-version.ts';
import { hostOf } from '../../src/model/member-names-and-urls.ts';
import { aForeignCa, aSelfSigned } from '../adapters/pki/third-party-ca.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { ACCEPTED, answersOf, aTlsCluster, REJECTED } from './tls-cluster.ts';

/** See `aForeignCa`. */
const LIFE_OF_FOREIGN_CAS_MS = 1_000 * 86_400_000;

type Chain = {
  /** Signs the certificates of etcd and its clients. */
  readonly signer: KeyPair;
  /** The intermediate certificates that are presented after the leaf. */
  readonly intermediates: string;
  readonly trusted: string;
  readonly isAccepted: boolean;
};

async function someChains(): Promise<Readonly<Record<string, Chain>>> {
  const nowMs = Date.now();
  const root = await aForeignCa('root', 'P-256', nowMs);
  const intermediate = await aForeignCa('between', 'P-256', nowMs, root);
  const lowest = await aForeignCa('lowest', 'RSA', nowMs, intermediate);
  const signer = { certificate: intermediate.certificate, key: intermediate.key };
  const low = { certificate: lowest.certificate, key: lowest.key };
  const expired = await aForeignCa('expired', 'P-256', nowMs - LIFE_OF_FOREIGN_CAS_MS);
  const orphan = await aForeignCa('orphan', 'P-256', nowMs, expired);
  return {
    'signed by a trusted intermediate CA whose root is unknown': {
      signer,
      intermediates: '',
      trusted: intermediate.certificate,
      isAccepted: true,
    },
    'signed by a CA below a trusted intermediate CA': {
      signer: low,
      intermediates: lowest.certificate,
      trusted: intermediate.certificate,
      isAccepted: true,
    },
    'signed by an intermediate CA that is missing from the chain': {
      signer,
      intermediates: '',
      trusted: root.certificate,
      isAccepted: false,
    },
    'that chains to an expired CA': {
      signer: { certificate: orphan.certificate, key: orphan.key },
      intermediates: orphan.certificate,
      trusted: expired.certificate,
      isAccepted: false,
    },
  };
}

for (const version of TRIED_ETCD_VERSIONS) {
  const maxLearners = maxLearnersOf(versionOf(version));

  describe(`etcd ${version} with a certificate`, { timeout: 120_000 }, async () => {
    for (const [what, chain] of Object.entries(await someChains())) {
      const { signer, intermediates, trusted, isAccepted } = chain;
      it(`${what}: etcd ${isAccepted ? 'accepts' : 'rejects'} it on both ports, and so do clients`, async (t) => {
        const cluster = await aTlsCluster(t, version);
        const leaf = await cluster.putLeaf({}, signer, Date.now(), intermediates);
        await cluster.putTrust(trusted);
        await cluster.start(0, { kind: 'seed', token: 'chains', maxLearners });
        const identity = { ...leaf, ca: trusted };
        assert.deepEqual(await answersOf(t, cluster, identity), isAccepted ? ACCEPTED : REJECTED);
        const trustedNow = validCertificatesIn(trusted, Date.now());
        assert.equal(chainsTo(leaf.certificate, trustedNow), isAccepted);
      });
    }

    it('that is self-signed: etcd accepts it if the certificate itself is trusted', async (t) => {
      const cluster = await aTlsCluster(t, version);
      // Peer connections originate from the second address.
      const pair = await aSelfSigned([hostOf(cluster.names, 0), '127.0.0.1'], Date.now());
      await cluster.putPair(pair);
      await cluster.putTrust(pair.certificate);
      await cluster.start(0, { kind: 'seed', token: 'chains', maxLearners });
      assert.deepEqual(await answersOf(t, cluster, { ...pair, ca: pair.certificate }), ACCEPTED);
      assert.ok(chainsTo(pair.certificate, pair.certificate));
    });
  });
}
