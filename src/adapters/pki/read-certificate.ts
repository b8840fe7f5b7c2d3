import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { CertificateFacts, Usage } from './certificate.ts';
import { isValidAt } from './validity.ts';

/** RFC 5280, §4.2.1.12. */
const USAGES: ReadonlyMap<string, Usage> = new Map([
  ['1.3.6.1.5.5.7.3.1', 'server'],
  ['1.3.6.1.5.5.7.3.2', 'client'],
]);

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** A bundle holds an old and a new CA, a chain three or four certificates. */
const CERTIFICATES_MAX = 16;

/** The first certificate in `pem`; undefined if there is none that can be read. */
export function readCertificate(pem: string): CertificateFacts | undefined {
  const certificate = parse(pem);
  return certificate === undefined ? undefined : factsOf(certificate);
}

/** The certificates in `pem`, each as a PEM of its own, without those that cannot be read. */
export function certificatesIn(pem: string): readonly string[] {
  const found = (pem.match(PEM_CERTIFICATE) ?? []).slice(0, CERTIFICATES_MAX);
  return found.filter((each) => parse(each) !== undefined).map((each) => `${each}\n`);
}

/** The certificates in `pem` that are valid at that time. etcd takes none over a CA that has expired (Go, crypto/x509). */
export function validCertificatesIn(pem: string, nowMs: number): string {
  return certificatesIn(pem)
    .filter((each) => {
      const facts = readCertificate(each);
      return facts !== undefined && isValidAt(facts, nowMs);
    })
    .join('');
}

/** Whether `key` is the private key of the first certificate in `pem`. */
export function isKeyOf(pem: string, key: string): boolean {
  try {
    return parse(pem)?.checkPrivateKey(createPrivateKey(key)) ?? false;
  } catch {
    return false;
  }
}

/** Whether one of the CAs in `bundle` has signed the first certificate in `pem`. */
export function isSignedBy(pem: string, bundle: string): boolean {
  const certificate = parse(pem);
  return (
    certificate !== undefined &&
    certificatesIn(bundle).some((each) => {
      const ca = parse(each);
      return ca?.ca === true && certificate.checkIssued(ca) && certificate.verify(ca.publicKey);
    })
  );
}

/**
 * Whether etcd takes the first certificate in `chain` for one of the CAs in `bundle`, perhaps through the others in
 * `chain`. As Go has it (crypto/x509), whatever is in `bundle` is trusted, also an intermediate CA whose root nobody
 * has, and a certificate that has signed itself.
 */
export function leadsTo(chain: string, bundle: string): boolean {
  const [first = '', ...others] = certificatesIn(chain);
  const trusted = certificatesIn(bundle);
  // It grows while it is gone through.
  const reached = [first];
  for (const certificate of reached) {
    if (isSignedBy(certificate, bundle)) {
      return true;
    }
    reached.push(...others.filter((each) => !reached.includes(each) && isSignedBy(certificate, each)));
  }
  return trusted.includes(first) && hasSignedItself(first);
}

function hasSignedItself(pem: string): boolean {
  const certificate = parse(pem);
  // Node's `checkIssued` would ask for the right to sign others.
  return certificate?.issuer === certificate?.subject && certificate?.verify(certificate.publicKey) === true;
}

function parse(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

function factsOf(certificate: X509Certificate): CertificateFacts {
  const names = (certificate.subjectAltName ?? '').split(', ');
  const under = (prefix: string): readonly string[] =>
    names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
  return {
    commonName: /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? '',
    dnsNames: under('DNS:'),
    ipAddresses: under('IP Address:'),
    usages: (certificate.keyUsage ?? []).flatMap((oid) => USAGES.get(oid) ?? []),
    isCa: certificate.ca,
    notBeforeMs: certificate.validFromDate.getTime(),
    notAfterMs: certificate.validToDate.getTime(),
    fingerprint: certificate.fingerprint256.replaceAll(':', '').toLowerCase(),
  };
}
