/** Issues certificates. This file is loaded only on demand, because the library needs 10 MB. */
import 'reflect-metadata';
import { createPrivateKey, type KeyObject, webcrypto } from 'node:crypto';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  type JsonGeneralNames,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type { KeyPair, LeafRequest, Usage } from './certificate-types.ts';
import { intermediatesOf, withSignerFirst } from './read-certificate.ts';
import { BACKDATED_MS } from './validity.ts';

/** Fast, and supported by etcd, Node and OpenSSL. */
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
/** RFC 5280 allows up to 20 octets, and the CA/Browser Forum requires at least 64 random bits. */
const SERIAL_BYTES = 16;

/** A certificate without subject alternative names must not have an empty subject (RFC 5280, §4.1.2.6). */
const NAMELESS_SUBJECT = [{ O: ['etcd-password-user'] }];

const USAGES: Readonly<Record<Usage, ExtendedKeyUsage>> = {
  server: ExtendedKeyUsage.serverAuth,
  client: ExtendedKeyUsage.clientAuth,
};

/** Issues a self-signed CA that may sign leaf certificates, but not other CAs. */
export async function issueCa(commonName: string, nowMs: number, lifeMs: number): Promise<KeyPair> {
  const keys = await newKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      ...validity(nowMs, lifeMs),
      serialNumber: newSerial(),
      name: [{ CN: [commonName] }],
      keys,
      signingAlgorithm: ALGORITHM,
      extensions: [
        new BasicConstraintsExtension(true, 0, true),
        new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
        await SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return { certificate: pemOf(certificate), key: await pemOfKey(keys.privateKey) };
}

/**
 * Issues a certificate that is signed by `ca` and does not outlive it, followed by the intermediate CAs. @throws Error
 * if the CA cannot be parsed
 */
export async function issueLeaf(ca: KeyPair, request: LeafRequest, nowMs: number): Promise<KeyPair> {
  const chain = withSignerFirst(ca);
  const signer = new X509Certificate(chain);
  const { signingKey, signingAlgorithm } = await signerOf(ca.key);
  const keys = await newKeys();
  const { notBefore, notAfter } = validity(nowMs, request.lifeMs);
  const certificate = await X509CertificateGenerator.create(
    {
      notBefore,
      notAfter: notAfter < signer.notAfter ? notAfter : signer.notAfter,
      serialNumber: newSerial(),
      subject: request.commonName === '' ? NAMELESS_SUBJECT : [{ CN: [request.commonName] }],
      // The text of a name does not say how the name is encoded, and etcd compares the encodings.
      issuer: signer.subjectName,
      publicKey: keys.publicKey,
      signingKey,
      signingAlgorithm,
      extensions: await leafExtensions(signer, keys, request),
    },
    webcrypto,
  );
  return { certificate: pemOf(certificate) + intermediatesOf(chain), key: await pemOfKey(keys.privateKey) };
}

async function leafExtensions(
  signer: X509Certificate,
  keys: webcrypto.CryptoKeyPair,
  { dnsNames, ipAddresses, usages }: LeafRequest,
): Promise<Extension[]> {
  const names: JsonGeneralNames = [
    ...dnsNames.map((value) => ({ type: 'dns' as const, value })),
    ...ipAddresses.map((value) => ({ type: 'ip' as const, value })),
  ];
  // Tools compute key identifiers in different ways, so the identifier of the CA is copied.
  const keyId = signer.getExtension(SubjectKeyIdentifierExtension)?.keyId;
  return [
    new BasicConstraintsExtension(false, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
    new ExtendedKeyUsageExtension(usages.map((usage) => USAGES[usage])),
    await SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
    ...(keyId === undefined ? [] : [new AuthorityKeyIdentifierExtension(keyId)]),
    ...(names.length === 0 ? [] : [new SubjectAlternativeNameExtension(names)]),
  ];
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

type Algorithm = { readonly name: string; readonly hash?: string; readonly namedCurve?: string };

/** Maps OpenSSL curve names to WebCrypto parameters, each with the hash of the same strength (RFC 5758, §3.2). */
const CURVES: Readonly<Record<string, Algorithm>> = {
  prime256v1: ALGORITHM,
  secp384r1: { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
  secp521r1: { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
};

/**
 * Imports the key of a CA. A user-provided CA may have another key type than the operator's. @throws Error if the key
 * cannot sign
 */
async function signerOf(pem: string): Promise<{
  readonly signingKey: webcrypto.CryptoKey;
  readonly signingAlgorithm: Algorithm;
}> {
  const key = createPrivateKey(pem);
  const signingAlgorithm = algorithmOf(key);
  const der = key.export({ type: 'pkcs8', format: 'der' });
  const signingKey = await webcrypto.subtle.importKey('pkcs8', der, signingAlgorithm, false, ['sign']);
  return { signingKey, signingAlgorithm };
}

function algorithmOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): Algorithm {
  const curve = CURVES[asymmetricKeyDetails?.namedCurve ?? ''];
  switch (asymmetricKeyType) {
    case 'rsa':
      return { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
    case 'ed25519':
      return { name: 'Ed25519' };
    default:
      if (curve === undefined) {
        throw new Error(
          `cannot sign with a CA key of type ${asymmetricKeyType ?? 'unknown'}; use RSA, Ed25519, or ECDSA with P-256, P-384 or P-521`,
        );
      }
      return curve;
  }
}

/** Returns the validity period, rounded down because certificates store whole seconds. */
function validity(nowMs: number, lifeMs: number): { notBefore: Date; notAfter: Date } {
  const roundedMs = Math.floor(nowMs / 1_000) * 1_000;
  return { notBefore: new Date(roundedMs - BACKDATED_MS), notAfter: new Date(roundedMs + lifeMs) };
}

function newSerial(): string {
  return Buffer.from(webcrypto.getRandomValues(new Uint8Array(SERIAL_BYTES))).toString('hex');
}

function pemOf(certificate: X509Certificate): string {
  return `${certificate.toString('pem')}\n`;
}

async function pemOfKey(key: webcrypto.CryptoKey): Promise<string> {
  return `${PemConverter.encode(await webcrypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY')}\n`;
}
