/**
 * Third-party CAs for tests: CAs with other key types, intermediate CAs, and self-signed certificates that are not CAs.
 */
import 'reflect-metadata';
import { createPrivateKey, webcrypto } from 'node:crypto';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';

export type KeyKind = 'RSA' | 'P-256' | 'P-384' | 'P-521' | 'Ed25519';

export type ForeignCa = KeyPair & { readonly keys: webcrypto.CryptoKeyPair; readonly kind: KeyKind };

const ALGORITHMS = {
  RSA: {
    name: 'RSASSA-PKCS1-v1_5',
    hash: 'SHA-256',
    modulusLength: 2048,
    publicExponent: new Uint8Array([1, 0, 1]),
  },
  'P-256': { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
  'P-384': { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
  'P-521': { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
  Ed25519: { name: 'Ed25519' },
} as const;

/** Issues a CA that is signed by `parent`, or self-signed if there is no parent. */
export async function aForeignCa(
  name: string,
  kind: KeyKind,
  nowMs: number,
  parent?: ForeignCa,
): Promise<ForeignCa> {
  const keys = await newKeys(kind);
  const signer = parent ?? { keys, kind, certificate: undefined };
  const certificate = await X509CertificateGenerator.create(
    {
      subject: [{ CN: [name] }],
      issuer:
        signer.certificate === undefined
          ? [{ CN: [name] }]
          : new X509Certificate(signer.certificate).subjectName,
      notBefore: new Date(nowMs - 60_000),
      notAfter: new Date(nowMs + 86_400_000_000),
      publicKey: keys.publicKey,
      signingKey: signer.keys.privateKey,
      signingAlgorithm: ALGORITHMS[signer.kind],
      extensions: [
        new BasicConstraintsExtension(true, undefined, true),
        new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
      ],
    },
    webcrypto,
  );
  return { certificate: `${certificate.toString('pem')}\n`, key: await pemOfKey(keys), keys, kind };
}

async function pemOfKey({ privateKey }: webcrypto.CryptoKeyPair): Promise<string> {
  return `${PemConverter.encode(await webcrypto.subtle.exportKey('pkcs8', privateKey), 'PRIVATE KEY')}\n`;
}

/** Issues a self-signed certificate that is not a CA, like cert-manager's `selfSigned` issuer. */
export async function aSelfSigned(ipAddresses: readonly string[], nowMs: number): Promise<KeyPair> {
  const keys = await newKeys('P-256');
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      name: [{ CN: ['members'] }],
      notBefore: new Date(nowMs - 60_000),
      notAfter: new Date(nowMs + 86_400_000),
      keys,
      signingAlgorithm: ALGORITHMS['P-256'],
      extensions: [
        new BasicConstraintsExtension(false, undefined, true),
        new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
        new SubjectAlternativeNameExtension(ipAddresses.map((value) => ({ type: 'ip', value }))),
      ],
    },
    webcrypto,
  );
  return { certificate: `${certificate.toString('pem')}\n`, key: await pemOfKey(keys) };
}

async function newKeys(kind: KeyKind): Promise<webcrypto.CryptoKeyPair> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHMS[kind], true, ['sign', 'verify']);
  if (!('privateKey' in keys)) {
    throw new Error(`failed to generate a key pair of type ${kind}`);
  }
  return keys;
}

/**
 * Signs `leaf` again as commit d8f18d8e did: with an issuer name that was converted to text and back, and with a key
 * identifier that was computed instead of copied. `ca` has an RSA or P-256 key.
 */
export async function aMisissuedLeaf(leaf: KeyPair, ca: KeyPair): Promise<KeyPair> {
  const { subjectName, notBefore, notAfter, publicKey, extensions } = new X509Certificate(leaf.certificate);
  const signer = new X509Certificate(ca.certificate);
  const key = createPrivateKey(ca.key);
  const signingAlgorithm = ALGORITHMS[key.asymmetricKeyType === 'rsa' ? 'RSA' : 'P-256'];
  const der = key.export({ type: 'pkcs8', format: 'der' });
  const certificate = await X509CertificateGenerator.create(
    {
      subject: subjectName,
      issuer: signer.subject,
      notBefore,
      notAfter,
      publicKey,
      signingAlgorithm,
      signingKey: await webcrypto.subtle.importKey('pkcs8', der, signingAlgorithm, false, ['sign']),
      extensions: [
        ...extensions.filter((each) => !(each instanceof AuthorityKeyIdentifierExtension)),
        await AuthorityKeyIdentifierExtension.create(signer, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return { certificate: `${certificate.toString('pem')}\n`, key: leaf.key };
}
