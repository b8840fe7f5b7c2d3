import assert from 'node:assert/strict';
import { it } from 'node:test';
import { certificatesIn } from '../../../src/adapters/pki/read-certificate.ts';
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { findSourceCa } from '../../../src/jobs/migration/find-source-ca.ts';
import { realCa } from '../../support/real-cas.ts';

const ca = realCa('cfssl-rsa');
const request = { commonName: 'peer', dnsNames: [], ipAddresses: [], usages: [], lifeMs: 1_000 };
const leaf = await issueLeaf(ca, request, Date.now());
const issuing = realCa('cfssl-intermediate');
const [intermediate = '', root = ''] = certificatesIn(issuing.certificate);
const LEAF = { 'tls.crt': leaf.certificate, 'tls.key': leaf.key };

for (const [title, entries, expected] of [
  [
    'its key under any name',
    { 'ca.pem': ca.certificate, ...LEAF, 'ca-key.pem': ca.key },
    'ca-key.pem ca.pem',
  ],
  [
    'an intermediate CA',
    { 'ca.pem': root, 'tls.crt': intermediate, 'tls.key': issuing.key },
    'tls.key tls.crt,ca.pem',
  ],
  ['no CA if the only key belongs to a member', { 'ca.pem': ca.certificate, ...LEAF }, undefined],
  [
    'no CA that the source does not trust',
    { 'ca.pem': root, 'tls.crt': ca.certificate, 'tls.key': ca.key },
    undefined,
  ],
] as const) {
  it(`the check of a source finds ${title}`, () => {
    const found = findSourceCa(new Map(Object.entries(entries)), 'ca.pem');
    assert.equal(found && `${found.caKey} ${found.caFiles}`, expected);
  });
}
