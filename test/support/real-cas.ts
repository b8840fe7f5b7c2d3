/** CAs that OpenSSL, cfssl and kubeadm have generated. See real-cas/generate.sh. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';

const DIRECTORY = join(import.meta.dirname, 'real-cas');

export const REAL_CA_NAMES = readdirSync(DIRECTORY)
  .filter((file) => file.endsWith('.pem'))
  .map((file) => basename(file, '.pem'));

/** Returns the key and the certificates of a CA, as the tool wrote them. */
export function realCa(name: string): KeyPair {
  const text = readFileSync(join(DIRECTORY, `${name}.pem`), 'utf8');
  const at = text.indexOf('-----BEGIN CERTIFICATE-----');
  return { key: text.slice(0, at), certificate: text.slice(at) };
}
