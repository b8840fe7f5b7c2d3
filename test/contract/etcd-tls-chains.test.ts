/** Which certificates etcd takes from whom, where CAs were signed by others: what `chainsTo` says, and our own clients. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { createPeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import type { KeyPair } from '../../src/adapters/pki/certificate.ts';
import { chainsTo, validCertificatesIn } from '../../src/adapters/pki/read-certificate.ts';
import { maxLearnersOf } from '../../src/model/etcd-version.ts';
import { clientUrlOf, hostOf, peerUrlOf } from '../../src/model/naming.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import type { TlsMaterial } from '../../src/runtime/tls-material.ts';
import { aForeignCa, aSelfSigned } from '../adapters/pki/third-party-ca.ts';
import { versionOf } from '../support/a-render-input.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { aTlsCluster, type TlsCluster } from './tls-cluster.ts';

/** See `aForeignCa`. */
const LIFE_OF_FOREIGN_CAS_MS = 1_000 * 86_400_000;

type Chain = {
  /** Signs what etcd and its clients show. */
  readonly signer: KeyPair;
  /** Shown after the certificate itself. */
  readonly brought: string;
  readonly trusted: string;
  readonly isTaken: boolean;
};

async function someChains(): Promise<Readonly<Record<string, Chain>>> {
  const nowMs = Date.now();
  const root = await aForeignCa('root', 'P-256', nowMs);
  const between = await aForeignCa('between', 'P-256', nowMs, root);
  const lowest = await aForeignCa('lowest', 'RSA', nowMs, between);
  const signer = { certificate: between.certificate, key: between.key };
  const low = { certificate: lowest.certificate, key: lowest.key };
  const expired = await aForeignCa('expired', 'P-256', nowMs - LIFE_OF_FOREIGN_CAS_MS);
  const orphan = await aForeignCa('orphan', 'P-256', nowMs, expired);
  return {
    'by an intermediate CA that is trusted, whose root nobody has': {
      signer,
      brought: '',
      trusted: between.certificate,
      isTaken: true,
    },
    'by a CA under an intermediate one that is trusted': {
      signer: low,
      brought: lowest.certificate,
      trusted: between.certificate,
      isTaken: true,
    },
    'by an intermediate CA that nobody brings along': {
      signer,
      brought: '',
      trusted: root.certificate,
      isTaken: false,
    },
    'over a CA that has expired': {
      signer: { certificate: orphan.certificate, key: orphan.key },
      brought: orphan.certificate,
      trusted: expired.certificate,
      isTaken: false,
    },
  };
}

for (const version of TRIED_ETCD_VERSIONS) {
  const maxLearners = maxLearnersOf(versionOf(version));

  describe(`etcd ${version} shown a certificate`, { timeout: 120_000 }, async () => {
    for (const [what, chain] of Object.entries(await someChains())) {
      const { signer, brought, trusted, isTaken } = chain;
      it(`${what}, ${isTaken ? 'takes it' : 'refuses it'}, on both ports, and so do clients`, async (t) => {
        const cluster = await aTlsCluster(t, version);
        const leaf = await cluster.putLeaf({}, signer, Date.now(), brought);
        await cluster.putTrust(trusted);
        await cluster.start(0, { kind: 'seed', token: 'chains', maxLearners }, { until: 'live' });
        const { certificate, key } = await cluster.client({ usages: ['server', 'client'] }, signer);
        const shown = { certificate: certificate + brought, key, ca: trusted };
        assert.deepEqual(await answersOf(t, cluster, shown), isTaken ? TAKEN : REFUSED);
        const trustedNow = validCertificatesIn(trusted, Date.now());
        assert.equal(chainsTo(leaf.certificate + brought, trustedNow), isTaken);
      });
    }

    it('that has signed itself, takes it where it is trusted itself', async (t) => {
      const cluster = await aTlsCluster(t, version);
      // Peers are dialled from the second one.
      const pair = await aSelfSigned([hostOf(cluster.names, 0), '127.0.0.1'], Date.now());
      await cluster.putPair(pair);
      await cluster.putTrust(pair.certificate);
      await cluster.start(0, { kind: 'seed', token: 'chains', maxLearners });
      assert.deepEqual(await answersOf(t, cluster, { ...pair, ca: pair.certificate }), TAKEN);
      assert.ok(chainsTo(pair.certificate, pair.certificate));
    });
  });
}

const TAKEN = { client: 'answered', peer: 'answers' };
const REFUSED = { client: 'unknown', peer: 'silent' };

/** What member 0 answers on each port to who shows this. */
async function answersOf(t: TestContext, { names }: TlsCluster, shown: TlsMaterial) {
  const clients = createEtcd3Clients(undefined, () => shown);
  const http = createHttpClient({ identity: () => shown });
  t.after(async () => {
    clients.close();
    await http.close();
  });
  const listed = await createEtcd3MemberApi(clients).listMembers(clientUrlOf(names, 0), false, t.signal);
  const contact = await createPeerHttp(http).contact(peerUrlOf(names, 0), t.signal);
  return { client: listed.kind, peer: contact.kind };
}
