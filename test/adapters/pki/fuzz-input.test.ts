/** Fuzzes the files of a mounted Secret. They are either read correctly or rejected, and never yield another key. */
import assert from 'node:assert/strict';
import { createPublicKey, X509Certificate } from 'node:crypto';
import { before, describe, it } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import {
  certificatesIn,
  isKeyOf,
  isSignedBy,
  readCertificate,
} from '../../../src/adapters/pki/read-certificate.ts';
import { readTlsDirectory } from '../../../src/adapters/pki/read-mounted-tls-secret.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import fc from '../../support/fast-check.ts';
import { aMountedSecret, tlsFilesOf } from '../../support/mounted-secret.ts';

const DAY_MS = 86_400_000;
/** Each run writes three files. */
const DIRECTORY_RUNS = 150;

let ca: KeyPair;
let leaf: KeyPair;
before(async () => {
  ca = await issueCa('ca', Date.now(), DAY_MS);
  const request = {
    commonName: 'root',
    dnsNames: ['demo-0'],
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  leaf = await issueLeaf(ca, request, Date.now());
});

/**
 * Text that is not valid PEM: arbitrary strings, PEM markers around arbitrary data, and repeated or unclosed markers.
 */
const anyPem = fc.oneof(
  fc.string(),
  fc.string({ unit: 'binary', maxLength: 200 }),
  fc.base64String().map((body) => `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`),
  fc.base64String().map((body) => `-----BEGIN PRIVATE KEY-----\n${body}\n-----END PRIVATE KEY-----\n`),
  fc.nat({ max: 5_000 }).map((count) => '-----BEGIN CERTIFICATE-----'.repeat(count)),
  fc.nat({ max: 5_000 }).map((count) => `-----BEGIN CERTIFICATE-----${'A'.repeat(count)}`),
);

type Damage = { readonly at: number; readonly drop: number; readonly put: string };

const aDamage: fc.Arbitrary<Damage> = fc.record({
  at: fc.nat({ max: 800 }),
  drop: fc.nat({ max: 60 }),
  put: fc.oneof(fc.constant(''), fc.string({ maxLength: 60 }), fc.base64String({ maxLength: 60 })),
});

function damaged(text: string, { at, drop, put }: Damage): string {
  const from = at % text.length;
  return text.slice(0, from) + put + text.slice(from + drop);
}

describe('a PEM', () => {
  it('with arbitrary content is not a certificate, matches no key and has no signer', () => {
    fc.assert(
      fc.property(anyPem, anyPem, (text, other) => {
        assert.equal(readCertificate(text), undefined);
        assert.deepEqual(certificatesIn(text), []);
        assert.equal(isKeyOf(text, other), false);
        assert.equal(isKeyOf(leaf.certificate, other), false);
        assert.equal(isSignedBy(text, ca.certificate), false);
        assert.equal(isSignedBy(leaf.certificate, text), false);
      }),
      { numRuns: 300 },
    );
  });

  it('of a tampered certificate is no longer signed by its CA', () => {
    fc.assert(
      fc.property(aDamage, (damage) => {
        const text = damaged(leaf.certificate, damage);
        if (isSignedBy(text, ca.certificate)) {
          assert.deepEqual(readCertificate(text), readCertificate(leaf.certificate));
        }
      }),
      { numRuns: 1_000 },
    );
  });
});

describe('the directory of a mounted Secret', () => {
  it('with a damaged file is either rejected without leaking the key, or yields the original key', async (t) => {
    const secret = await aMountedSecret(t);
    const intact = tlsFilesOf(leaf, ca.certificate);
    const ownKey = publicKeyOf(leaf.certificate);
    await fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...Object.keys(intact)),
        fc.oneof(aDamage, anyPem),
        async (file, harm) => {
          const text = typeof harm === 'string' ? harm : damaged(intact[file] ?? '', harm);
          await secret.put({ ...intact, [file]: text });
          const reading = await readTlsDirectory(secret.folder, t.signal);
          if (reading.kind === 'unreadable') {
            assert.ok(!secretsOf(leaf.key).some((line) => reading.why.includes(line)));
            return;
          }
          const { certificate, key, ca } = reading.material;
          assert.equal(publicKeyOf(certificate), ownKey);
          assert.equal(createPublicKey(key).export({ type: 'spki', format: 'pem' }), ownKey);
          assert.ok(certificatesIn(ca).length > 0);
        },
      ),
      { numRuns: DIRECTORY_RUNS },
    );
  });

  it('with a missing file is rejected with the name of that file', async (t) => {
    const intact = tlsFilesOf(leaf, ca.certificate);
    for (const file of Object.keys(intact)) {
      const secret = await aMountedSecret(t);
      const { [file]: _missing, ...rest } = intact;
      await secret.put(rest);
      const reading = await readTlsDirectory(secret.folder, t.signal);
      assert.ok(reading.kind === 'unreadable' && reading.why.includes(file));
    }
  });
});

function publicKeyOf(certificate: string): string {
  return String(new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'pem' }));
}

/** Returns the lines of a key that must not be leaked. */
function secretsOf(pem: string): readonly string[] {
  return pem.split('\n').filter((line) => line.length > 8 && !line.startsWith('-----'));
}
