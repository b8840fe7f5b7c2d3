import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { certificatesIn, isSignedBy, readCertificate } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { SecretsError } from '../../../src/operator/objects/cluster-secrets.ts';
import type { ClusterCa } from '../../../src/operator/tls/cluster-ca.ts';
import { OperatorIdentities } from '../../../src/operator/tls/operator-identities.ts';
import { fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';

const START_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;
const KEY = 'shop/demo';

const AGENT = {
  commonName: 'root',
  dnsNames: [],
  ipAddresses: [],
  usages: ['server', 'client'],
  lifeMs: 90 * DAY_MS,
} as const;

async function someCa(): Promise<ClusterCa> {
  const current = await issueCa('etcd-ca-test', START_MS, 365 * DAY_MS);
  return { current, next: undefined, previous: undefined, sinceMs: START_MS, answered: '', given: undefined };
}

function anOperator(t: TestContext) {
  const issued: string[] = [];
  let nowMs = START_MS;
  const identities = new OperatorIdentities({
    secrets: fakeRecords(),
    issuer: {
      ca: issueCa,
      leaf: (ca, request, now) => {
        issued.push(request.commonName);
        return issueLeaf(ca, request, now);
      },
    },
    nowMs: () => nowMs,
  });
  t.after(() => identities.forget(KEY));
  return {
    identities,
    issued,
    later: (ms: number) => {
      nowMs += ms;
    },
  };
}

describe('who the operator is to etcd', () => {
  it('is root, by the cluster’s own CA; for clusters that nobody asks, no such certificate is made', async (t) => {
    const { identities, issued } = anOperator(t);
    const ca = await someCa();
    await identities.take(KEY, { ca, agent: undefined });
    assert.deepEqual(issued, ['quorate-operator']);
    const { certificate, ca: trusted } = await identities.asRoot(KEY);
    assert.equal(readCertificate(certificate)?.commonName, 'root');
    assert.deepEqual(readCertificate(certificate)?.usages, ['client']);
    assert.ok(isSignedBy(certificate, ca.current.certificate));
    assert.equal(trusted, ca.current.certificate);
  });

  it('keeps its certificate until it is old or the CA is another one', async (t) => {
    const { identities, issued, later } = anOperator(t);
    await identities.take(KEY, { ca: await someCa(), agent: undefined });
    await identities.asRoot(KEY);
    issued.length = 0;
    later(4 * DAY_MS);
    await identities.asRoot(KEY);
    assert.deepEqual(issued, []);
    later(DAY_MS);
    await identities.asRoot(KEY);
    assert.deepEqual(issued, ['root']);
    await identities.take(KEY, { ca: await someCa(), agent: undefined });
    await identities.asRoot(KEY);
    assert.deepEqual(issued, ['root', 'quorate-operator', 'root']);
  });

  it('trusts the CAs of etcd’s own certificates, too, where they are given', async (t) => {
    const { identities } = anOperator(t);
    const { certificate } = await issueCa('given', START_MS, DAY_MS);
    const given = { bundle: certificate, isWithOwn: false, sinceMs: START_MS };
    await identities.take(KEY, { ca: { ...(await someCa()), given }, agent: undefined });
    const { ca } = await identities.asRoot(KEY);
    assert.equal(certificatesIn(ca).length, 2);
    assert.ok(ca.includes(certificate));
  });

  it('is renewed whether or not anything else is done for the cluster', async (t) => {
    const { identities, issued, later } = anOperator(t);
    await identities.take(KEY, { ca: await someCa(), agent: undefined });
    for (const _ of [1, 2, 3]) {
      later(5 * DAY_MS);
      await identities.ensure(KEY, 'shop', 'demo', t.signal);
    }
    assert.equal(issued.length, 4);
  });

  it('is who the agents are while the key of a given CA is away', async (t) => {
    const { identities, issued } = anOperator(t);
    const ca = await someCa();
    const agent = await issueLeaf(ca.current, AGENT, START_MS);
    const without = { ...ca, current: { ...ca.current, key: '' } };
    await identities.take(KEY, { ca: without, agent });
    const { certificate } = await identities.asRoot(KEY);
    assert.equal(certificate, agent.certificate);
    assert.deepEqual(issued, []);
    assert.ok(identities.httpOf(KEY) !== undefined);
    await identities.take(KEY, { ca, agent });
    assert.deepEqual(issued, ['quorate-operator'], 'until it is back');
  });

  it('is nobody while the CAs are not known', async (t) => {
    const { identities } = anOperator(t);
    await assert.rejects(identities.asRoot(KEY), SecretsError);
  });
});
