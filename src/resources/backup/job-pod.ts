/** Builds every Pod other than a member: those of Jobs, of continuous backup and of `migrate --plan`. */

import { hash } from 'node:crypto';
import type {
  Container,
  ContainerResources,
  EnvVar,
  JobSpec,
  KubeMetadata,
  PodSpec,
  PodTemplate,
  PodVolume,
} from '../../adapters/kube/kubernetes-models.ts';
import type { JobPodTemplate } from '../../api/types/job-pod-template.ts';
import type { TemplateMetadata } from '../../api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import { valueAt } from '../../api/validation/value-at-field-path.ts';
import { pipeInitContainer } from '../agent-container.ts';
import { BACKUP_PROGRAM, GATE_DIRECTORY, GATE_PATH, IMAGE_NODE } from '../container-paths.ts';
import {
  auxiliaryResources,
  type ConfiguredResources,
  ETCD_BINARIES_RESOURCES,
} from '../container-resources.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import { withCommonMetadata } from '../object-metadata.ts';
import type { ImageSettings } from '../operator-wide-settings.ts';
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
  readonly serviceAccount: string | undefined;
  readonly environment: readonly EnvVar[];
  readonly volumes: readonly MountedVolume[];
  /** The default resources of the main container. */
  readonly defaultResources: ContainerResources;
  readonly configuredResources: ConfiguredResources;
  readonly ports?: NonNullable<Container['ports']>;
  /** The etcd image. Set only if the task needs the etcd binaries. */
  readonly etcdImage?: string;
  readonly livenessProbe?: NonNullable<Container['livenessProbe']>;
  /** A mounted PVC that other Job Pods also mount, if only one node at a time can do so. */
  readonly singleNodeClaim?: string | undefined;
  readonly commonMetadata?: TemplateMetadata | undefined;
  /** The Pod settings of the members. */
  readonly podTemplate: PodTemplateSpec | undefined;
  /** The Job Pod templates. A later template takes precedence. */
  readonly templates: readonly (JobPodTemplate | undefined)[];
  readonly settings: Partial<Pick<ResourceSettings, 'sidecarMode' | 'kubernetesMinor' | 'proxy'>> &
    ImageSettings;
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
      (pod.settings.kubernetesMinor ?? 0) >= SUPPORTED_SINCE_MINOR.podFailurePolicy ? policy : undefined,
    template: podOf(pod, 'Never'),
  };
}

/** On a Job: a digest of its Pod template. A Job cannot change, so one that has not started is replaced if this differs. */
export const POD_SETTINGS_ANNOTATION = 'etcd.etcd.io/pod-settings';

/** The digest omits the job config, which can change with every report of an archive. */
function podSettingsDigestOf({ template }: JobSpec): string {
  const text = JSON.stringify(template, (_, value: unknown) =>
    String(valueAt(value, 'name')).startsWith('QUORATE_') ? null : value,
  );
  return hash('sha256', text).slice(0, 16);
}

/** Adds `POD_SETTINGS_ANNOTATION` to a Job, or to the template of a Job. */
export function withPodSettings<
  T extends { readonly metadata: Partial<KubeMetadata>; readonly spec: JobSpec },
>(job: T): T {
  const annotations = {
    ...job.metadata.annotations,
    [POD_SETTINGS_ANNOTATION]: podSettingsDigestOf(job.spec),
  };
  return { ...job, metadata: { ...job.metadata, annotations } };
}

export function podOf(pod: JobPod, restartPolicy: 'Never' | 'Always'): PodTemplate {
  const configured = pod.templates.filter((each) => each !== undefined);
  const templates = [...inheritedTemplates(pod.podTemplate), ...configured];
  const spec = templates.reduce<PodSpec>(
    (before, template) => withTemplate(before, template, pod.task),
    specOf(pod, restartPolicy),
  );

  const layers = [pod.commonMetadata, ...templates.map(({ metadata }) => metadata)];
  const labels = Object.assign({}, ...layers.map((layer) => layer?.labels), pod.labels);
  // An injected sidecar can come before the main container.
  const annotations = Object.assign(
    { 'kubectl.kubernetes.io/default-container': pod.task },
    ...layers.map((layer) => layer?.annotations),
  );

  const tolerations = [deadNodeTolerations(configured), spec.tolerations ?? []].flat();
  return onNodeOfClaim(
    { metadata: { labels, annotations }, spec: { ...spec, tolerations } },
    pod.singleNodeClaim,
  );
}

/** Kubernetes evicts the Pod this long after it has noticed a dead node. Its default is five minutes. */
const DEAD_NODE_SECONDS = 15;

/** The first toleration that matches a taint applies, so these override the longer ones that members may have. */
function deadNodeTolerations(templates: readonly JobPodTemplate[]): NonNullable<PodSpec['tolerations']> {
  const configured = templates.flatMap(({ tolerations, spec }) =>
    [tolerations, spec?.['tolerations']].flat(),
  );
  return ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']
    .filter((key) => configured.every((toleration) => valueAt(toleration, 'key') !== key))
    .map((key) => ({ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds: DEAD_NODE_SECONDS }));
}

const STORE_VOLUME_LABEL = 'etcd.etcd.io/store-volume';

/** Keeps all Pods that mount `claim` on one node. The scheduler ignores this affinity if no other such Pod is running. */
function onNodeOfClaim(
  { metadata, spec }: PodTemplate & { readonly spec: PodSpec },
  claim: string | undefined,
): PodTemplate {
  if (claim === undefined) {
    return { metadata, spec };
  }

  // The name of a PVC can be too long for a label.
  const matchLabels = { [STORE_VOLUME_LABEL]: hash('sha256', claim).slice(0, 16) };
  const { podAffinity } = spec.affinity ?? {};
  const requiredDuringSchedulingIgnoredDuringExecution = [
    podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
    { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels } },
  ].flat();
  const affinity = {
    ...spec.affinity,
    podAffinity: { ...podAffinity, requiredDuringSchedulingIgnoredDuringExecution },
  };
  return {
    metadata: { ...metadata, labels: { ...metadata?.labels, ...matchLabels } },
    spec: { ...spec, affinity },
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
      ...volumes.map(({ volume }) => withClaimMetadata(volume, pod.commonMetadata)),
      ...(pod.etcdImage === undefined ? [] : ETCD_BINARIES_VOLUMES),
    ],
  };
}

function withClaimMetadata(volume: PodVolume, common: TemplateMetadata | undefined): PodVolume {
  const claim = volume.ephemeral?.volumeClaimTemplate;
  return claim === undefined || common === undefined
    ? volume
    : {
        ...volume,
        ephemeral: {
          volumeClaimTemplate: { ...claim, metadata: withCommonMetadata(claim.metadata ?? {}, common) },
        },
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
  { settings, configuredResources }: JobPod,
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
