/** Builds the Pod of a Job or Deployment that moves data between a cluster and a store. */

import type {
  Container,
  ContainerResources,
  EnvVar,
  JobSpec,
  PodSpec,
  PodTemplate,
} from '../../adapters/kube/kubernetes-models.ts';
import type { JobPodTemplate } from '../../api/types/job-pod-template.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import { pipeInitContainer } from '../agent-container.ts';
import { BACKUP_PROGRAM, GATE_DIRECTORY, GATE_PATH, IMAGE_NODE } from '../container-paths.ts';
import {
  auxiliaryResources,
  type ConfiguredResources,
  ETCD_BINARIES_RESOURCES,
} from '../container-resources.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import { type ResourceSettings, SUPPORTED_SINCE_MINOR } from '../operator-wide-settings.ts';
import { CONTAINER_SECURITY, POD_SECURITY } from '../pod-security.ts';
import { GATE_VOLUME, gateVolume } from '../pod-volumes.ts';
import { inheritedTemplates, type JobTask, withTemplate } from './job-pod-settings.ts';
import { type MountedVolume, mountsOf } from './job-volumes.ts';

export type JobPod = {
  /** The name of the main container, and the command that it runs. */
  readonly task: JobTask;
  /** Replaces the command of the task. */
  readonly command?: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly serviceAccount: string;
  readonly environment: readonly EnvVar[];
  readonly volumes: readonly MountedVolume[];
  /** The default resources of the main container. */
  readonly defaultResources: ContainerResources;
  readonly configuredResources: ConfiguredResources;
  readonly ports?: NonNullable<Container['ports']>;
  /** The etcd image. Set only if the task needs the etcd binaries. */
  readonly etcdImage?: string;
  readonly livenessProbe?: NonNullable<Container['livenessProbe']>;
  /** The Pod settings of the members. */
  readonly podTemplate: PodTemplateSpec | undefined;
  /** The Job Pod templates. A later template takes precedence. */
  readonly templates: readonly (JobPodTemplate | undefined)[];
  readonly settings: ResourceSettings;
};

/**
 * Node.js flags that limit the garbage that streams accumulate. V8 frees buffers once their size exceeds the maximum
 * young generation size, which only the second flag lowers. The third flag frees buffers in the old generation sooner.
 */
export const JOB_NODE_FLAGS: readonly string[] = [
  '--max-semi-space-size=1',
  '--scavenger-max-new-space-capacity-mb=1',
  '--optimize-for-size',
];

/** The exit code of a task that failed with a permanent error, which a retry cannot fix. */
export const PERMANENT_EXIT_CODE = 3;

/** With the Kubernetes backoff, these retries take about 15 minutes. */
const RETRIES_MAX = 6;

/** The time needed to transfer 8 GiB, the largest quota that etcd recommends, at 3 Mbit/s. */
const SECONDS_MAX = 6 * 3_600;

/** Builds the spec of a Job. Kubernetes retries the Job if its Pod or its node fails. */
export function jobSpecOf(pod: JobPod): JobSpec {
  const policy: JobSpec['podFailurePolicy'] = {
    rules: [
      {
        action: 'FailJob',
        onExitCodes: { containerName: pod.task, operator: 'In', values: [PERMANENT_EXIT_CODE] },
      },
    ],
  };
  return {
    backoffLimit: RETRIES_MAX,
    activeDeadlineSeconds: SECONDS_MAX,
    podFailurePolicy:
      pod.settings.kubernetesMinor >= SUPPORTED_SINCE_MINOR.podFailurePolicy ? policy : undefined,
    template: podOf(pod, 'Never'),
  };
}

export function podOf(pod: JobPod, restartPolicy: 'Never' | 'Always'): PodTemplate {
  const templates = [
    ...inheritedTemplates(pod.podTemplate),
    ...pod.templates.filter((each) => each !== undefined),
  ];
  const labels = Object.assign({}, ...templates.map(({ metadata }) => metadata?.labels), pod.labels);
  const annotations = Object.assign({}, ...templates.map(({ metadata }) => metadata?.annotations));
  return {
    metadata: { labels, annotations: Object.keys(annotations).length === 0 ? undefined : annotations },
    spec: templates.reduce<PodSpec>(
      (spec, template) => withTemplate(spec, template, pod.task),
      specOf(pod, restartPolicy),
    ),
  };
}

/** Returns a variable with a JSON value. `$` is escaped, because the kubelet would expand `$(NAME)` and `$$`. */
export function jsonVariable(name: string, value: unknown): EnvVar {
  return { name, value: JSON.stringify(value).replaceAll('$', '\\u0024') };
}

function specOf(pod: JobPod, restartPolicy: 'Never' | 'Always'): PodSpec {
  const { serviceAccount, volumes } = pod;
  return {
    restartPolicy,
    serviceAccountName: serviceAccount,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: POD_SECURITY,
    ...containersOf(pod),
    volumes: [
      ...volumes.map(({ volume }) => volume),
      ...(pod.etcdImage === undefined ? [] : ETCD_BINARIES_VOLUMES),
    ],
  };
}

function containersOf(pod: JobPod): PodSpec {
  const task = containerOf(pod);
  return pod.etcdImage === undefined ? { containers: [task] } : withEtcdBinaries(pod.etcdImage, task, pod);
}

function containerOf(pod: JobPod): Container {
  const {
    task,
    environment,
    volumes,
    defaultResources,
    configuredResources,
    ports,
    livenessProbe,
    settings,
  } = pod;
  return {
    name: task,
    image: settings.agent.image,
    imagePullPolicy: settings.agent.pullPolicy,
    command: pod.command ?? [IMAGE_NODE, ...JOB_NODE_FLAGS, BACKUP_PROGRAM, task],
    env: [...environment, ...Object.entries(settings.proxy ?? {}).map(([name, value]) => ({ name, value }))],
    ports,
    resources: auxiliaryResources(defaultResources, configuredResources),
    volumeMounts: mountsOf(volumes),
    livenessProbe,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
}

// Gives a Pod access to the etcd binaries of the exact version that its cluster runs, so the quorate image does not
// need to include them. A container with the etcd image blocks on a pipe that is never written. The other containers
// access its files through `/proc/PID/root`, as Kubernetes documents for a shared process namespace.

/** Returns the Pod spec fields that provide the etcd binaries. `task` is the container that uses the binaries. */
function withEtcdBinaries(
  image: string,
  task: Container,
  {
    settings,
    configuredResources,
  }: { readonly settings: ResourceSettings; readonly configuredResources: ConfiguredResources },
): PodSpec {
  const provider: Container = {
    name: ETCD_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['etcd', `--config-file=${GATE_PATH}`],
    workingDir: '/',
    resources: auxiliaryResources(ETCD_BINARIES_RESOURCES, configuredResources),
    volumeMounts: [{ name: GATE_VOLUME, mountPath: GATE_DIRECTORY, readOnly: true }],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
  return settings.sidecarMode === 'native'
    ? {
        shareProcessNamespace: true,
        initContainers: [
          pipeInitContainer(settings, configuredResources),
          { ...provider, restartPolicy: 'Always' },
        ],
        containers: [task],
      }
    : {
        shareProcessNamespace: true,
        initContainers: [pipeInitContainer(settings, configuredResources)],
        containers: [task, provider],
      };
}

const ETCD_BINARIES_VOLUMES = [gateVolume];
