/**
 * Builds the kubectl arguments that run etcdctl. Normally etcdctl runs in a member's container, which has the binary
 * and a certificate that is also valid for clients. If etcd requires authentication, etcdctl runs in a separate Pod that
 * authenticates as root with the agents' certificate, so that no password appears on a command line or in audit logs.
 */
import { randomBytes } from 'node:crypto';
import { TLS_PATH } from '../../resources/container-paths.ts';
import { CONTAINER_SECURITY } from '../../resources/container-spec-types.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { POD_SECURITY } from '../../resources/pod-security.ts';
import { mountedSecretOf } from '../../resources/tls-mode.ts';
import type { InspectedCluster, InspectedPod } from '../inspect/observed-cluster-state.ts';

/** Returns the arguments for kubectl. `endpoints` are the client URLs of members. */
export function etcdctlArguments(
  { cluster }: Pick<InspectedCluster, 'cluster'>,
  pod: InspectedPod,
  endpoints: readonly string[],
  args: readonly string[],
): readonly string[] {
  const directory = `${TLS_PATH}/client`;
  const tls =
    pod.tls.client === 'plain'
      ? []
      : [`--cacert=${directory}/ca.crt`, `--cert=${directory}/tls.crt`, `--key=${directory}/tls.key`];
  const urls =
    pod.tls.client === 'optional' ? endpoints.map((url) => url.replace(/^http:/, 'https:')) : endpoints;
  const command = ['etcdctl', `--endpoints=${urls.join(',')}`, ...tls, ...args];
  return requiresAuthentication({ cluster })
    ? separatePodArguments({ cluster }, pod, directory, command)
    : ['exec', '-i', pod.name, '-c', ETCD_CONTAINER, '--', ...command];
}

/** Returns whether authentication is enabled, or is about to be enabled. */
export function requiresAuthentication({ cluster }: Pick<InspectedCluster, 'cluster'>): boolean {
  const auth = cluster.status?.conditions?.find(({ type }) => type === 'AuthReady');
  return cluster.spec.security?.auth?.enabled === true || auth?.status === 'True';
}

/** The length of the random name suffix that keeps concurrent runs from colliding. */
const SUFFIX_BYTES = 3;

function separatePodArguments(
  { cluster }: Pick<InspectedCluster, 'cluster'>,
  { image = '', tls }: InspectedPod,
  directory: string,
  command: readonly string[],
): readonly string[] {
  const names = objectNamesOf(cluster.metadata.name);
  const name = `${names.cluster}-etcdctl-${randomBytes(SUFFIX_BYTES).toString('hex')}`;
  const container = {
    name,
    image,
    command,
    stdin: true,
    stdinOnce: true,
    securityContext: CONTAINER_SECURITY,
    volumeMounts: [{ name: 'tls', mountPath: directory, readOnly: true }],
  };
  const filesOf = (secret: string, ...keys: readonly string[]) => ({
    secret: { name: mountedSecretOf(secret, tls), items: keys.map((key) => ({ key, path: key })) },
  });
  const sources = [filesOf(names.agentSecret, 'tls.crt', 'tls.key'), filesOf(names.serverSecret, 'ca.crt')];
  const spec = {
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    securityContext: POD_SECURITY,
    containers: [container],
    volumes: [{ name: 'tls', projected: { sources, defaultMode: 0o440 } }],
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
