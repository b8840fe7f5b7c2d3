import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { before, describe, it } from 'node:test';
import type { KeyPair, LeafRequest } from '../../../src/adapters/pki/certificate-types.ts';
import {
  certificatesIn,
  isKeyOf,
  isSignedBy,
  readCertificate,
} from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { aForeignCa } from './third-party-ca.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;
const REQUEST: LeafRequest = {
  commonName: 'demo',
  dnsNames: ['demo-0.demo-peer.shop.svc.cluster.local', 'demo-client.shop.svc'],
  ipAddresses: ['127.0.0.1', '::1'],
  usages: ['server', 'client'],
  lifeMs: 90 * DAY_MS,
};

describe('a CA', () => {
  let ca: KeyPair;
  let other: KeyPair;
  before(async () => {
    ca = await issueCa('etcd-ca-1', NOW_MS, 3650 * DAY_MS);
    other = await issueCa('etcd-ca-1', NOW_MS, 3650 * DAY_MS);
  });

  it('is a self-signed CA with a matching key', () => {
    const certificate = new X509Certificate(ca.certificate);
    assert.equal(certificate.ca, true);
    assert.ok(certificate.verify(certificate.publicKey));
    assert.match(certificate.toString(), /BEGIN CERTIFICATE/);
    assert.ok(isKeyOf(ca.certificate, ca.key));
  });

  it('issues a leaf with every requested name, address and usage', async () => {
    const leaf = await issueLeaf(ca, REQUEST, NOW_MS);
    const facts = readCertificate(leaf.certificate);
    assert.ok(facts !== undefined);
    assert.deepEqual(
      [facts.commonName, facts.dnsNames, facts.ipAddresses, facts.usages],
      ['demo', REQUEST.dnsNames, ['127.0.0.1', '0:0:0:0:0:0:0:1'], ['server', 'client']],
    );
    assert.equal(facts.notAfterMs, NOW_MS + REQUEST.lifeMs);
    assert.ok(isKeyOf(leaf.certificate, leaf.key));
  });

  it('backdates a leaf by five minutes to allow for clock skew', async () => {
    const leaf = await issueLeaf(ca, REQUEST, NOW_MS);
    assert.equal(readCertificate(leaf.certificate)?.notBeforeMs, NOW_MS - 5 * 60_000);
  });

  for (const kind of ['RSA', 'P-256', 'P-384', 'P-521', 'Ed25519'] as const) {
    it(`from a third party can sign with a key of type ${kind}`, async () => {
      const foreign = await aForeignCa('foreign', kind, NOW_MS);
      const leaf = await issueLeaf(foreign, REQUEST, NOW_MS);
      assert.ok(isSignedBy(leaf.certificate, foreign.certificate));
      assert.ok(isKeyOf(leaf.certificate, leaf.key));
    });
  }

  it('issues no certificate that outlives it', async () => {
    const leaf = await issueLeaf(ca, { ...REQUEST, lifeMs: 9_999 * DAY_MS }, NOW_MS);
    assert.equal(readCertificate(leaf.certificate)?.notAfterMs, NOW_MS + 3650 * DAY_MS);
  });

  it('gives each certificate a unique serial number', async () => {
    const leaves = await Promise.all([1, 2, 3].map(() => issueLeaf(ca, REQUEST, NOW_MS)));
    const serials = leaves.map(({ certificate }) => new X509Certificate(certificate).serialNumber);
    assert.equal(new Set(serials).size, 3);
  });

  it('is distinguished from another CA with the same name, even in a bundle of both', async () => {
    const leaf = await issueLeaf(ca, REQUEST, NOW_MS);
    assert.ok(isSignedBy(leaf.certificate, ca.certificate));
    assert.ok(!isSignedBy(leaf.certificate, other.certificate));
    assert.ok(isSignedBy(leaf.certificate, other.certificate + ca.certificate));
  });
});

describe('certificate parsing', () => {
  it('finds nothing in text without a valid certificate', () => {
    assert.equal(readCertificate(''), undefined);
    assert.equal(
      readCertificate('-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'),
      undefined,
    );
    assert.deepEqual(certificatesIn('ca.crt: none'), []);
  });

  it('finds every certificate in a bundle, and ignores the text between them', async () => {
    const [one, two] = [await issueCa('a', NOW_MS, DAY_MS), await issueCa('b', NOW_MS, DAY_MS)];
    const bundle = `# first\n${one.certificate}\n# second\n${two.certificate}`;
    assert.deepEqual(
      certificatesIn(bundle).map((pem) => readCertificate(pem)?.commonName),
      ['a', 'b'],
    );
  });

  it('detects a key that does not match the certificate', async () => {
    const [one, two] = [await issueCa('a', NOW_MS, DAY_MS), await issueCa('b', NOW_MS, DAY_MS)];
    assert.ok(!isKeyOf(one.certificate, two.key));
    assert.ok(!isKeyOf(one.certificate, 'no key'));
  });
});
