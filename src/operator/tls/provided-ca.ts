import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { isValidAt, validityText } from '../../adapters/pki/validity.ts';

/**
 * Returns why the operator cannot sign with a user-provided CA and what to do, or undefined if it can sign. The text
 * continues a sentence that starts with the name of the Secret. An intermediate CA can be trusted without its chain.
 */
export function caProblem(pair: KeyPair, nowMs: number): string | undefined {
  const facts = readCertificate(pair.certificate);
  if (facts === undefined) {
    return 'has no certificate in ca.crt. Store the CA certificate in ca.crt, in PEM format, and its key in tls.key.';
  }
  if (!isKeyOf(pair.certificate, pair.key)) {
    return 'has no key in tls.key that matches the CA, so the operator cannot sign certificates. Add the key, or set certificateSecret in addition to caSecret.';
  }
  if (!facts.isCa) {
    return 'contains a certificate that is not a CA (basic constraints). Store a CA certificate in this Secret.';
  }
  return isValidAt(facts, nowMs)
    ? undefined
    : `contains a CA that is valid only ${validityText(facts)}. Replace it with a CA that is currently valid.`;
}
