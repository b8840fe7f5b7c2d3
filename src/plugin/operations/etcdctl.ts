/** Runs etcdctl against a cluster. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { TLS_PATH } from '../../resources/container-paths.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { type CommandContext, requirePermission } from '../checked-api.ts';
import type { InspectedCluster, InspectedPod } from '../inspect/observed-cluster-state.ts';
import { kubectlFlags, kubectlMissingError, POD_EXEC, runKubectl } from '../kubectl.ts';
import { PluginError } from '../plugin-error.ts';
import { chooseRunningMember, openTemporaryPod } from './temporary-pod.ts';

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
  const pod = chooseRunningMember(inspected);
  await requirePermission(context, 'create', POD_EXEC);
  const all = servingUrls(inspected);

  return {
    run: async (args, input) => {
      await using place = await openContainer(context, inspected, pod);
      const command = [
        ...kubectlFlags(context),
        ...place.exec,
        ...etcdctlCommand(pod, all, args, place.identity),
      ];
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
      await using place = await openContainer(context, inspected, pod);
      const command = [...place.exec, ...etcdctlCommand(pod, endpoints, args, place.identity)];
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

/** Returns the advertised client URLs, which are reachable within the cluster network. */
function servingUrls({ cluster, pods = [] }: InspectedCluster): readonly string[] {
  const rows = (cluster.status?.members ?? []).filter(({ clientURL = '' }) => clientURL !== '');
  const ready = rows.filter(({ name }) => pods.some((pod) => pod.name === name && pod.ready));
  return (ready.length > 0 ? ready : rows).map(({ clientURL = '' }) => clientURL);
}

/** The directory of the certificate that etcdctl presents. */
type Identity = 'client' | 'agent';

/** `endpoints` are the client URLs of members. */
export function etcdctlCommand(
  pod: InspectedPod,
  endpoints: readonly string[],
  args: readonly string[],
  identity: Identity = 'client',
): readonly string[] {
  const tls =
    pod.tls.client === 'plain'
      ? []
      : [
          `--cacert=${TLS_PATH}/client/ca.crt`,
          `--cert=${TLS_PATH}/${identity}/tls.crt`,
          `--key=${TLS_PATH}/${identity}/tls.key`,
        ];
  const urls =
    pod.tls.client === 'optional' ? endpoints.map((url) => url.replace(/^http:/, 'https:')) : endpoints;
  return ['etcdctl', `--endpoints=${urls.join(',')}`, ...tls, ...args];
}

/** Returns whether authentication is enabled, or is about to be enabled. */
function requiresAuthentication({ cluster, release }: InspectedCluster): boolean {
  const auth = cluster.status?.conditions?.find(({ type }) => type === 'AuthReady');
  return (
    release?.mayRequireAuth ?? (cluster.spec.security?.auth?.enabled === true || auth?.status === 'True')
  );
}

/**
 * Returns the kubectl arguments that run a command next to etcdctl. A member's container has the binary and a
 * certificate that is also valid for clients. If etcd requires authentication, a temporary Pod is used instead.
 */
async function openContainer(
  context: CommandContext,
  inspected: InspectedCluster,
  member: InspectedPod,
): Promise<AsyncDisposable & { readonly exec: readonly string[]; readonly identity: Identity }> {
  if (!requiresAuthentication(inspected)) {
    return {
      exec: ['exec', '-i', member.name, '-c', ETCD_CONTAINER, '--'],
      identity: 'client',
      [Symbol.asyncDispose]: async () => {},
    };
  }

  const pod = await openTemporaryPod(context, inspected, member, { ...ETCDCTL_TOOL, image: member.image });
  return { ...pod, identity: 'agent' };
}

const ETCDCTL_TOOL = {
  task: 'etcdctl',
  // The image has no `sleep`. A gateway on the loopback address only keeps the container running.
  command: ['etcd', 'gateway', 'start'],
  env: [{ name: 'NO_PROXY', value: '*' }],
} as const;
