/** Certificates that cert-manager issues; it is played by what an API server with its CRDs would keep. */
import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import type { KubeObject } from '../../../src/adapters/kube/kube-object.ts';
import type { ObjectWriter } from '../../../src/adapters/kube/object-api.ts';
import type { Failure } from '../../../src/adapters/kube/outcome.ts';
import type { KeyPair, LeafRequest } from '../../../src/adapters/pki/certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { TlsSpec } from '../../../src/api/types/security-spec.ts';
import type { Keeping } from '../../../src/operator/tls/certificate-keeper.ts';
import { aCertifiedCluster, DAY_MS, HOSTS, START_MS } from './a-certified-cluster.ts';

const TLS: TlsSpec = { issuerRef: { name: 'house', kind: 'ClusterIssuer' } };
const SIDES = ['demo-server-issued', 'demo-peer-issued'];
const REQUEST: LeafRequest = {
  commonName: 'members',
  dnsNames: HOSTS,
  ipAddresses: [],
  usages: ['server', 'client'],
  lifeMs: 30 * DAY_MS,
};

type AskedSpec = {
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
  const asked = new Map<string, KubeObject>();
  let refusal: Failure | undefined;
  let complaint: string | undefined = 'Issuer house is not there';
  const writer: Pick<ObjectWriter, 'apply'> = {
    apply: async (_, object) => {
      if (refusal !== undefined) {
        return refusal;
      }
      asked.set(object.metadata.name, object);
      const metadata = { ...object.metadata, uid: `of-${object.metadata.name}`, resourceVersion: '1' };
      const status = complaint === undefined ? 'True' : 'False';
      const conditions = [{ type: 'Ready', status, message: complaint ?? 'Certificate is up to date' }];
      return { kind: 'done', value: { ...object, metadata, status: { conditions } } };
    },
  };
  const cluster = aCertifiedCluster(t, tls, writer);
  return {
    ...cluster,
    asked,
    refuse: (failure: Failure | undefined) => {
      refusal = failure;
    },
    complain: (about: string | undefined) => {
      complaint = about;
    },
    /** cert-manager writes into what is there, and leaves the rest of it as it is. */
    issue: (name: string, { certificate, key }: KeyPair, caText = ca.certificate) => {
      const texts = {
        'tls.crt': certificate,
        'tls.key': key,
        ...(caText === '' ? {} : { 'ca.crt': caText }),
      };
      const before = cluster.records.get(name);
      cluster.give(name, texts);
      const written = cluster.records.get(name);
      assert.ok(written !== undefined);
      const annotations = { 'cert-manager.io/certificate-name': name };
      const metadata = { ...written.metadata, ...before?.metadata, annotations };
      cluster.records.put(name, { ...written, metadata });
    },
  };
}

function problemOf(keeping: Keeping) {
  return 'problem' in keeping ? keeping.problem : undefined;
}

describe('cert-manager', () => {
  it('that is not there is named', async (t) => {
    assert.equal(problemOf(await aCertifiedCluster(t, TLS).keep())?.reason, 'IssuerUnavailable');
  });

  it('is asked for the names that the operator would issue for, and quoted while it has not issued', async (t) => {
    const { keep, asked } = aClusterWith(t);
    const problem = problemOf(await keep());
    assert.equal(problem?.reason, 'IssuerPending');
    assert.match(problem.message, /Issuer house is not there/);
    const spec = asked.get('demo-server-issued')?.['spec'] as AskedSpec;
    assert.deepEqual(spec.issuerRef, {
      name: 'house',
      kind: 'ClusterIssuer',
      group: 'cert-manager.io',
    });
    assert.ok(spec.dnsNames.includes(HOSTS[2] ?? ''));
  });

  it('is asked for further names, and of an issuer of another group', async (t) => {
    const issuerRef = { name: 'house', kind: 'StepIssuer', group: 'certmanager.step.sm' };
    const { keep, asked } = aClusterWith(t, { issuerRef, extraSANs: ['etcd.example.com', '192.0.2.7'] });
    await keep();
    const [server, peer] = SIDES.map((name) => asked.get(name)?.['spec'] as AskedSpec);
    assert.deepEqual(server?.issuerRef, issuerRef);
    assert.ok(server.dnsNames.includes('etcd.example.com'));
    assert.ok(server.ipAddresses.includes('192.0.2.7'));
    assert.deepEqual(peer?.ipAddresses, []);
  });

  it('has what it issued taken over once members can use it', async (t) => {
    const { keep, asked, issue, complain, textOf } = aClusterWith(t);
    await keep();
    complain(undefined);
    issue('demo-server-issued', leaf);
    assert.equal(problemOf(await keep())?.reason, 'IssuerPending');
    issue('demo-peer-issued', leaf);
    assert.equal(problemOf(await keep()), undefined);
    assert.equal(textOf('demo-peer-tls', 'tls.crt'), leaf.certificate);
    assert.deepEqual([...asked.keys()], SIDES);
  });

  it('has its renewals taken over while it refuses requests, is away, or nothing may be changed', async (t) => {
    const cluster = aClusterWith(t);
    cluster.complain(undefined);
    for (const name of SIDES) {
      cluster.issue(name, leaf);
    }
    await cluster.keep();
    cluster.join();
    const trouble = [
      () => cluster.refuse({ kind: 'unknown', why: 'the webhook of cert-manager does not answer' }),
      () =>
        cluster.refuse({ kind: 'not-found', message: 'the server could not find the requested resource' }),
      () => cluster.hold(true),
    ];
    for (const [index, begin] of trouble.entries()) {
      begin();
      cluster.later(DAY_MS);
      const renewed = await issueLeaf(ca, REQUEST, START_MS + (index + 1) * DAY_MS);
      for (const name of SIDES) {
        cluster.issue(name, renewed);
      }
      const kept = await cluster.keep();
      assert.equal(cluster.textOf('demo-peer-tls', 'tls.crt'), renewed.certificate);
      assert.equal(problemOf(kept)?.reason, index < 2 ? 'IssuerUnavailable' : undefined);
    }
  });

  it('that does not issue what is asked for now is quoted, though members have certificates', async (t) => {
    const { keep, issue, complain } = aClusterWith(t);
    for (const name of SIDES) {
      issue(name, leaf);
    }
    complain('the issuer allows no such name');
    const kept = await keep();
    assert.equal(kept.kind, 'kept');
    assert.match(problemOf(kept)?.message ?? '', /allows no such name/);
  });

  it('whose issuer tells no CA leads to caSecret, not to a Secret that it writes itself', async (t) => {
    const { keep, issue, complain, want, give } = aClusterWith(t);
    complain(undefined);
    for (const name of SIDES) {
      issue(name, leaf, '');
    }
    const { reason, message = '' } = problemOf(await keep()) ?? {};
    assert.equal(reason, 'CertificateUnusable');
    assert.match(message, /one of your own, and name that in spec\.security\.tls\.caSecret beside issuerRef/);
    want({ ...TLS, caSecret: 'own-ca' });
    assert.equal(problemOf(await keep())?.reason, 'SecretMissing');
    give('own-ca', { 'ca.crt': ca.certificate });
    assert.equal(problemOf(await keep()), undefined);
  });

  it('writes into Secrets that go with their Certificates, also those that it made before', async (t) => {
    const { keep, issue, records } = aClusterWith(t);
    issue('demo-peer-issued', leaf);
    await keep();
    for (const name of SIDES) {
      const [owner] = records.get(name)?.metadata.ownerReferences ?? [];
      assert.deepEqual([owner?.kind, owner?.uid], ['Certificate', `of-${name}`]);
    }
    assert.deepEqual(records.get('demo-server-issued')?.['data'], { 'tls.crt': '', 'tls.key': '' });
  });

  it('is given no Secret that is somebody else’s', async (t) => {
    const { keep, give, asked, textOf } = aClusterWith(t);
    give('demo-server-issued', { 'tls.crt': 'theirs' });
    await keep();
    assert.deepEqual([...asked.keys()], ['demo-server-issued-quorate', 'demo-peer-issued']);
    assert.equal(textOf('demo-server-issued', 'tls.crt'), 'theirs');
  });
});
