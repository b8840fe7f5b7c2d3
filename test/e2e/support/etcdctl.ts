/** Runs `etcdctl` as an etcd user. */
import assert from 'node:assert/strict';
import { bareContainer, barePod } from './bare-pod.ts';
import type { ClusterRef, TestCluster } from './test-cluster.ts';

/** etcd checks passwords with bcrypt, which takes seconds if several clusters share two CPU cores. */
const COMMAND_TIMEOUT = '--command-timeout=30s';

/** Matches the errors with which etcd denies a request, as opposed to connection errors. */
export const ACCESS_DENIED = /permission denied|user name is empty|authentication failed|invalid auth token/;

/**
 * Runs `etcdctl` in a member's container with that member's certificate, and returns its output. `user` is
 * `NAME:PASSWORD`, or undefined to send no user.
 */
export async function etcdctl(
  cluster: ClusterRef,
  user: string | undefined,
  args: readonly string[],
): Promise<string> {
  const { code, stdout, stderr } = await runEtcdctl(cluster, user, args);
  assert.equal(code, 0, `etcdctl ${args.join(' ')}: ${stderr}`);
  return stdout.trim();
}

export async function assertDenied(
  cluster: TestCluster,
  user: string | undefined,
  args: readonly string[],
): Promise<void> {
  const { code, stderr } = await runEtcdctl(cluster, user, args);
  assert.notEqual(code, 0, `etcdctl ${args.join(' ')} should have been denied`);
  assert.match(stderr, ACCESS_DENIED);
}

function runEtcdctl({ space, name }: ClusterRef, user: string | undefined, args: readonly string[]) {
  const userFlags = user === undefined ? [] : [`--user=${user}`];
  const command = commandWith('/etc/quorate/tls/client', 'localhost', [...userFlags, ...args]);
  return space.kubectl.run(['exec', `${name}-0`, '-c', 'etcd', '--', ...command]);
}

/** Runs `etcdctl` in a separate Pod that mounts only the certificate of `user`, and returns its output. */
export async function etcdctlWithCertificate(
  { space }: TestCluster,
  user: string,
  args: readonly string[],
): Promise<string> {
  const image = await space.kubectl.must([
    'get',
    'pod',
    'demo-0',
    '-o',
    'jsonpath={.spec.containers[?(@.name=="etcd")].image}',
  ]);
  const pod = `${user}-${args[0]}`;
  const client = barePod(pod, {
    containers: [
      {
        ...bareContainer('etcdctl', image, commandWith('/tls', 'demo-client', args)),
        volumeMounts: [{ name: 'tls', mountPath: '/tls', readOnly: true }],
      },
    ],
    volumes: [{ name: 'tls', secret: { secretName: `demo-user-${user}-tls` } }],
  });
  await space.kubectl.must(['create', '-f', '-'], { input: JSON.stringify(client) });
  await space.view.until(`${pod} has terminated`, () =>
    space.view.pod(pod)?.containers.find(({ state }) => state === 'terminated'),
  );
  return (await space.kubectl.must(['logs', pod])).trim();
}

/** Returns an `etcdctl` command that uses the certificate in `folder`. */
function commandWith(folder: string, host: string, args: readonly string[]): readonly string[] {
  const files = [`--cacert=${folder}/ca.crt`, `--cert=${folder}/tls.crt`, `--key=${folder}/tls.key`];
  return ['/usr/local/bin/etcdctl', `--endpoints=https://${host}:2379`, COMMAND_TIMEOUT, ...files, ...args];
}
