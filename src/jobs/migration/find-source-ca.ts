/** Finds the CA and its key among the entries of a Secret, whatever the tool that made the Secret has named them. Pure. */

import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import { chainsTo, isKeyOf, readCertificate, withSignerFirst } from '../../adapters/pki/read-certificate.ts';

type SourceCa = {
  readonly pair: KeyPair;
  /** The entry with the private key. */
  readonly caKey: string;
  /** The entries with the certificates. */
  readonly caFiles: readonly string[];
};

/** Returns a CA that can sign certificates which the CAs in the entry `caFile` accept, or undefined if there is none. */
export function findSourceCa(entries: ReadonlyMap<string, string>, caFile: string): SourceCa | undefined {
  const trusted = entries.get(caFile) ?? '';
  // cert-manager stores an intermediate CA in tls.crt, and only its root in ca.crt.
  for (const file of new Set([caFile, ...entries.keys()])) {
    const caFiles = [...new Set([file, caFile])];
    const certificates = caFiles.map((each) => entries.get(each)).join('\n');
    for (const [caKey, key] of entries) {
      const certificate = key.includes('PRIVATE KEY')
        ? withSignerFirst({ certificate: certificates, key })
        : '';
      const isTrusted = file === caFile || chainsTo(certificate, trusted);
      if (isKeyOf(certificate, key) && readCertificate(certificate)?.isCa === true && isTrusted) {
        return { pair: { certificate, key }, caKey, caFiles };
      }
    }
  }
  return undefined;
}
