/** Runs real applications with the settings of their recipes in docs/how-to/application-recipes.md. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createWriteStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ensureApplications } from '../../../scripts/tools/ensure-applications.ts';
import { ensureOwnGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { COREDNS } from '../../../scripts/tools/go-tools.ts';
import { kubernetesBinDirectory } from '../../../scripts/tools/kubernetes-binaries.ts';
import { findFreePort } from '../../../src/jobs/restore/temporary-etcd.ts';
import type { Testbed } from '../support/testbed.ts';
import type { MountedConnection } from './outside-access.ts';

/** `check` rejects unless the application has used etcd successfully since the call. */
export type Application = { readonly name: string; readonly check: () => Promise<unknown> };

const run = promisify(execFile);
const UNPRIVILEGED_ID = 65_534;
const CHECK_MS_MAX = 10_000;

/** Starts a program in the directory of its connection Secret. Its output goes to the artifacts of the test. */
function start(
  { t, folder: artifacts }: Testbed,
  name: string,
  { folder }: MountedConnection,
  [program = '', ...args]: readonly string[],
  options = {},
) {
  const child = spawn(program, args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'], ...options });
  const log = createWriteStream(join(artifacts, `${name}.log`));
  child.stdout.pipe(log, { end: false });
  child.stderr.pipe(log, { end: false });
  // Patroni must stop PostgreSQL.
  t.after(() => void child.kill(name === 'Patroni' ? 'SIGTERM' : 'SIGKILL'));
  return child;
}

export function startClient(
  testbed: Testbed,
  name: string,
  connection: MountedConnection,
  command: readonly string[],
): Application {
  const { stdout } = start(testbed, name, connection, command);
  const check = async () =>
    assert.match(
      String(await once(stdout, 'data', { signal: AbortSignal.timeout(CHECK_MS_MAX) })),
      /written/,
    );
  return { name, check };
}

export async function startApiServer(testbed: Testbed, connection: MountedConnection) {
  const { folder, values } = connection;
  const port = await findFreePort();
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  writeFileSync(join(folder, 'accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(join(folder, 'tokens'), 'token,admin,1,system:masters\n');
  start(testbed, 'kube-apiserver', connection, [
    join(kubernetesBinDirectory(), 'kube-apiserver'),
    `--etcd-servers=${values['endpoint']}`,
    '--etcd-cafile=ca.crt',
    '--etcd-certfile=tls.crt',
    '--etcd-keyfile=tls.key',
    '--bind-address=127.0.0.1',
    `--secure-port=${port}`,
    '--cert-dir=.',
    '--token-auth-file=tokens',
    '--service-account-key-file=accounts.key',
    '--service-account-signing-key-file=accounts.key',
    '--service-account-issuer=test',
    '--endpoint-reconciler-type=none',
    '--advertise-address=127.0.0.1',
  ]);
  const flags = [
    '--kubeconfig=/dev/null',
    `--server=https://127.0.0.1:${port}`,
    '--token=token',
    '--insecure-skip-tls-verify',
  ];
  const kubectl = async (...args: string[]) =>
    (await run(join(kubernetesBinDirectory(), 'kubectl'), [...flags, ...args], { timeout: CHECK_MS_MAX }))
      .stdout;
  return { name: 'kube-apiserver', kubectl, check: () => kubectl('create', 'configmap', randomUUID()) };
}

export async function startPatroni(testbed: Testbed, connection: MountedConnection): Promise<Application> {
  const bin = ensureApplications();
  const { address, username, password } = connection.values;
  const [api, database] = [`127.0.0.1:${await findFreePort()}`, `127.0.0.1:${await findFreePort()}`];
  const config = {
    scope: 'shop',
    name: 'one',
    restapi: { listen: api, connect_address: api },
    bootstrap: { dcs: {} },
    etcd3: {
      hosts: address,
      protocol: 'https',
      use_proxies: true,
      username,
      password,
      cacert: 'ca.crt',
      cert: 'tls.crt',
      key: 'tls.key',
    },
    postgresql: {
      listen: database,
      connect_address: database,
      data_dir: join(connection.folder, 'data'),
      bin_dir: bin,
      pgpass: 'pgpass',
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      parameters: { unix_socket_directories: '' },
    },
  };
  writeFileSync(join(connection.folder, 'patroni.yaml'), JSON.stringify(config));
  start(
    testbed,
    'Patroni',
    connection,
    [join(bin, 'patroni'), 'patroni.yaml'],
    process.getuid?.() === 0 ? { uid: UNPRIVILEGED_ID, gid: UNPRIVILEGED_ID } : {},
  );
  const check = async () => {
    const signal = AbortSignal.timeout(CHECK_MS_MAX);
    const saved = await fetch(`http://${api}/config`, {
      method: 'PATCH',
      body: JSON.stringify({ checked: randomUUID() }),
      signal,
    });
    assert.equal(saved.status, 200, 'Patroni writes to etcd');
    assert.equal(
      (await fetch(`http://${api}/primary`, { signal })).status,
      200,
      'Patroni holds the leader lock',
    );
    await run(
      join(bin, 'psql'),
      [`postgresql://postgres@${database}`, '--command=create temporary table t ()'],
      { signal },
    );
  };
  return { name: 'Patroni', check };
}

/** etcd must have the record of www.example.test. */
export async function startCoreDns(testbed: Testbed, connection: MountedConnection): Promise<Application> {
  const port = await findFreePort();
  const corefile = `example.test:${port} {\n bind 127.0.0.1\n etcd {\n endpoint ${connection.values['endpoint']}\n tls tls.crt tls.key ca.crt\n }\n}\n`;
  writeFileSync(join(connection.folder, 'Corefile'), corefile);
  start(testbed, 'CoreDNS', connection, [await ensureOwnGoTool(COREDNS)]);
  const resolver = new Resolver({ timeout: CHECK_MS_MAX, tries: 1 });
  resolver.setServers([`127.0.0.1:${port}`]);
  return {
    name: 'CoreDNS',
    check: async () => assert.deepEqual(await resolver.resolve4('www.example.test'), ['192.0.2.1']),
  };
}
