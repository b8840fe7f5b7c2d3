/** Moves a release of the real Bitnami chart that has user-provided certificates, as the manual advises. */

import assert from 'node:assert/strict';
import { issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { realCa } from '../../support/real-cas.ts';
import { installBitnami } from './bitnami-release.ts';
import { applySecret } from './certificate-fixtures.ts';
import { NAME } from './helm-release.ts';
import { openPage, runCommands } from './manual-page.ts';
import { assertMoved, membershipOf, TARGET } from './migration-steps.ts';
import { runPlanUntilPaused } from './printed-plan.ts';
import type { Testbed, TestNamespace } from './testbed.ts';
import { startClients } from './unchanged-clients.ts';

const [CA_SECRET, LEAF_SECRET] = ['etcd-ca', 'etcd-certs'];
const DIRECTORY = '/opt/bitnami/etcd/certs/client';
const FILES = { CACERT: `${DIRECTORY}/ca.crt`, CERT: `${DIRECTORY}/cert.pem`, KEY: `${DIRECTORY}/key.pem` };

export async function migrateWithTls(testbed: Testbed): Promise<void> {
  const { space } = testbed;
  await applyCertificates(space);
  const tls = { secureTransport: true, enableAuthentication: true, existingSecret: LEAF_SECRET };
  const values = { replicaCount: 3, auth: { client: tls, peer: tls, rbac: { create: false } } };
  const release = await installBitnami(testbed, { chart: '12.0.18', helm: 4, values });
  const flags = Object.entries(FILES).map(([flag, path]) => `--${flag.toLowerCase()}=${path}`);
  const exec = ['exec', `${NAME}-0`, '--', 'etcdctl', `--endpoints=https://${NAME}:2379`, ...flags];
  const source = {
    image: release.image,
    hasBash: true as const,
    etcdctl: (...args: string[]) =>
      space.kubectl.must([...exec, '--command-timeout=30s', '--dial-timeout=30s', ...args]),
    rootAccess: {
      variables: Object.fromEntries(Object.entries(FILES).map(([name, path]) => [`ETCDCTL_${name}`, path])),
      volumes: [{ name: 'certs', secret: { secretName: LEAF_SECRET } }],
      volumeMounts: [{ name: 'certs', mountPath: DIRECTORY }],
    },
  };
  const { clusterId } = await membershipOf(source.etcdctl);
  const clients = await startClients(testbed, source, [`https://${NAME}:2379`]);
  assert.match(await release.upgrade({}), /^exit 1.*live migration/s);
  const off = { secureTransport: false };
  assert.match(
    await release.upgrade({ auth: { client: off, peer: off } }),
    /^exit 1.*uses TLS cannot switch/s,
  );

  const page = openPage(testbed, 'how-to/switch-from-bitnami.md');
  await runPlanUntilPaused(testbed, await page.run('Move a release that uses TLS', { NAME, CA_SECRET }));
  await runCommands(testbed, `kubectl etcd migrate ${TARGET} --cut-over --service ${NAME} --yes`);
  await openPage(testbed, 'how-to/migrating.md').run('Clean up');
  await assertMoved(testbed, clusterId, clients);
}

async function applyCertificates(space: TestNamespace): Promise<void> {
  const ca = realCa('openssl-rsa');
  const domain = `${space.namespace}.svc.cluster.local`;
  const dnsNames = [NAME, `${NAME}.${domain}`, `*.${NAME}-headless.${domain}`];
  const request = { commonName: 'etcd', dnsNames, ipAddresses: ['127.0.0.1'], lifeMs: 86_400_000 };
  const leaf = await issueLeaf(ca, { ...request, usages: ['server', 'client'] }, Date.now());
  await applySecret(space, CA_SECRET, { 'ca.crt': ca.certificate, 'tls.key': ca.key });
  await applySecret(space, LEAF_SECRET, {
    'ca.crt': ca.certificate,
    'cert.pem': leaf.certificate,
    'key.pem': leaf.key,
  });
}
