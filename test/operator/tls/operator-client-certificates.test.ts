import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { certificatesIn, isSignedBy, readCertificate } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { SecretsError } from '../../../src/operator/objects/cluster-secrets.ts';
import type { ClusterCa } from '../../../src/operator/tls/cluster-ca.ts';
import { OperatorClientCertificates } from '../../../src/operator/tls/operator-client-certificates.ts';
import { fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';

const START_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;

const AGENT = {
  commonName: 'root',
  dnsNames: [],
  ipAddresses: [],
  usages: ['server', 'client'],
  lifeMs: 90 * DAY_MS,
} as const;

async function someCa(): Promise<ClusterCa> {
  const current = await issueCa('etcd-ca-test', START_MS, 365 * DAY_MS);
  return {
    current,
    next: undefined,
    previous: undefined,
    sinceMs: START_MS,
    answered: '',
    provided: undefined,
  };
}

function anOperator(t: TestContext) {
  const issued: string[] = [];
  let nowMs = START_MS;
  const identities = new OperatorClientCertificates({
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
  t.after(() => identities.close());
  return {
    identities,
    issued,
    later: (ms: number) => {
      nowMs += ms;
    },
  };
}

describe('the operator’s client certificate for etcd', () => {
  it('is for root, is signed by the cluster’s own CA, and is issued only on first use', async (t) => {
    const { identities, issued } = anOperator(t);
    const ca = await someCa();
    await identities.setAuthority({ ca, agent: undefined });
    assert.deepEqual(issued, ['quorate-operator']);
    const { certificate, ca: trusted } = await identities.asRoot();
    assert.equal(readCertificate(certificate)?.commonName, 'root');
    assert.deepEqual(readCertificate(certificate)?.usages, ['client']);
    assert.ok(isSignedBy(certificate, ca.current.certificate));
    assert.equal(trusted, ca.current.certificate);
  });

  it('is reused until it is due for renewal or the CA changes', async (t) => {
    const { identities, issued, later } = anOperator(t);
    await identities.setAuthority({ ca: await someCa(), agent: undefined });
    await identities.asRoot();
    issued.length = 0;
    later(4 * DAY_MS);
    await identities.asRoot();
    assert.deepEqual(issued, []);
    later(DAY_MS);
    await identities.asRoot();
    assert.deepEqual(issued, ['root']);
    await identities.setAuthority({ ca: await someCa(), agent: undefined });
    await identities.asRoot();
    assert.deepEqual(issued, ['root', 'quorate-operator', 'root']);
  });

  it('also trusts the CAs of user-provided certificates', async (t) => {
    const { identities } = anOperator(t);
    const { certificate } = await issueCa('given', START_MS, DAY_MS);
    const provided = { bundle: certificate, isWithOwn: false, sinceMs: START_MS };
    await identities.setAuthority({ ca: { ...(await someCa()), provided }, agent: undefined });
    const { ca } = await identities.asRoot();
    assert.equal(certificatesIn(ca).length, 2);
    assert.ok(ca.includes(certificate));
  });

  it('is renewed independently of other work on the cluster', async (t) => {
    const { identities, issued, later } = anOperator(t);
    await identities.setAuthority({ ca: await someCa(), agent: undefined });
    for (const _ of [1, 2, 3]) {
      later(5 * DAY_MS);
      await identities.ensure('shop', 'demo', t.signal);
    }
    assert.equal(issued.length, 4);
  });

  it('falls back to the agent certificate while the key of a user-provided CA is unavailable', async (t) => {
    const { identities, issued } = anOperator(t);
    const ca = await someCa();
    const agent = await issueLeaf(ca.current, AGENT, START_MS);
    const without = { ...ca, current: { ...ca.current, key: '' } };
    await identities.setAuthority({ ca: without, agent });
    const { certificate } = await identities.asRoot();
    assert.equal(certificate, agent.certificate);
    assert.deepEqual(issued, []);
    assert.ok(identities.http() !== undefined);
    await identities.setAuthority({ ca, agent });
    assert.deepEqual(issued, ['quorate-operator'], 'a certificate is issued once the key is back');
  });

  it('is unavailable while the CAs are not known', async (t) => {
    const { identities } = anOperator(t);
    await assert.rejects(identities.asRoot(), SecretsError);
  });
});
