/**
 * Issues a client certificate without a common name. If authentication is enabled, etcd's JSON gateway accepts no other
 * certificate, because it would replace the client's name with its own (`CommonName of client sending a request against
 * gateway`, CVE-2018-16886; 3.5–3.7).
 */
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { applySecret } from './certificate-fixtures.ts';
import { userSecretOf } from './security-mode.ts';
import type { TestNamespace } from './testbed.ts';

const DAY_MS = 86_400_000;

/**
 * Returns the name of the Secret with the client certificate for a test program. This is the cluster's client Secret
 * or, if the cluster requires authentication, a new Secret that is signed with the cluster's CA key.
 */
export async function clientSecretFor(space: TestNamespace, cluster: string): Promise<string> {
  const { kubectl } = space;
  const user = await kubectl.run(['get', 'secret', userSecretOf(cluster)]);
  if (user.code !== 0) {
    return `${cluster}-client-tls`;
  }
  const ca = {
    certificate: await textOf(space, cluster, 'tls.crt'),
    key: await textOf(space, cluster, 'tls.key'),
  };
  const request = {
    commonName: '',
    dnsNames: [],
    ipAddresses: [],
    usages: ['client'],
    lifeMs: DAY_MS,
  } as const;
  const { certificate, key } = await issueLeaf(ca, request, Date.now());
  const name = `${cluster}-nameless-tls`;
  await applySecret(space, name, { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': ca.certificate });
  return name;
}

async function textOf({ kubectl }: TestNamespace, cluster: string, key: string): Promise<string> {
  const path = `jsonpath={.data.${key.replace('.', '\\.')}}`;
  const text = await kubectl.must(['get', 'secret', `${cluster}-ca`, '-o', path]);
  return Buffer.from(text, 'base64').toString('utf8');
}
