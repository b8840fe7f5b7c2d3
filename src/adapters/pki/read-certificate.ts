import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { CertificateFacts, KeyPair, Usage } from './certificate-types.ts';
import { isValidAt } from './validity.ts';

/** The extended key usage OIDs (RFC 5280, §4.2.1.12). */
const USAGES: ReadonlyMap<string, Usage> = new Map([
  ['1.3.6.1.5.5.7.3.1', 'server'],
  ['1.3.6.1.5.5.7.3.2', 'client'],
]);

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** A bundle contains an old and a new CA, and a chain has three or four certificates. */
const CERTIFICATES_MAX = 16;

/** Parses the first certificate in `pem`. Returns undefined if there is no valid certificate. */
export function readCertificate(pem: string): CertificateFacts | undefined {
  const certificate = parse(pem);
  return certificate === undefined ? undefined : factsOf(certificate);
}

/** Returns each certificate in `pem` as a separate PEM string, skipping those that cannot be parsed. */
export function certificatesIn(pem: string): readonly string[] {
  const found = (pem.match(PEM_CERTIFICATE) ?? []).slice(0, CERTIFICATES_MAX);
  return found.filter((each) => parse(each) !== undefined).map((each) => `${each}\n`);
}

/**
 * Returns the certificates in `pem` that are valid at `nowMs`. etcd rejects any chain with an expired CA (Go,
 * crypto/x509).
 */
export function validCertificatesIn(pem: string, nowMs: number): string {
  return certificatesIn(pem)
    .filter((each) => {
      const facts = readCertificate(each);
      return facts !== undefined && isValidAt(facts, nowMs);
    })
    .join('');
}

/** Returns whether `key` is the private key of the first certificate in `pem`. */
export function isKeyOf(pem: string, key: string): boolean {
  try {
    return parse(pem)?.checkPrivateKey(createPrivateKey(key)) ?? false;
  } catch {
    return false;
  }
}

/**
 * Returns whether one of the CAs in `bundle` signed the first certificate in `pem`. This says where the certificate comes
 * from. `chainsTo` says whether etcd accepts it.
 */
export function isSignedBy(pem: string, bundle: string): boolean {
  return certificatesIn(bundle).some((each) => {
    const ca = parse(each);
    return ca !== undefined && isCa(ca) && parse(pem)?.verify(ca.publicKey) === true;
  });
}

/** Go compares the encoded names, and OpenSSL compares the key identifiers. */
function isIssuedBy(pem: string, caPem: string): boolean {
  const [certificate, ca] = [parse(pem), parse(caPem)];
  return (
    certificate !== undefined &&
    ca !== undefined &&
    encodedFieldsOf(certificate.raw).issuer.equals(encodedFieldsOf(ca.raw).subject) &&
    certificate.checkIssued(ca) &&
    isSignedBy(pem, caPem)
  );
}

/** Returns when the last CA in `bundle` that has issued a certificate of `chain` expires, or Infinity if there is none. */
export function issuerExpiryMsOf(chain: string, bundle: string): number {
  const issuers = certificatesIn(bundle).filter((ca) =>
    certificatesIn(chain).some((each) => isIssuedBy(each, ca)),
  );
  return issuers.length === 0
    ? Infinity
    : Math.max(...issuers.map((ca) => readCertificate(ca)?.notAfterMs ?? 0));
}

/** Returns the certificates of `ca`, starting with the one that has its key. They can be in any order. */
export function withSignerFirst({ certificate, key }: KeyPair): string {
  const all = certificatesIn(certificate);
  const signer = all.find((each) => isKeyOf(each, key));
  return [...new Set([signer ?? '', ...all])].join('');
}

/**
 * Returns the intermediate CAs from the first certificate in `ca` upward. A certificate is presented with them, because
 * the other side may trust only the root.
 */
export function intermediatesOf(ca: string): string {
  const all = certificatesIn(ca);
  const path = all.slice(0, 1);
  // The array grows during the iteration.
  for (const certificate of path) {
    path.push(...all.filter((each) => !path.includes(each) && isIssuedBy(certificate, each)));
  }
  return path.filter((each) => !isSelfSigned(parse(each))).join('');
}

/** Returns whether `ca` has issued `chain` in the form that etcd accepts, with all intermediate CAs. */
export function isCompleteChainOf(chain: string, ca: string): boolean {
  const [signer = ''] = certificatesIn(ca);
  return isIssuedBy(chain, signer) && chain.includes(intermediatesOf(ca));
}

/**
 * Returns whether the first certificate in `chain` chains to a CA in `bundle`, possibly through the other certificates
 * in `chain`. As in etcd (Go, crypto/x509), everything in `bundle` is trusted, including an intermediate CA without its
 * root and a self-signed certificate.
 */
export function chainsTo(chain: string, bundle: string): boolean {
  const [first = '', ...others] = certificatesIn(chain);
  const trusted = certificatesIn(bundle);
  // The array grows during the iteration.
  const reached = [first];
  for (const certificate of reached) {
    if (trusted.some((each) => isIssuedBy(certificate, each))) {
      return true;
    }
    reached.push(...others.filter((each) => !reached.includes(each) && isIssuedBy(certificate, each)));
  }
  return trusted.includes(first) && isSelfSigned(parse(first));
}

/** A version 1 certificate has no extensions. Go and OpenSSL accept a self-signed one as a CA. */
function isCa(certificate: X509Certificate): boolean {
  return certificate.ca || (encodedFieldsOf(certificate.raw).isVersion1 && isSelfSigned(certificate));
}

function isSelfSigned(certificate: X509Certificate | undefined): boolean {
  // Node's `checkIssued` would require the certificate to be allowed to sign others.
  return certificate?.issuer === certificate?.subject && certificate?.verify(certificate.publicKey) === true;
}

/** One reconcile reads the same few certificates dozens of times. */
const PARSED_MAX = 64;
const parsed = new Map<string, X509Certificate>();

function parse(pem: string): X509Certificate | undefined {
  try {
    const certificate = parsed.get(pem) ?? new X509Certificate(pem);
    if (parsed.size >= PARSED_MAX) {
      parsed.clear();
    }
    parsed.set(pem, certificate);
    return certificate;
  } catch {
    return undefined;
  }
}

function factsOf(certificate: X509Certificate): CertificateFacts {
  const names = (certificate.subjectAltName ?? '').split(', ');
  const withPrefix = (prefix: string): readonly string[] =>
    names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
  return {
    commonName: /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? '',
    dnsNames: withPrefix('DNS:'),
    ipAddresses: withPrefix('IP Address:'),
    usages: (certificate.keyUsage ?? []).flatMap((oid) => USAGES.get(oid) ?? []),
    isCa: isCa(certificate),
    notBeforeMs: certificate.validFromDate.getTime(),
    notAfterMs: certificate.validToDate.getTime(),
    fingerprint: certificate.fingerprint256.replaceAll(':', '').toLowerCase(),
  };
}

// Reads fields of a certificate as they are encoded. Node provides names only as text, but etcd compares their bytes.

type Element = { readonly tag: number; readonly content: Buffer };

type EncodedFields = {
  readonly isVersion1: boolean;
  readonly issuer: Buffer;
  readonly subject: Buffer;
};

/** The tag of the field `version`, which a version 1 certificate omits (RFC 5280, §4.1). */
const VERSION_TAG = 0xa0;
/** With this bit, the first length octet counts the octets of the length (X.690, §8.1.3). */
const LONG_FORM = 0x80;
const EMPTY = Buffer.alloc(0);

/** `der` is a certificate that Node has parsed. */
function encodedFieldsOf(der: Buffer): EncodedFields {
  const inFirst = (elements: readonly Element[]) => elementsIn(elements[0]?.content ?? EMPTY);
  const fields = inFirst(inFirst(elementsIn(der)));
  const isVersion1 = fields[0]?.tag !== VERSION_TAG;
  const [_serial, _algorithm, issuer, _validity, subject] = fields.slice(isVersion1 ? 0 : 1);
  return { isVersion1, issuer: issuer?.content ?? EMPTY, subject: subject?.content ?? EMPTY };
}

function elementsIn(bytes: Buffer): readonly Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length; ) {
    const [tag = 0, first = 0] = bytes.subarray(at, at + 2);
    const start = at + 2 + Math.max(0, first - LONG_FORM);
    const octets = first < LONG_FORM ? [first] : [...bytes.subarray(at + 2, start)];
    at = start + octets.reduce((length, octet) => length * 256 + octet, 0);
    elements.push({ tag, content: bytes.subarray(start, at) });
  }
  return elements;
}
