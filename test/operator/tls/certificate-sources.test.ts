import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair, LeafRequest } from '../../../src/adapters/pki/certificate.ts';
import { certificatesIn, isSignedBy } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { TlsSpec } from '../../../src/api/types/security-spec.ts';
import type { Keeping } from '../../../src/operator/tls/certificate-keeper.ts';
import type { Kept } from '../../../src/operator/tls/certificate-request.ts';
import { CLIENTS_MS } from '../../../src/operator/tls/rotation.ts';
import { aForeignCa } from '../../adapters/pki/a-foreign-ca.ts';
import { aCertifiedCluster, DAY_MS, HOSTS, START_MS } from './a-certified-cluster.ts';

const GIVEN: TlsSpec = { certificateSecret: 'own-tls', caSecret: 'own-ca' };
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

type Cluster = ReturnType<typeof aCertifiedCluster>;

function giveLeaf(cluster: Cluster, pair: KeyPair, by: KeyPair): void {
  cluster.give('own-tls', { 'tls.crt': pair.certificate, 'tls.key': pair.key });
  cluster.give('own-ca', { 'ca.crt': by.certificate });
}

function reasonOf(keeping: Keeping): string | undefined {
  return 'problem' in keeping ? keeping.problem?.reason : keeping.kind;
}

/** Three members that run with what is there. */
async function aRunningCluster(t: TestContext, tls: TlsSpec): Promise<Cluster> {
  const cluster = aCertifiedCluster(t, tls);
  giveLeaf(cluster, leaf, ca);
  const kept = await cluster.keep();
  assert.equal(kept.kind, 'kept', JSON.stringify(kept));
  for (const _ of HOSTS) {
    cluster.join();
  }
  return cluster;
}

/** Reconciles and members' restarts, one by one and in turn, until nothing is under way; nobody is ever cut off. */
async function settle(cluster: Cluster): Promise<void> {
  let quietPasses = 0;
  for (let round = 0; quietPasses < QUIET_PASSES; round++) {
    assert.ok(round < ROUNDS_MAX, 'it is never over');
    const kept = await cluster.keep();
    assert.ok(kept.kind === 'kept', JSON.stringify(kept));
    cluster.later(CLIENTS_MS);
    const member = cluster.members[round % 3];
    assert.ok(member !== undefined);
    if (round % 2 === 0) {
      cluster.takeUp(member);
    } else {
      cluster.restart(member);
    }
    assert.ok(cluster.isAtPeace(), `round ${round}`);
    quietPasses = isAtRest(kept) ? quietPasses + 1 : 0;
  }
}

/** Every member takes up files and restarts within so many. */
const QUIET_PASSES = 6;
const ROUNDS_MAX = 60;

function isAtRest({ step, trustStep }: Kept): boolean {
  return [step, trustStep].every((each) => each.kind === 'rest' && each.waitingFor === undefined);
}

describe('certificates that are given in a Secret', () => {
  it('are what members show, while agents and users have the operator’s', async (t) => {
    const cluster = await aRunningCluster(t, GIVEN);
    for (const name of ['demo-server-tls', 'demo-peer-tls']) {
      assert.equal(cluster.textOf(name, 'tls.crt'), leaf.certificate);
    }
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate, 'peers trust those alone');
    const own = cluster.textOf('demo-ca', 'tls.crt');
    for (const name of ['demo-agent-tls', 'demo-client-tls']) {
      assert.ok(isSignedBy(cluster.textOf(name, 'tls.crt'), own), name);
    }
    assert.ok(cluster.isAtPeace());
  });

  it('are waited for by a cluster that has none, by the name of the Secret', async (t) => {
    const cluster = aCertifiedCluster(t, GIVEN);
    const keeping = await cluster.keep();
    assert.ok(
      keeping.kind === 'unusable' && keeping.problem.message.includes('own-tls'),
      JSON.stringify(keeping),
    );
    assert.equal(reasonOf(keeping), 'SecretMissing');
    assert.equal(cluster.records.get('demo-ca'), undefined, 'nothing is made in their place');
    cluster.give('own-tls', { 'tls.crt': leaf.certificate, 'tls.key': leaf.key });
    const next = await cluster.keep();
    assert.ok(next.kind === 'unusable' && next.problem.message.includes('own-ca'));
  });

  const spoilt: Readonly<Record<string, () => Promise<readonly [KeyPair, KeyPair]>>> = {
    'of another CA': async () => [leaf, another],
    'for other names': async () => [
      await issueLeaf(ca, { ...REQUEST, dnsNames: [HOSTS[0] ?? '', 'demo-1'] }, START_MS),
      ca,
    ],
    'that have expired': async () => [
      await issueLeaf(ca, { ...REQUEST, lifeMs: DAY_MS }, START_MS - 3 * DAY_MS),
      ca,
    ],
    'with the key of another': async () => [{ ...leaf, key: another.key }, ca],
    'for servers alone': async () => [await issueLeaf(ca, { ...REQUEST, usages: ['server'] }, START_MS), ca],
    'that are none': async () => [{ certificate: 'nonsense', key: leaf.key }, ca],
  };
  for (const [what, make] of Object.entries(spoilt)) {
    it(`${what} are named, and harm no member that runs`, async (t) => {
      const cluster = await aRunningCluster(t, GIVEN);
      giveLeaf(cluster, ...(await make()));
      cluster.later(60_000);
      assert.equal(reasonOf(await cluster.keep()), 'CertificateUnusable');
      assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
      assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate);
      const renewed = await issueLeaf(ca, REQUEST, START_MS);
      giveLeaf(cluster, renewed, ca);
      assert.equal(reasonOf(await cluster.keep()), undefined, 'the next look may be at once');
      assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), renewed.certificate);
    });
  }

  it('are not taken from the Secret that the operator writes itself: nobody would renew them', async (t) => {
    const cluster = await aRunningCluster(t, {});
    cluster.want({ certificateSecret: 'demo-server-tls', caSecret: 'demo-ca' });
    cluster.later(60_000);
    const kept = await cluster.keep();
    assert.ok(kept.kind === 'kept' && kept.problem?.message.includes('operator’s own'), JSON.stringify(kept));
  });

  it('may be of an intermediate CA whose root nobody has, as etcd takes them', async (t) => {
    const between = await aForeignCa(
      'between',
      'P-256',
      START_MS,
      await aForeignCa('root', 'P-256', START_MS),
    );
    const cluster = aCertifiedCluster(t, GIVEN);
    giveLeaf(cluster, await issueLeaf(between, REQUEST, START_MS), between);
    assert.equal(reasonOf(await cluster.keep()), undefined);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), between.certificate);
  });

  it('over a CA that has expired are refused before members get them, as etcd refuses them', async (t) => {
    const old = await aForeignCa('old', 'P-256', START_MS - 1_001 * DAY_MS);
    const between = await aForeignCa('between', 'P-256', START_MS, old);
    const { certificate, key } = await issueLeaf(between, REQUEST, START_MS);
    const cluster = aCertifiedCluster(t, GIVEN);
    giveLeaf(cluster, { certificate: certificate + between.certificate, key }, old);
    const keeping = await cluster.keep();
    assert.ok(keeping.kind === 'unusable' && keeping.problem.message.includes('has expired'));
  });

  it('are still taken over when their names have a star for the first label', async (t) => {
    const cluster = aCertifiedCluster(t, GIVEN);
    const dnsNames = ['*.demo-peer.shop.svc.cluster.local'];
    giveLeaf(cluster, await issueLeaf(ca, { ...REQUEST, dnsNames }, START_MS), ca);
    assert.equal((await cluster.keep()).kind, 'kept');
  });

  it('that are renewed by the same CA are shown at once, though a member is not heard (F79)', async (t) => {
    const cluster = await aRunningCluster(t, GIVEN);
    const renewed = await issueLeaf(ca, REQUEST, START_MS + DAY_MS);
    giveLeaf(cluster, renewed, ca);
    cluster.later(DAY_MS);
    await cluster.keep([undefined]);
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), renewed.certificate);
  });

  it('of a new CA take three phases, and nobody is cut off (F80)', async (t) => {
    const cluster = await aRunningCluster(t, GIVEN);
    giveLeaf(cluster, await issueLeaf(another, REQUEST, START_MS), another);
    cluster.later(60_000);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), another.certificate);
    assert.ok(isSignedBy(cluster.textOf('demo-server-tls', 'tls.crt'), another.certificate));
  });

  it('of a new CA are not shown while a member has not shown that it trusts it', async (t) => {
    const cluster = await aRunningCluster(t, GIVEN);
    giveLeaf(cluster, await issueLeaf(another, REQUEST, START_MS), another);
    cluster.later(60_000);
    await cluster.keep();
    cluster.later(DAY_MS);
    await cluster.keep();
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
    assert.equal(certificatesIn(cluster.textOf('demo-peer-tls', 'ca.crt')).length, 2);
  });
});

describe('a cluster that runs', () => {
  it('goes over to certificates that are given and back, and nobody is cut off', async (t) => {
    const cluster = await aRunningCluster(t, {});
    const own = cluster.textOf('demo-ca', 'tls.crt');
    assert.ok(isSignedBy(cluster.textOf('demo-peer-tls', 'tls.crt'), own));
    cluster.want(GIVEN);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate);
    cluster.want({});
    await settle(cluster);
    assert.ok(isSignedBy(cluster.textOf('demo-peer-tls', 'tls.crt'), own));
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), own);
    assert.equal(cluster.textOf('demo-ca', 'given.crt'), '');
  });

  it('replaces its own CA while its members’ certificates are given', async (t) => {
    const cluster = await aRunningCluster(t, GIVEN);
    const before = cluster.textOf('demo-ca', 'tls.crt');
    cluster.ask('may');
    await settle(cluster);
    assert.notEqual(cluster.textOf('demo-ca', 'tls.crt'), before);
    assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
  });

  it('keeps what members trust though the Secret of its CA was removed while certificates are given', async (t) => {
    const cluster = await aRunningCluster(t, GIVEN);
    cluster.records.put('demo-ca', undefined);
    cluster.later(60_000);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), ca.certificate);
  });
});

describe('a CA that is given', () => {
  const tls: TlsSpec = { caSecret: 'own-ca' };
  const give = (cluster: Cluster, pair: KeyPair): void => {
    cluster.give('own-ca', { 'ca.crt': pair.certificate, 'tls.key': pair.key });
  };

  it('signs everything, and its key is kept in no other Secret', async (t) => {
    const cluster = aCertifiedCluster(t, tls);
    give(cluster, ca);
    assert.equal((await cluster.keep()).kind, 'kept');
    for (const name of ['server', 'peer', 'agent', 'client']) {
      assert.ok(isSignedBy(cluster.textOf(`demo-${name}-tls`, 'tls.crt'), ca.certificate), name);
    }
    assert.equal(cluster.textOf('demo-ca', 'tls.key'), '');
    assert.equal(reasonOf(await cluster.keep()), undefined);
  });

  it('is exchanged for another, and for the operator’s own, in three phases each', async (t) => {
    const cluster = aCertifiedCluster(t, tls);
    give(cluster, ca);
    await cluster.keep();
    for (const _ of HOSTS) {
      cluster.join();
    }
    give(cluster, another);
    cluster.later(60_000);
    await settle(cluster);
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), another.certificate);
    cluster.want({});
    await settle(cluster);
    const own = cluster.textOf('demo-peer-tls', 'ca.crt');
    assert.ok(!own.includes(another.certificate) && certificatesIn(own).length === 1);
    assert.notEqual(cluster.textOf('demo-ca', 'tls.key'), '');
  });

  it('that is away or spoilt for a while is replaced by none, whoever the operator is, and signs again once it is back', async (t) => {
    const cluster = aCertifiedCluster(t, tls);
    give(cluster, ca);
    await cluster.keep();
    for (const _ of HOSTS) {
      cluster.join();
    }
    const [secret, trusted] = [cluster.records.get('own-ca'), cluster.textOf('demo-peer-tls', 'ca.crt')];
    const spoil = [
      () => cluster.records.put('own-ca', undefined),
      () => cluster.restartOperator(),
      () => cluster.give('own-ca', { 'ca.crt': ca.certificate }),
      () => cluster.give('own-ca', { 'ca.crt': ca.certificate, 'tls.key': another.key }),
      () => cluster.ask('may'),
    ];
    for (const harm of spoil) {
      harm();
      cluster.later(60_000);
      const kept = await cluster.keep();
      assert.ok(kept.kind === 'kept' && kept.problem !== undefined, JSON.stringify(kept));
      assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), trusted, 'no member has to restart');
    }
    cluster.records.put('own-ca', secret);
    cluster.later(60 * DAY_MS);
    const before = cluster.textOf('demo-agent-tls', 'tls.crt');
    assert.equal(reasonOf(await cluster.keep()), undefined);
    assert.notEqual(cluster.textOf('demo-agent-tls', 'tls.crt'), before, 'it renews again');
    assert.equal(cluster.textOf('demo-peer-tls', 'ca.crt'), trusted);
  });

  it('is the operator’s own where the spec names that: its key has no other Secret', async (t) => {
    const cluster = await aRunningCluster(t, {});
    const before = cluster.textOf('demo-ca', 'tls.key');
    cluster.want({ caSecret: 'demo-ca' });
    cluster.ask('may');
    await settle(cluster);
    assert.notEqual(cluster.textOf('demo-ca', 'tls.key'), '');
    assert.notEqual(cluster.textOf('demo-ca', 'tls.key'), before, 'it is rotated, too');
  });

  const spoilt: Readonly<Record<string, () => Promise<Readonly<Record<string, string>>>>> = {
    'without its key': async () => ({ 'ca.crt': ca.certificate }),
    'with the key of another': async () => ({ 'ca.crt': ca.certificate, 'tls.key': another.key }),
    'that may sign nothing': async () => ({ 'ca.crt': leaf.certificate, 'tls.key': leaf.key }),
    'that has expired': async () => {
      const old = await issueCa('old', START_MS - 9 * DAY_MS, DAY_MS);
      return { 'ca.crt': old.certificate, 'tls.key': old.key };
    },
  };
  for (const [what, make] of Object.entries(spoilt)) {
    it(`${what} is named, and nothing is made in its place`, async (t) => {
      const cluster = aCertifiedCluster(t, tls);
      cluster.give('own-ca', await make());
      assert.equal(reasonOf(await cluster.keep()), 'CertificateUnusable');
      assert.equal(cluster.records.get('demo-server-tls'), undefined);
    });
  }
});
