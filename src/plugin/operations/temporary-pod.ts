/** Starts the Pods in which the plugin runs commands as etcd's root user, and removes them afterward. */

import { randomBytes } from 'node:crypto';
import type { Container, Pod, PodTemplate } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { podOf } from '../../resources/backup/job-pod.ts';
import { tlsVolumes } from '../../resources/backup/job-volumes.ts';
import { RESTORE_RESOURCES } from '../../resources/container-resources.ts';
import { jobPodLabelsOf } from '../../resources/labels.ts';
import { WORK_PATH } from '../../resources/restore/restore-job-config.ts';
import { type CommandContext, checkedApi, cleanUp } from '../checked-api.ts';
import type { InspectedCluster, InspectedPod } from '../inspect/observed-cluster-state.ts';
import { kubectlMissingError, runKubectl } from '../kubectl.ts';
import { PluginError } from '../plugin-error.ts';
import { readJobTemplate } from '../release/read-job-template.ts';

/** `command` only keeps the container running. */
type Tool = Required<Pick<Container, 'image' | 'command' | 'env'>> & { readonly task: 'etcdctl' | 'usage' };

/** The length of the random name suffix that keeps concurrent runs from colliding. */
const SUFFIX_BYTES = 3;

const START_SECONDS_MAX = 120;

/** Ends a Pod that a killed plugin has left behind. */
const POD_SECONDS_MAX = 24 * 3_600;

export function uniqueNameOf(cluster: string, task: string): string {
  return `${cluster}-${task}-${randomBytes(SUFFIX_BYTES).toString('hex')}`;
}

/** Returns a running member, and preferably a ready one. @throws PluginError MEMBER_MISSING */
export function chooseRunningMember({ cluster, pods = [] }: InspectedCluster): InspectedPod {
  const running = pods.filter(({ etcdRuns, deleting, isNodeLost }) => etcdRuns && !deleting && !isNodeLost);
  const pod = running.find(({ ready }) => ready) ?? running[0];
  if (pod === undefined) {
    const { name } = cluster.metadata;
    throw new PluginError(
      'MEMBER_MISSING',
      `cannot connect to etcd, because no member of ${name} is running. Run \`kubectl etcd why ${name}\` for details.`,
    );
  }
  return pod;
}

/** Starts a Pod with the agents' certificate. `exec` are the arguments of kubectl that run a command in it. */
export async function openTemporaryPod(
  context: CommandContext,
  inspected: InspectedCluster,
  member: InspectedPod,
  tool: Tool,
): Promise<AsyncDisposable & { readonly exec: readonly string[] }> {
  const { name: cluster } = inspected.cluster.metadata;
  const template = inspected.release
    ? (await readJobTemplate(context, cluster, 'tool')).template
    : templateOf(inspected, member, tool);
  const pod = buildTemporaryPod(inspected, template, tool);
  const { name } = (await checkedApi(context).create(POD, pod)).metadata;

  const remove = (): Promise<void> => cleanUp(context, POD, { name });
  await waitUntilReady(context, name).catch((error: unknown) => remove().then(() => Promise.reject(error)));
  return { exec: ['exec', '-i', name, '-c', mainContainerOf(template), '--'], [Symbol.asyncDispose]: remove };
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
      `the temporary Pod ${name} did not start. To see why, run \`${events}\`.`,
    );
  }
}

/** Returns the Pod template for an EtcdCluster. With a certificate, no password appears in audit logs. */
export function templateOf(
  { cluster }: Pick<InspectedCluster, 'cluster'>,
  { tls }: InspectedPod,
  { task, image = '' }: Pick<Tool, 'task' | 'image'>,
): PodTemplate {
  const { name } = cluster.metadata;
  const { podTemplate, jobPodTemplate, commonMetadata, resources } = cluster.spec;
  const work = { volume: { name: 'work', emptyDir: {} }, mountPath: WORK_PATH, isWritable: true } as const;
  return podOf(
    {
      task,
      labels: jobPodLabelsOf(name, name, task),
      serviceAccount: undefined,
      environment: [],
      volumes: [...tlsVolumes(name, tls), work],
      defaultResources: RESTORE_RESOURCES,
      configuredResources: { own: undefined, etcd: resources },
      commonMetadata,
      podTemplate,
      templates: [jobPodTemplate],
      settings: { agent: { image, pullPolicy: 'IfNotPresent' } },
    },
    'Never',
  );
}

/** In the etcd chart, this container has the same name for every task. */
function mainContainerOf({ metadata }: PodTemplate): string {
  return metadata?.annotations?.['kubectl.kubernetes.io/default-container'] ?? 'job';
}

function buildTemporaryPod(
  { cluster }: Pick<InspectedCluster, 'cluster'>,
  template: PodTemplate,
  { task, image, command, env = [] }: Tool,
): Pod {
  const { name, namespace } = cluster.metadata;
  const containers = (template.spec?.containers ?? []).map((each) =>
    each.name === mainContainerOf(template)
      ? { ...each, image, command, env: [...(each.env ?? []), ...env] }
      : each,
  );
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...template.metadata, namespace, name: uniqueNameOf(name, task) },
    spec: {
      ...template.spec,
      containers,
      // etcdctl needs no work volume, and several of its Pods can run at once.
      volumes: template.spec?.volumes?.map((each) =>
        each.name === 'work' && task === 'etcdctl' ? { name: each.name, emptyDir: {} } : each,
      ),
      activeDeadlineSeconds: POD_SECONDS_MAX,
      terminationGracePeriodSeconds: 1,
    },
  };
}
