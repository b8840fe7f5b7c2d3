import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { certificatesIn, chainsTo } from '../../../src/adapters/pki/read-certificate.ts';
import { isValidAt, validityText } from '../../../src/adapters/pki/validity.ts';
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { aForeignCa } from './third-party-ca.ts';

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
  it('chains to any trusted certificate, through the intermediates in its chain', async () => {
    const root = await aForeignCa('root', 'P-256', NOW_MS);
    const intermediate = await aForeignCa('between', 'P-256', NOW_MS, root);
    const [certificate = ''] = certificatesIn((await issueLeaf(intermediate, REQUEST, NOW_MS)).certificate);
    assert.ok(
      chainsTo(certificate + intermediate.certificate, root.certificate),
      'intermediate in the chain',
    );
    assert.ok(
      chainsTo(certificate, intermediate.certificate + root.certificate),
      'intermediate in the bundle',
    );
    assert.ok(chainsTo(certificate, intermediate.certificate), 'intermediate without its root');
    assert.ok(!chainsTo(certificate, root.certificate), 'missing intermediate');
    const stranger = await aForeignCa('root', 'P-256', NOW_MS);
    assert.ok(
      !chainsTo(certificate + intermediate.certificate, stranger.certificate),
      'another root with the same name',
    );
    assert.ok(!chainsTo('', root.certificate) && !chainsTo(certificate, ''));
    assert.ok(chainsTo(root.certificate, root.certificate), 'self-signed certificate');
    assert.ok(!chainsTo(certificate, certificate));
  });

  it('is valid at both bounds of its validity period', () => {
    const validity = { notBeforeMs: NOW_MS, notAfterMs: NOW_MS + DAY_MS };
    assert.deepEqual(
      [NOW_MS - 1, NOW_MS, NOW_MS + DAY_MS, NOW_MS + DAY_MS + 1].map((ms) => isValidAt(validity, ms)),
      [false, true, true, false],
    );
    assert.equal(validityText(validity), 'from 2026-05-01T12:00:00Z to 2026-05-02T12:00:00Z');
  });
});
