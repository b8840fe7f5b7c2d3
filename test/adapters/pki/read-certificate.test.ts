import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { leadsTo } from '../../../src/adapters/pki/read-certificate.ts';
import { isValidAt, validityText } from '../../../src/adapters/pki/validity.ts';
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { aForeignCa } from './a-foreign-ca.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;
const REQUEST = {
  commonName: 'members',
  dnsNames: [],
  ipAddresses: [],
  usages: ['server'],
  lifeMs: DAY_MS,
} as const;

describe('a certificate', () => {
  it('leads to whatever is trusted, over those between that it brings along', async () => {
    const root = await aForeignCa('root', 'P-256', NOW_MS);
    const between = await aForeignCa('between', 'P-256', NOW_MS, root);
    const { certificate } = await issueLeaf(between, REQUEST, NOW_MS);
    assert.ok(leadsTo(certificate + between.certificate, root.certificate), 'with the certificate');
    assert.ok(leadsTo(certificate, between.certificate + root.certificate), 'with the CAs');
    assert.ok(leadsTo(certificate, between.certificate), 'to one whose root nobody has');
    assert.ok(!leadsTo(certificate, root.certificate), 'nobody brings it');
    const stranger = await aForeignCa('root', 'P-256', NOW_MS);
    assert.ok(!leadsTo(certificate + between.certificate, stranger.certificate), 'of the same name');
    assert.ok(!leadsTo('', root.certificate) && !leadsTo(certificate, ''));
    assert.ok(leadsTo(root.certificate, root.certificate), 'to itself where it has signed itself');
    assert.ok(!leadsTo(certificate, certificate));
  });

  it('is good on both ends of its time', () => {
    const validity = { notBeforeMs: NOW_MS, notAfterMs: NOW_MS + DAY_MS };
    assert.deepEqual(
      [NOW_MS - 1, NOW_MS, NOW_MS + DAY_MS, NOW_MS + DAY_MS + 1].map((ms) => isValidAt(validity, ms)),
      [false, true, true, false],
    );
    assert.equal(validityText(validity), 'from 2026-05-01T12:00:00Z to 2026-05-02T12:00:00Z');
  });
});
