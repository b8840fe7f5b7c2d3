import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair, LeafRequest } from '../../../src/adapters/pki/certificate-types.ts';
import { certificatesIn, isSignedBy } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { TlsSpec } from '../../../src/api/types/security-spec.ts';
import { aForeignCa } from '../../adapters/pki/third-party-ca.ts';
import { type Cluster, provideLeaf, reasonOf, settle } from './rotation-fixture.ts';
import { aTlsCluster, DAY_MS, HOSTS, START_MS } from './tls-cluster-fixture.ts';

const PROVIDED: TlsSpec = { certificateSecret: 'own-tls', caSecret: 'own-ca' };
const REQUEST: LeafRequest = {
  commonName: 'members',
  dnsNames: HOSTS,
  ipAddresses: [],
  usages: ['server', 'client'],
  lifeMs: 30 * DAY_MS,
};

let ca: KeyPair;
let another: KeyPair;
let leaf: KeyPair;

before(async () => {
  ca = await issueCa('given', START_MS, 3650 * DAY_MS);
  another = await issueCa('another', START_MS, 3650 * DAY_MS);
  leaf = await issueLeaf(ca, REQUEST, START_MS);
});

/** Creates a cluster with three members that run with the stored certificates. */
async function aRunningCluster(t: TestContext, tls: TlsSpec): Promise<Cluster> {
  const cluster = aTlsCluster(t, tls);
  provideLeaf(cluster, leaf, ca);
  const result = await cluster.reconcile();
  assert.equal(result.kind, 'kept', JSON.stringify(result));
  for (const _ of HOSTS) {
    cluster.join();
  }
  return cluster;
}

describe('user-provided certificates', () => {
  it('are used by members, while agents and users get operator-issued certificates', async (t) => {
    const cluster = await aRunningCluster(t, PROVIDED);
    for (const name of ['demo-server-tls', 'demo-peer-tls']) {
      assert.equal(cluster.textOf(name, 'tls.crt'), leaf.certificate);
    }
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate, 'peers trust only this CA');
    const own = cluster.textOf('demo-ca', 'tls.crt');
    for (const name of ['demo-agent-tls', 'demo-client-tls']) {
      assert.ok(isSignedBy(cluster.textOf(name, 'tls.crt'), own), name);
    }
    assert.ok(cluster.isMutuallyTrusted());
  });

  it('are awaited by a new cluster, which reports the missing Secret', async (t) => {
    const cluster = aTlsCluster(t, PROVIDED);
    const outcome = await cluster.reconcile();
    assert.ok(
      outcome.kind === 'unusable' && outcome.problem.message.includes('own-tls'),
      JSON.stringify(outcome),
    );
    assert.equal(reasonOf(outcome), 'SecretMissing');
    assert.equal(cluster.records.get('demo-ca'), undefined, 'no CA is created instead');
    cluster.putSecret('own-tls', { 'tls.crt': leaf.certificate, 'tls.key': leaf.key });
    const next = await cluster.reconcile();
    assert.ok(next.kind === 'unusable' && next.problem.message.includes('own-ca'));
  });

  const invalid: Readonly<Record<string, () => Promise<readonly [KeyPair, KeyPair]>>> = {
    'from another CA': async () => [leaf, another],
    'for other names': async () => [
      await issueLeaf(ca, { ...REQUEST, dnsNames: [HOSTS[0] ?? '', 'demo-1'] }, START_MS),
      ca,
    ],
    'that have expired': async () => [
      await issueLeaf(ca, { ...REQUEST, lifeMs: DAY_MS }, START_MS - 3 * DAY_MS),
      ca,
    ],
    'with a mismatched key': async () => [{ ...leaf, key: another.key }, ca],
    'for server authentication only': async () => [
      await issueLeaf(ca, { ...REQUEST, usages: ['server'] }, START_MS),
      ca,
    ],
    'that cannot be parsed': async () => [{ certificate: 'nonsense', key: leaf.key }, ca],
  };
  for (const [what, make] of Object.entries(invalid)) {
    it(`${what} are reported, and do not reach running members`, async (t) => {
      const cluster = await aRunningCluster(t, PROVIDED);
      provideLeaf(cluster, ...(await make()));
      cluster.advance(60_000);
      assert.equal(reasonOf(await cluster.reconcile()), 'CertificateUnusable');
      assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
      assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate);
      const renewed = await issueLeaf(ca, REQUEST, START_MS);
      provideLeaf(cluster, renewed, ca);
      assert.equal(reasonOf(await cluster.reconcile()), undefined, 'a fix is detected without delay');
      assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), renewed.certificate);
    });
  }

  it('are rejected if they come from the operator’s own Secret, which would never be renewed', async (t) => {
    const cluster = await aRunningCluster(t, {});
    cluster.setTls({ certificateSecret: 'demo-server-tls', caSecret: 'demo-ca' });
    cluster.advance(60_000);
    const result = await cluster.reconcile();
    assert.ok(
      result.kind === 'kept' && result.problem?.message.includes('spec.security.tls.certificateSecret'),
      JSON.stringify(result),
    );
  });

  it('may come from an intermediate CA without its root, as etcd allows', async (t) => {
    const intermediate = await aForeignCa(
      'between',
      'P-256',
      START_MS,
      await aForeignCa('root', 'P-256', START_MS),
    );
    const cluster = aTlsCluster(t, PROVIDED);
    provideLeaf(cluster, await issueLeaf(intermediate, REQUEST, START_MS), intermediate);
    assert.equal(reasonOf(await cluster.reconcile()), undefined);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), intermediate.certificate);
  });

  it('with an expired CA in their chain are rejected before members get them, as etcd would reject them', async (t) => {
    const old = await aForeignCa('old', 'P-256', START_MS - 1_001 * DAY_MS);
    const intermediate = await aForeignCa('between', 'P-256', START_MS, old);
    const { certificate, key } = await issueLeaf(intermediate, REQUEST, START_MS);
    const cluster = aTlsCluster(t, PROVIDED);
    provideLeaf(cluster, { certificate: certificate + intermediate.certificate, key }, old);
    const outcome = await cluster.reconcile();
    assert.ok(outcome.kind === 'unusable' && outcome.problem.message.includes('has expired'));
  });

  it('are accepted with a wildcard name', async (t) => {
    const cluster = aTlsCluster(t, PROVIDED);
    const dnsNames = ['*.demo-peer.shop.svc.cluster.local'];
    provideLeaf(cluster, await issueLeaf(ca, { ...REQUEST, dnsNames }, START_MS), ca);
    assert.equal((await cluster.reconcile()).kind, 'kept');
  });

  it('are used immediately after a renewal by the same CA, even if a member has not reported (F79)', async (t) => {
    const cluster = await aRunningCluster(t, PROVIDED);
    const renewed = await issueLeaf(ca, REQUEST, START_MS + DAY_MS);
    provideLeaf(cluster, renewed, ca);
    cluster.advance(DAY_MS);
    await cluster.reconcile([undefined]);
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), renewed.certificate);
  });

  it('from a new CA are rolled out in three phases, without disconnecting any member (F80)', async (t) => {
    const cluster = await aRunningCluster(t, PROVIDED);
    provideLeaf(cluster, await issueLeaf(another, REQUEST, START_MS), another);
    cluster.advance(60_000);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), another.certificate);
    assert.ok(isSignedBy(cluster.textOf('demo-server-tls', 'tls.crt'), another.certificate));
  });

  it('from a new CA are not used until every member has confirmed that it trusts that CA', async (t) => {
    const cluster = await aRunningCluster(t, PROVIDED);
    provideLeaf(cluster, await issueLeaf(another, REQUEST, START_MS), another);
    cluster.advance(60_000);
    await cluster.reconcile();
    cluster.advance(DAY_MS);
    await cluster.reconcile();
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
    assert.equal(certificatesIn(cluster.textOf('demo-peer-tls', 'ca.crt')).length, 2);
  });
});

describe('a running cluster', () => {
  it('switches to user-provided certificates and back, without disconnecting any member', async (t) => {
    const cluster = await aRunningCluster(t, {});
    const own = cluster.textOf('demo-ca', 'tls.crt');
    assert.ok(isSignedBy(cluster.textOf('demo-peer-tls', 'tls.crt'), own));
    cluster.setTls(PROVIDED);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate);
    cluster.setTls({});
    await settle(cluster);
    assert.ok(isSignedBy(cluster.textOf('demo-peer-tls', 'tls.crt'), own));
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), own);
    assert.equal(cluster.textOf('demo-ca', 'given.crt'), '');
  });

  it('rotates its own CA while member certificates are user-provided', async (t) => {
    const cluster = await aRunningCluster(t, PROVIDED);
    const before = cluster.textOf('demo-ca', 'tls.crt');
    cluster.requestRotation('may');
    await settle(cluster);
    assert.notEqual(cluster.textOf('demo-ca', 'tls.crt'), before);
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
  });

  it('keeps the peer trust bundle if its CA Secret is deleted while certificates are user-provided', async (t) => {
    const cluster = await aRunningCluster(t, PROVIDED);
    cluster.records.put('demo-ca', undefined);
    cluster.advance(60_000);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate);
  });
});

describe('a user-provided CA', () => {
  const tls: TlsSpec = { caSecret: 'own-ca' };
  const provideCa = (cluster: Cluster, pair: KeyPair): void => {
    cluster.putSecret('own-ca', { 'ca.crt': pair.certificate, 'tls.key': pair.key });
  };

  it('signs all certificates, and its key is not copied to another Secret', async (t) => {
    const cluster = aTlsCluster(t, tls);
    provideCa(cluster, ca);
    assert.equal((await cluster.reconcile()).kind, 'kept');
    for (const name of ['server', 'peer', 'agent', 'client']) {
      assert.ok(isSignedBy(cluster.textOf(`demo-${name}-tls`, 'tls.crt'), ca.certificate), name);
    }
    assert.equal(cluster.textOf('demo-ca', 'tls.key'), '');
    assert.equal(reasonOf(await cluster.reconcile()), undefined);
  });

  it('is replaced by another CA, and then by the operator’s CA, in three phases each', async (t) => {
    const cluster = aTlsCluster(t, tls);
    provideCa(cluster, ca);
    await cluster.reconcile();
    for (const _ of HOSTS) {
      cluster.join();
    }
    provideCa(cluster, another);
    cluster.advance(60_000);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), another.certificate);
    cluster.setTls({});
    await settle(cluster);
    const own = cluster.textOf('demo-peer-tls', 'ca.crt');
    assert.ok(!own.includes(another.certificate) && certificatesIn(own).length === 1);
    assert.notEqual(cluster.textOf('demo-ca', 'tls.key'), '');
  });

  it('is not replaced while it is missing or invalid, even after an operator restart, and signs again once restored', async (t) => {
    const cluster = aTlsCluster(t, tls);
    provideCa(cluster, ca);
    await cluster.reconcile();
    for (const _ of HOSTS) {
      cluster.join();
    }
    const [secret, trusted] = [cluster.records.get('own-ca'), cluster.textOf('demo-peer-tls', 'ca.crt')];
    const disruptions = [
      () => cluster.records.put('own-ca', undefined),
      () => cluster.restartOperator(),
      () => cluster.putSecret('own-ca', { 'ca.crt': ca.certificate }),
      () => cluster.putSecret('own-ca', { 'ca.crt': ca.certificate, 'tls.key': another.key }),
      () => cluster.requestRotation('may'),
    ];
    for (const disrupt of disruptions) {
      disrupt();
      cluster.advance(60_000);
      const result = await cluster.reconcile();
      assert.ok(result.kind === 'kept' && result.problem !== undefined, JSON.stringify(result));
      assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), trusted, 'no member has to restart');
    }
    cluster.records.put('own-ca', secret);
    cluster.advance(60 * DAY_MS);
    const before = cluster.textOf('demo-agent-tls', 'tls.crt');
    assert.equal(reasonOf(await cluster.reconcile()), undefined);
    assert.notEqual(cluster.textOf('demo-agent-tls', 'tls.crt'), before, 'renewals resume');
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), trusted);
  });

  it('is treated as the operator’s CA if the spec names the operator’s Secret, which has the only copy of the key', async (t) => {
    const cluster = await aRunningCluster(t, {});
    const before = cluster.textOf('demo-ca', 'tls.key');
    cluster.setTls({ caSecret: 'demo-ca' });
    cluster.requestRotation('may');
    await settle(cluster);
    assert.notEqual(cluster.textOf('demo-ca', 'tls.key'), '');
    assert.notEqual(cluster.textOf('demo-ca', 'tls.key'), before, 'it is still rotated');
  });

  const invalid: Readonly<Record<string, () => Promise<Readonly<Record<string, string>>>>> = {
    'without its key': async () => ({ 'ca.crt': ca.certificate }),
    'with a mismatched key': async () => ({ 'ca.crt': ca.certificate, 'tls.key': another.key }),
    'that is not a CA': async () => ({ 'ca.crt': leaf.certificate, 'tls.key': leaf.key }),
    'that has expired': async () => {
      const old = await issueCa('old', START_MS - 9 * DAY_MS, DAY_MS);
      return { 'ca.crt': old.certificate, 'tls.key': old.key };
    },
  };
  for (const [what, make] of Object.entries(invalid)) {
    it(`${what} is reported, and no certificates are created instead`, async (t) => {
      const cluster = aTlsCluster(t, tls);
      cluster.putSecret('own-ca', await make());
      assert.equal(reasonOf(await cluster.reconcile()), 'CertificateUnusable');
      assert.equal(cluster.records.get('demo-server-tls'), undefined);
    });
  }
});
