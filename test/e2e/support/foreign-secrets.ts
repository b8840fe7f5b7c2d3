/** The Secrets of the charts of Bitnami and Kamaji, and how their Pods mount them. */

import { generateKeyPairSync } from 'node:crypto';
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { realCa } from '../../support/real-cas.ts';
import { applySecret } from './certificate-fixtures.ts';
import type { TestNamespace } from './testbed.ts';

const TOKEN_DIRECTORY = '/opt/bitnami/etcd/certs/token/';
const PASSWORD_DIRECTORY = '/opt/bitnami/etcd/secrets';

export const BITNAMI_SECRET_VARIABLES = {
  ETCD_ROOT_PASSWORD_FILE: `${PASSWORD_DIRECTORY}/etcd-root-password`,
  ETCD_AUTH_TOKEN: `jwt,priv-key=${TOKEN_DIRECTORY}jwt-token.pem,sign-method=RS256,ttl=10m`,
};

export function secretVolumesOf(name: string, flavor: 'bitnami' | 'kamaji' | undefined) {
  const mounted = {
    bitnami: [
      { name: 'etcd-jwt-token', mountPath: TOKEN_DIRECTORY, secret: { secretName: `${name}-jwt-token` } },
      { name: 'etcd-secrets', mountPath: PASSWORD_DIRECTORY, projected: { sources: [{ secret: { name } }] } },
    ],
    kamaji: [{ name: 'pki', mountPath: '/pki', secret: { secretName: `${name}-certs` } }],
    none: [],
  }[flavor ?? 'none'];
  return {
    volumes: mounted.map(({ mountPath: _, ...volume }) => volume),
    volumeMounts: mounted.map((volume) => ({ name: volume.name, mountPath: volume.mountPath })),
  };
}

/** Returns the entries of each Secret that the Bitnami chart creates. Helm generates an RSA key in PKCS #1. */
export function bitnamiSecretsOf(
  name: string,
  password: string,
): Readonly<Record<string, Readonly<Record<string, string>>>> {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  return {
    [name]: { 'etcd-root-password': password },
    [`${name}-jwt-token`]: { 'jwt-token.pem': String(privateKey.export({ type: 'pkcs1', format: 'pem' })) },
  };
}

export async function applyKamajiCertificates(
  space: TestNamespace,
  name: string,
  hosts: readonly string[],
): Promise<void> {
  const ca = realCa('openssl-rsa');
  const leaf = (commonName: string, dnsNames: readonly string[]) =>
    issueLeaf(
      ca,
      { commonName, dnsNames, ipAddresses: [], usages: ['server', 'client'], lifeMs: 86_400_000 },
      Date.now(),
    );
  const [member, root] = await Promise.all([leaf('etcd', hosts), leaf('root', [])]);
  await applySecret(space, `${name}-certs`, {
    'ca.crt': ca.certificate,
    'ca.key': ca.key,
    'peer.pem': member.certificate,
    'peer-key.pem': member.key,
    'root.pem': root.certificate,
    'root-key.pem': root.key,
  });
}
