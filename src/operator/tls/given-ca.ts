import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { isValidAt, validityText } from '../../adapters/pki/validity.ts';

/**
 * Why the operator cannot sign with a given CA, and what to do, as the end of a sentence that begins with its Secret;
 * undefined if it can. Who trusts it needs none of the CAs above it.
 */
export function caProblem(pair: KeyPair, nowMs: number): string | undefined {
  const facts = readCertificate(pair.certificate);
  if (facts === undefined) {
    return 'has no certificate in ca.crt. Put the CA there, in PEM, and its key in tls.key.';
  }
  if (!isKeyOf(pair.certificate, pair.key)) {
    return 'has no key in tls.key that belongs to its CA, so no certificate can be signed. Add the key, or set certificateSecret beside caSecret.';
  }
  if (!facts.isCa) {
    return 'has a certificate that may not sign others (basic constraints). Store the certificate of a CA there.';
  }
  return isValidAt(facts, nowMs)
    ? undefined
    : `has a CA that is valid only ${validityText(facts)}. Store a current one there.`;
}
