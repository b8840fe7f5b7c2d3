/** Runs etcdctl against a cluster. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { Container, PodSpec, VolumeProjection } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { TLS_PATH } from '../../resources/container-paths.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { CONTAINER_SECURITY, POD_SECURITY } from '../../resources/pod-security.ts';
import { mountedSecretOf } from '../../resources/tls-mode.ts';
import type { CommandContext } from '../checked-api.ts';
import { requirePermission } from '../checked-api.ts';
import type { InspectedCluster, InspectedPod } from '../inspect/observed-cluster-state.ts';
import { kubectlFlags, kubectlMissingError, POD_EXEC, runKubectl } from '../kubectl.ts';
import { PluginError } from '../plugin-error.ts';

export type Etcdctl = {
  /** Runs etcdctl on this terminal and returns its exit code. `input` selects its stdin. */
  run(args: readonly string[], input: 'inherit' | 'ignore'): Promise<number>;
  /**
   * Runs etcdctl and returns its output. `endpoints` defaults to all serving members.
   *
   * @throws PluginError if etcdctl fails
   */
  capture(args: readonly string[], endpoints?: readonly string[]): Promise<string>;
};

/** Longer than the defragmentation of the largest database. */
const COMMAND_MS_MAX = 15 * 60_000;

/** @throws PluginError if no member is running, or the user lacks the permission to run etcdctl */
export async function openEtcdctl(context: CommandContext, inspected: InspectedCluster): Promise<Etcdctl> {
  const pod = choosePod(inspected);
  await requirePermission(context, 'create', requiresAuthentication(inspected) ? POD : POD_EXEC);
  const all = servingUrls(inspected);

  return {
    run: async (args, input) => {
      const command = [...kubectlFlags(context), ...etcdctlArguments(inspected, pod, all, args)];
      const child = spawn('kubectl', command, {
        stdio: [input, 'inherit', 'inherit'],
        signal: context.signal,
      });
      const [code] = await once(child, 'exit').catch((error: unknown) => {
        throw context.signal.aborted ? error : kubectlMissingError();
      });
      return typeof code === 'number' ? code : 1;
    },
    capture: async (args, endpoints = all) => {
      const command = etcdctlArguments(inspected, pod, endpoints, args);
      const result = await runKubectl(context, command, COMMAND_MS_MAX);
      if (result.kind === 'not-started') {
        throw kubectlMissingError();
      }
      if (result.kind === 'timed-out' || result.code !== 0) {
        const output = result.output.trim().replaceAll(/\s+/g, ' ');
        throw new PluginError(
          'ETCDCTL_FAILED',
          `etcdctl ${args.join(' ')} in ${pod.name} failed: ${output}.`,
        );
      }
      return result.output;
    },
  };
}

function choosePod({ cluster, pods = [] }: InspectedCluster): InspectedPod {
  const running = pods.filter(({ etcdRuns, deleting }) => etcdRuns && !deleting);
  const pod = running.find(({ ready }) => ready) ?? running[0];
  if (pod === undefined) {
    const { name } = cluster.metadata;
    throw new PluginError(
      'MEMBER_MISSING',
      `cannot run etcdctl, because no member of ${name} is running. Run \`kubectl etcd why ${name}\` for details.`,
    );
  }
  return pod;
}

/** Returns the advertised client URLs, which are reachable within the cluster network. */
function servingUrls({ cluster, pods = [] }: InspectedCluster): readonly string[] {
  const rows = (cluster.status?.members ?? []).filter(({ clientURL = '' }) => clientURL !== '');
  const ready = rows.filter(({ name }) => pods.some((pod) => pod.name === name && pod.ready));
  return (ready.length > 0 ? ready : rows).map(({ clientURL = '' }) => clientURL);
}

/**
 * Builds the kubectl arguments that run etcdctl. Normally etcdctl runs in a member's container, which has the binary
 * and a certificate that is also valid for clients. If etcd requires authentication, etcdctl runs in a separate Pod
 * that authenticates as root with the agents' certificate, so that no password appears on a command line or in audit
 * logs. `endpoints` are the client URLs of members.
 */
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
function requiresAuthentication({ cluster }: Pick<InspectedCluster, 'cluster'>): boolean {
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
  const container: Container = {
    name,
    image,
    command,
    stdin: true,
    stdinOnce: true,
    securityContext: CONTAINER_SECURITY,
    volumeMounts: [{ name: 'tls', mountPath: directory, readOnly: true }],
  };

  const filesOf = (secret: string, ...keys: readonly string[]): VolumeProjection => ({
    secret: { name: mountedSecretOf(secret, tls), items: keys.map((key) => ({ key, path: key })) },
  });
  const sources = [filesOf(names.agentSecret, 'tls.crt', 'tls.key'), filesOf(names.serverSecret, 'ca.crt')];
  const spec: PodSpec = {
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
