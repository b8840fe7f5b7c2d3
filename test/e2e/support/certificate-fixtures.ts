/** Issues user-provided certificates and stores them in Secrets. */

import type { KeyPair, LeafRequest } from '../../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import type { SecuritySpec } from '../../../src/api/types/security-spec.ts';
import type { TestNamespace } from './testbed.ts';

const DAY_MS = 86_400_000;
export const LEAF_SECRET = 'own-tls';
export const CA_SECRET = 'own-ca';

/** The security settings that refer to the two Secrets. */
export const USER_PROVIDED_TLS: SecuritySpec = {
  tls: { enabled: true, certificateSecret: LEAF_SECRET, caSecret: CA_SECRET },
};

export function newCa(name: string): Promise<KeyPair> {
  return issueCa(name, Date.now(), 365 * DAY_MS);
}

/** Issues one certificate for all members and Services of the cluster `demo`. */
export function membersLeaf(
  { namespace }: TestNamespace,
  ca: KeyPair,
  fields: Partial<LeafRequest> = {},
): Promise<KeyPair> {
  const request: LeafRequest = {
    commonName: 'members',
    dnsNames: [
      ...[0, 1, 2, 3, 4].map((ordinal) => `demo-${ordinal}.demo-peer.${namespace}.svc.cluster.local`),
      `*.demo-peer.${namespace}.svc`,
      `demo-client.${namespace}`,
      `demo-client.${namespace}.svc`,
    ],
    ipAddresses: ['127.0.0.1'],
    usages: ['server', 'client'],
    lifeMs: 60 * DAY_MS,
    ...fields,
  };
  return issueLeaf(ca, request, Date.now());
}

/** Stores a certificate and its CA in the Secrets that `USER_PROVIDED_TLS` refers to. */
export async function applyCertificates(space: TestNamespace, pair: KeyPair, ca: string): Promise<void> {
  await applySecret(space, LEAF_SECRET, { 'tls.crt': pair.certificate, 'tls.key': pair.key });
  await applySecret(space, CA_SECRET, { 'ca.crt': ca });
}

/** Creates or updates a Secret. */
export async function applySecret(
  { kubectl }: TestNamespace,
  name: string,
  stringData: Readonly<Record<string, string>>,
): Promise<void> {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData };
  await kubectl.must(['apply', '--server-side', '--force-conflicts', '-f', '-'], {
    input: JSON.stringify(secret),
  });
}
