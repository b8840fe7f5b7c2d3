/**
 * How etcd's own client is reached: by the user's kubectl, in the container of a member, whose image has it and whose
 * certificate is good for clients, too. Where etcd asks for passwords, that would put one on a command line, which audit
 * logs keep; a Pod of its own takes it from its Secret.
 */
import { randomBytes } from 'node:crypto';
import { CONTAINER_SECURITY } from '../../resources/container.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { objectNamesOf } from '../../resources/names.ts';
import { TLS_PATH } from '../../resources/paths.ts';
import { POD_SECURITY } from '../../resources/pod-security.ts';
import { mountedSecretOf } from '../../resources/tls-mode.ts';
import type { SeenCluster, SeenPod } from '../inspect/observation.ts';

/** What kubectl is given; `endpoints`: URLs of members. */
export function etcdctlArguments(
  { cluster }: Pick<SeenCluster, 'cluster'>,
  pod: SeenPod,
  endpoints: readonly string[],
  args: readonly string[],
): readonly string[] {
  const folder = `${TLS_PATH}/client`;
  const tls =
    pod.tls.client === 'plain'
      ? []
      : [`--cacert=${folder}/ca.crt`, `--cert=${folder}/tls.crt`, `--key=${folder}/tls.key`];
  const command = ['etcdctl', `--endpoints=${endpoints.join(',')}`, ...tls, ...args];
  return asksForPasswords({ cluster })
    ? inOwnPod({ cluster }, pod, folder, command)
    : ['exec', '-i', pod.name, '-c', ETCD_CONTAINER, '--', ...command];
}

/** Whether authentication is on, or about to be. */
export function asksForPasswords({ cluster }: Pick<SeenCluster, 'cluster'>): boolean {
  const auth = cluster.status?.conditions?.find(({ type }) => type === 'AuthReady');
  return cluster.spec.security?.auth?.enabled === true || auth?.status === 'True';
}

/** So that two at a time do not meet. */
const SUFFIX_BYTES = 3;

function inOwnPod(
  { cluster }: Pick<SeenCluster, 'cluster'>,
  { image = '', tls }: SeenPod,
  folder: string,
  command: readonly string[],
): readonly string[] {
  const names = objectNamesOf(cluster.metadata.name);
  const password = cluster.spec.security?.auth?.rootPasswordSecret?.name ?? names.rootSecret;
  const name = `${names.cluster}-etcdctl-${randomBytes(SUFFIX_BYTES).toString('hex')}`;
  const env = [
    { name: 'ETCDCTL_USER', value: 'root' },
    { name: 'ETCDCTL_PASSWORD', valueFrom: { secretKeyRef: { name: password, key: 'password' } } },
  ];
  const container = {
    name,
    image,
    command,
    env,
    stdin: true,
    stdinOnce: true,
    securityContext: CONTAINER_SECURITY,
    volumeMounts: [{ name: 'tls', mountPath: folder, readOnly: true }],
  };
  const secretName = mountedSecretOf(names.serverSecret, tls);
  const spec = {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    securityContext: POD_SECURITY,
    containers: [container],
    volumes: [{ name: 'tls', secret: { secretName, defaultMode: 0o440 } }],
  };
  const overrides = JSON.stringify({ apiVersion: 'v1', spec });
  return [
    'run',
    name,
    `--image=${image}`,
    '--restart=Never',
    '--rm',
    '-i',
    '--quiet',
    `--overrides=${overrides}`,
  ];
}
