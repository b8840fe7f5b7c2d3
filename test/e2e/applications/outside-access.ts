/** Gives programs on this machine access to a cluster, as a load balancer gives it to clients outside Kubernetes. */

import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdClusterSpec } from '../../../src/api/types/etcd-cluster.ts';
import type { AuthUser } from '../../../src/api/types/security-spec.ts';
import { PORTS } from '../../../src/resources/ports.ts';
import { applySecret } from '../support/certificate-fixtures.ts';
import { TLS, withAuth } from '../support/security-mode.ts';
import { applyCluster, ensureUserPassword } from '../support/test-cluster.ts';
import type { Testbed } from '../support/testbed.ts';

export type MountedConnection = {
  readonly folder: string;
  readonly values: Readonly<Record<string, string>>;
};

/** Creates a cluster with TLS and these users. Each user may use the keys with its prefix, or is root if it has none. */
export async function createClusterWithUsers(
  testbed: Testbed,
  users: readonly (Pick<AuthUser, 'name' | 'connectionSecret'> & { prefix?: string; hasPassword?: true })[],
  spec: EtcdClusterSpec = {},
) {
  await applySecret(testbed.space, 'password', { password: 'secret' });
  await ensureUserPassword(testbed.space, 'demo');
  const auth = {
    enabled: true,
    unmanaged: 'Keep',
    users: [
      ...(withAuth('demo').auth?.users ?? []),
      ...users.map(({ prefix, hasPassword, ...user }) => ({
        ...user,
        ...(hasPassword && { passwordSecret: { name: 'password' } }),
        roles: [prefix === undefined ? 'root' : user.name],
      })),
    ],
    roles: users.flatMap(({ name, prefix }) =>
      prefix === undefined
        ? []
        : [{ name, permissions: [{ access: 'ReadWrite', key: prefix, prefix: true } as const] }],
    ),
  } as const;
  const cluster = await applyCluster(testbed, { spec: { ...spec, security: { ...TLS, auth } } });
  await cluster.untilSettled({ size: 3 });
  return { cluster, mount: await openAccess(testbed) };
}

/** Returns a function that writes a connection Secret to a directory, with the address of a local forwarder. */
async function openAccess({
  t,
  space: { kubectl },
}: Testbed): Promise<(secret: string) => Promise<MountedConnection>> {
  const serviceIp = await kubectl.must(['get', 'service', 'demo-client', '-o=jsonpath={.spec.clusterIP}']);
  const server = createServer((client) => {
    const etcd = connect(PORTS.client, serviceIp);
    for (const [from, to] of [
      [client, etcd],
      [etcd, client],
    ] as const) {
      from
        .on('error', () => {})
        .on('close', () => to.destroy())
        .pipe(to);
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => void server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return async (secret) => {
    const { data } = JSON.parse(await kubectl.must(['get', 'secret', secret, '-o=json']));
    const stored = Object.entries<string>(data).map(([key, value]) => [key, atob(value)]);
    const values: Record<string, string> = {
      ...Object.fromEntries(stored),
      address,
      endpoint: `https://${address}`,
    };
    const folder = mkdtempSync(join(tmpdir(), 'quorate-connection-'));
    t.after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
    chmodSync(folder, 0o777);
    for (const [key, value] of Object.entries(values)) {
      writeFileSync(join(folder, key), value);
    }
    return { folder, values };
  };
}
