/** Tests certificates from cert-manager, against a fake that stores Certificates like an API server with its CRDs. */
import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import type { Failure, Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import type { ObjectWriter } from '../../../src/adapters/kube/object-client-interface.ts';
import type { KeyPair, LeafRequest } from '../../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { TlsSpec } from '../../../src/api/types/security-spec.ts';
import type { CertificateOutcome } from '../../../src/operator/tls/certificate-reconciler.ts';
import type { AnyModel, AnyObject } from '../../support/any-object.ts';
import { aTlsCluster, DAY_MS, HOSTS, START_MS } from './tls-cluster-fixture.ts';

const TLS: TlsSpec = { issuerRef: { name: 'house', kind: 'ClusterIssuer' } };
const SIDES = ['demo-server-issued', 'demo-peer-issued'];
const REQUEST: LeafRequest = {
  commonName: 'members',
  dnsNames: HOSTS,
  ipAddresses: [],
  usages: ['server', 'client'],
  lifeMs: 30 * DAY_MS,
};

type RequestedSpec = {
  readonly issuerRef: unknown;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
};

let ca: KeyPair;
let leaf: KeyPair;

before(async () => {
  ca = await issueCa('house', START_MS, 3650 * DAY_MS);
  leaf = await issueLeaf(ca, REQUEST, START_MS);
});

function aClusterWith(t: TestContext, tls: TlsSpec = TLS) {
  const requested = new Map<string, AnyObject>();
  let refusal: Failure | undefined;
  let notReadyMessage: string | undefined = 'Issuer house is not there';
  const writer: Pick<ObjectWriter, 'apply'> = {
    apply: async (_, object): Promise<Outcome<AnyModel>> => {
      if (refusal !== undefined) {
        return refusal;
      }
      requested.set(object.metadata.name, object);
      const metadata = { ...object.metadata, uid: `of-${object.metadata.name}`, resourceVersion: '1' };
      const status = notReadyMessage === undefined ? 'True' : 'False';
      const conditions = [{ type: 'Ready', status, message: notReadyMessage ?? 'Certificate is up to date' }];
      return { kind: 'done', value: { ...object, metadata, status: { conditions } } };
    },
  };
  const cluster = aTlsCluster(t, tls, writer);
  return {
    ...cluster,
    requested,
    failWith: (failure: Failure | undefined) => {
      refusal = failure;
    },
    setNotReady: (about: string | undefined) => {
      notReadyMessage = about;
    },
    /** Writes a certificate as cert-manager does, preserving the metadata of an existing Secret. */
    issue: (name: string, { certificate, key }: KeyPair, caText = ca.certificate) => {
      const texts = {
        'tls.crt': certificate,
        'tls.key': key,
        ...(caText === '' ? {} : { 'ca.crt': caText }),
      };
      const before = cluster.records.get(name);
      cluster.putSecret(name, texts);
      const written = cluster.records.get(name);
      assert.ok(written !== undefined);
      const annotations = { 'cert-manager.io/certificate-name': name };
      const metadata = { ...written.metadata, ...before?.metadata, annotations };
      cluster.records.put(name, { ...written, metadata });
    },
  };
}

function problemOf(outcome: CertificateOutcome) {
  return 'problem' in outcome ? outcome.problem : undefined;
}

describe('cert-manager', () => {
  it('is reported as unavailable if it is not installed', async (t) => {
    assert.equal(problemOf(await aTlsCluster(t, TLS).reconcile())?.reason, 'IssuerUnavailable');
  });

  it('gets a request for the same names that the operator would use, and its message is reported until it issues', async (t) => {
    const { reconcile, requested } = aClusterWith(t);
    const problem = problemOf(await reconcile());
    assert.equal(problem?.reason, 'IssuerPending');
    assert.match(problem.message, /Issuer house is not there/);
    const spec = requested.get('demo-server-issued')?.['spec'] as RequestedSpec;
    assert.deepEqual(spec.issuerRef, {
      name: 'house',
      kind: 'ClusterIssuer',
      group: 'cert-manager.io',
    });
    assert.ok(spec.dnsNames.includes(HOSTS[2] ?? ''));
  });

  it('gets a request with the extra SANs and with an issuer of another API group', async (t) => {
    const issuerRef = { name: 'house', kind: 'StepIssuer', group: 'certmanager.step.sm' };
    const { reconcile, requested } = aClusterWith(t, {
      issuerRef,
      extraSANs: ['etcd.example.com', '192.0.2.7'],
    });
    await reconcile();
    const [server, peer] = SIDES.map((name) => requested.get(name)?.['spec'] as RequestedSpec);
    assert.deepEqual(server?.issuerRef, issuerRef);
    assert.ok(server.dnsNames.includes('etcd.example.com'));
    assert.ok(server.ipAddresses.includes('192.0.2.7'));
    assert.deepEqual(peer?.ipAddresses, []);
  });

  it('has its certificates copied once both are usable', async (t) => {
    const { reconcile, requested, issue, setNotReady, textOf } = aClusterWith(t);
    await reconcile();
    setNotReady(undefined);
    issue('demo-server-issued', leaf);
    assert.equal(problemOf(await reconcile())?.reason, 'IssuerPending');
    issue('demo-peer-issued', leaf);
    assert.equal(problemOf(await reconcile()), undefined);
    assert.equal(textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
    assert.deepEqual([...requested.keys()], SIDES);
  });

  it('has its renewals copied while it rejects requests, while it is uninstalled, and in renew-only mode', async (t) => {
    const cluster = aClusterWith(t);
    cluster.setNotReady(undefined);
    for (const name of SIDES) {
      cluster.issue(name, leaf);
    }
    await cluster.reconcile();
    cluster.join();
    const disruptions = [
      () => cluster.failWith({ kind: 'unknown', why: 'the webhook of cert-manager does not answer' }),
      () =>
        cluster.failWith({ kind: 'not-found', message: 'the server could not find the requested resource' }),
      () => cluster.setRenewOnly(true),
    ];
    for (const [index, begin] of disruptions.entries()) {
      begin();
      cluster.advance(DAY_MS);
      const renewed = await issueLeaf(ca, REQUEST, START_MS + (index + 1) * DAY_MS);
      for (const name of SIDES) {
        cluster.issue(name, renewed);
      }
      const result = await cluster.reconcile();
      assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), renewed.certificate);
      assert.equal(problemOf(result)?.reason, index < 2 ? 'IssuerUnavailable' : undefined);
    }
  });

  it('has its failure to issue reported even if members already have certificates', async (t) => {
    const { reconcile, issue, setNotReady } = aClusterWith(t);
    for (const name of SIDES) {
      issue(name, leaf);
    }
    setNotReady('the issuer allows no such name');
    const result = await reconcile();
    assert.equal(result.kind, 'kept');
    assert.match(problemOf(result)?.message ?? '', /allows no such name/);
  });

  it('with an issuer that provides no CA results in advice to set caSecret', async (t) => {
    const { reconcile, issue, setNotReady, setTls, putSecret } = aClusterWith(t);
    setNotReady(undefined);
    for (const name of SIDES) {
      issue(name, leaf, '');
    }
    const { reason, message = '' } = problemOf(await reconcile()) ?? {};
    assert.equal(reason, 'CertificateUnusable');
    assert.match(message, /spec\.security\.tls\.caSecret/);
    setTls({ ...TLS, caSecret: 'own-ca' });
    assert.equal(problemOf(await reconcile())?.reason, 'SecretMissing');
    putSecret('own-ca', { 'ca.crt': ca.certificate });
    assert.equal(problemOf(await reconcile()), undefined);
  });

  it('writes to Secrets that their Certificates own, including Secrets that already existed', async (t) => {
    const { reconcile, issue, records } = aClusterWith(t);
    issue('demo-peer-issued', leaf);
    await reconcile();
    for (const name of SIDES) {
      const [owner] = records.get(name)?.metadata.ownerReferences ?? [];
      assert.deepEqual([owner?.kind, owner?.uid], ['Certificate', `of-${name}`]);
    }
    assert.deepEqual(records.get('demo-server-issued')?.['data'], { 'tls.crt': '', 'tls.key': '' });
  });

  it('is never pointed at a Secret of another owner', async (t) => {
    const { reconcile, putSecret, requested, textOf } = aClusterWith(t);
    putSecret('demo-server-issued', { 'tls.crt': 'theirs' });
    await reconcile();
    assert.deepEqual([...requested.keys()], ['demo-server-issued-quorate', 'demo-peer-issued']);
    assert.equal(textOf('demo-server-issued', 'tls.crt'), 'theirs');
  });
});
