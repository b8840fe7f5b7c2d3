/** Runs etcdctl against a cluster. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { Pod, VolumeProjection } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { podOf } from '../../resources/backup/job-pod.ts';
import { TLS_PATH } from '../../resources/container-paths.ts';
import { RESTORE_RESOURCES } from '../../resources/container-resources.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { jobPodLabelsOf } from '../../resources/labels.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { mountedSecretOf } from '../../resources/tls-mode.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, requirePermission } from '../checked-api.ts';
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
  await requirePermission(context, 'create', POD_EXEC);
  const all = servingUrls(inspected);

  return {
    run: async (args, input) => {
      await using place = await openContainer(context, inspected, pod);
      const command = [...kubectlFlags(context), ...place.exec, ...etcdctlCommand(pod, all, args)];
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
      const command = [...place.exec, ...etcdctlCommand(pod, endpoints, args)];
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

const CERTIFICATES = `${TLS_PATH}/client`;

/** `endpoints` are the client URLs of members. */
export function etcdctlCommand(
  pod: InspectedPod,
  endpoints: readonly string[],
  args: readonly string[],
): readonly string[] {
  const tls =
    pod.tls.client === 'plain'
      ? []
      : [
          `--cacert=${CERTIFICATES}/ca.crt`,
          `--cert=${CERTIFICATES}/tls.crt`,
          `--key=${CERTIFICATES}/tls.key`,
        ];
  const urls =
    pod.tls.client === 'optional' ? endpoints.map((url) => url.replace(/^http:/, 'https:')) : endpoints;
  return ['etcdctl', `--endpoints=${urls.join(',')}`, ...tls, ...args];
}

/** Returns whether authentication is enabled, or is about to be enabled. */
function requiresAuthentication({ cluster }: Pick<InspectedCluster, 'cluster'>): boolean {
  const auth = cluster.status?.conditions?.find(({ type }) => type === 'AuthReady');
  return cluster.spec.security?.auth?.enabled === true || auth?.status === 'True';
}

/** The length of the random name suffix that keeps concurrent runs from colliding. */
const SUFFIX_BYTES = 3;

const START_SECONDS_MAX = 120;
const CLEAN_UP_MS_MAX = 10_000;

/** Ends a Pod that a killed plugin has left behind. */
const POD_SECONDS_MAX = 24 * 3_600;

/**
 * Returns the kubectl arguments that run a command next to etcdctl. A member's container has the binary and a
 * certificate that is also valid for clients. If etcd requires authentication, a temporary Pod is used instead.
 */
async function openContainer(
  context: CommandContext,
  inspected: InspectedCluster,
  member: InspectedPod,
): Promise<AsyncDisposable & { readonly exec: readonly string[] }> {
  if (!requiresAuthentication(inspected)) {
    return {
      exec: ['exec', '-i', member.name, '-c', ETCD_CONTAINER, '--'],
      [Symbol.asyncDispose]: async () => {},
    };
  }

  const { name } = (await checkedApi(context).create(POD, buildEtcdctlPod(inspected, member))).metadata;
  const remove = async (): Promise<void> => {
    // The user may have interrupted the command.
    await context.api.remove(
      POD,
      { namespace: context.namespace, name },
      {},
      AbortSignal.timeout(CLEAN_UP_MS_MAX),
    );
  };

  await waitUntilReady(context, name).catch((error: unknown) => remove().then(() => Promise.reject(error)));
  return { exec: ['exec', '-i', name, '-c', 'etcdctl', '--'], [Symbol.asyncDispose]: remove };
}

async function waitUntilReady(context: CommandContext, name: string): Promise<void> {
  const wait = ['wait', `pod/${name}`, '--for=condition=Ready', `--timeout=${START_SECONDS_MAX}s`];
  const result = await runKubectl(context, wait, 2_000 * START_SECONDS_MAX);
  if (result.kind === 'not-started') {
    throw kubectlMissingError();
  }
  if (result.kind === 'timed-out' || result.code !== 0) {
    const events = `kubectl --namespace ${context.namespace} get events --field-selector involvedObject.name=${name}`;
    throw new PluginError(
      'ETCDCTL_FAILED',
      `the Pod for etcdctl did not start. To see why, run \`${events}\`.`,
    );
  }
}

/** Builds a Pod that authenticates as root with the agents' certificate, so that no password appears in audit logs. */
export function buildEtcdctlPod(
  { cluster }: Pick<InspectedCluster, 'cluster'>,
  { image = '', tls }: InspectedPod,
): Pod {
  const { name, namespace } = cluster.metadata;
  const { podTemplate, jobPodTemplate, commonMetadata, resources } = cluster.spec;
  const names = objectNamesOf(name);
  const filesOf = (secret: string, ...keys: readonly string[]): VolumeProjection => ({
    secret: { name: mountedSecretOf(secret, tls), items: keys.map((key) => ({ key, path: key })) },
  });
  const sources = [filesOf(names.agentSecret, 'tls.crt', 'tls.key'), filesOf(names.serverSecret, 'ca.crt')];

  const { metadata, spec } = podOf(
    {
      task: 'etcdctl',
      // The image has no `sleep`. A gateway on the loopback address only keeps the container running.
      command: ['etcd', 'gateway', 'start'],
      labels: jobPodLabelsOf(name, name, 'etcdctl'),
      serviceAccount: undefined,
      environment: [{ name: 'NO_PROXY', value: '*' }],
      volumes: [
        {
          volume: { name: 'tls', projected: { sources, defaultMode: 0o440 } },
          mountPath: CERTIFICATES,
        },
      ],
      defaultResources: RESTORE_RESOURCES,
      configuredResources: { own: undefined, etcd: resources },
      commonMetadata,
      podTemplate,
      templates: [jobPodTemplate],
      settings: { agent: { image, pullPolicy: 'IfNotPresent' } },
    },
    'Never',
  );
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...metadata,
      namespace,
      name: `${name}-etcdctl-${randomBytes(SUFFIX_BYTES).toString('hex')}`,
    },
    spec: {
      containers: [],
      ...spec,
      activeDeadlineSeconds: POD_SECONDS_MAX,
      terminationGracePeriodSeconds: 1,
    },
  };
}
