/** The values for names, labels, and the Pods of the members. */

import type { Row, Rows } from './rows.ts';
import {
  ignored,
  MAP,
  NULLABLE,
  optional,
  PULL_POLICY,
  RESOURCES,
  refused,
  SWITCHED,
  section,
  TEXTS,
  value,
} from './rows.ts';

const STARTUP =
  'The startup probe is always on, and waits without a limit, because etcd can wait a long time for its peers.';
const ROLLING =
  'Kubernetes must replace the Pods one at a time, which the hook and the setup Job rely on. Remove the value.';
const PRESET = { choices: ['soft', 'hard'], isNullable: true } as const;
const COUNT_OR_PERCENTAGE = { format: ['^[0-9]+%?$', 'a number or a percentage'] } as const;
const OPEN = { otherKeys: 'keep' } as const;

function probe(kind: string): Row {
  const field = optional('integer', 'Replaces this field of the probe.');
  return section(
    `The ${kind} probe of etcd.`,
    {
      enabled: value(true, 'Whether to use the probe.'),
      initialDelaySeconds: field,
      periodSeconds: field,
      timeoutSeconds: field,
      successThreshold: field,
      failureThreshold: field,
    },
    SWITCHED,
  );
}

function customProbe(kind: string): Row {
  return value(
    {},
    `Replaces the ${kind} probe. If it runs a command, or uses a port that etcd does not serve, only its timing is used.`,
  );
}

export const NAME_VALUES: Rows = {
  enabled: optional('boolean', 'Parent charts use this value as the condition of the dependency.'),
  global: section(
    'Values that a parent chart shares with its dependencies.',
    {
      imageRegistry: optional('text', 'Replaces the registry of all images.'),
      imagePullSecrets: optional('any', 'Additional image pull Secrets.'),
      storageClass: optional('text', 'Takes precedence over `persistence.storageClass`.'),
      defaultStorageClass: optional('text', 'The default of `persistence.storageClass`.'),
      compatibility: section(
        'Other platforms.',
        {
          openshift: section(
            'OpenShift.',
            {
              adaptSecurityContext: optional(
                'text',
                'Whether to omit user and group IDs: `auto` (the default), `force` or `disabled`.',
              ),
            },
            OPEN,
          ),
        },
        OPEN,
      ),
      security: ignored(
        'The chart accepts any image.',
        { allowInsecureImages: false },
        { allowInsecureImages: true },
      ),
    },
    OPEN,
  ),
  nameOverride: value('', 'Replaces `etcd` in `NAME`, which is `RELEASE-etcd` by default.'),
  fullnameOverride: value('', 'Replaces `NAME`.'),
  namespaceOverride: value('', 'Replaces the namespace of the release.'),
  kubeVersion: ignored('The chart uses the same API versions on every supported Kubernetes.'),
  commonLabels: value({}, 'Labels for all objects.', MAP),
  commonAnnotations: value({}, 'Annotations for all objects.', MAP),
  extraDeploy: value([], 'Additional objects of the release.', { type: 'any' }),
};

export const POD_VALUES: Rows = {
  pdb: section(
    'The PodDisruptionBudget. By default, one member can be unavailable.',
    {
      create: value(true, 'Whether to create the PodDisruptionBudget.', NULLABLE),
      minAvailable: value(
        '',
        'The number or percentage of members that must be available.',
        COUNT_OR_PERCENTAGE,
      ),
      maxUnavailable: value(
        '',
        'The number or percentage of members that can be unavailable.',
        COUNT_OR_PERCENTAGE,
      ),
    },
    { switch: 'create' },
  ),
  podManagementPolicy: ignored(
    'The members must start together, because none is ready without a quorum.',
    'Parallel',
  ),
  updateStrategy: section('The update strategy of the StatefulSet.', {
    type: refused(ROLLING, 'RollingUpdate'),
    rollingUpdate: refused(ROLLING, { partition: 0 }, { maxUnavailable: 1 }),
  }),
  podLabels: value({}, 'Labels for the member Pods.', MAP),
  podAnnotations: value({}, 'Annotations for the member Pods.', MAP),
  podAntiAffinityPreset: value(
    'soft',
    'Whether members prefer (`soft`) or require (`hard`) different nodes.',
    PRESET,
  ),
  podAffinityPreset: value('', 'Whether members prefer (`soft`) or require (`hard`) the same node.', PRESET),
  nodeAffinityPreset: section('The nodes of the members.', {
    type: value('', 'Whether members prefer (`soft`) or require (`hard`) these nodes.', PRESET),
    key: value('', 'A label of the nodes.'),
    values: value([], 'The accepted values of that label.', TEXTS),
  }),
  affinity: value({}, 'Replaces the affinity of the members, and the presets.'),
  topologySpreadConstraints: value([], 'Replaces the default constraint, which prefers different zones.'),
  nodeSelector: value({}, 'The node selector of all Pods.', MAP),
  tolerations: value([], 'The tolerations of all Pods.'),
  priorityClassName: value('', 'The PriorityClass of all Pods.'),
  schedulerName: value('', 'The scheduler of all Pods.'),
  runtimeClassName: value('', 'The RuntimeClass of all Pods.'),
  hostAliases: value([], 'Entries for `/etc/hosts` in the member Pods.'),
  shareProcessNamespace: value(false, 'Whether the containers of a member share their process namespace.'),
  terminationGracePeriodSeconds: value(
    '',
    'The time that a member has to leave the cluster. The default is 60.',
    {
      format: ['^[0-9]+$', 'a number of seconds'],
    },
  ),
  livenessProbe: probe('liveness'),
  readinessProbe: probe('readiness'),
  startupProbe: section(
    'The startup probe of etcd.',
    {
      enabled: ignored(STARTUP, true),
      initialDelaySeconds: ignored(STARTUP),
      periodSeconds: ignored(STARTUP, 10),
      timeoutSeconds: ignored(STARTUP, 5),
      successThreshold: ignored(STARTUP, 1),
      failureThreshold: ignored(STARTUP, 60),
    },
    SWITCHED,
  ),
  customLivenessProbe: customProbe('liveness'),
  customReadinessProbe: customProbe('readiness'),
  customStartupProbe: ignored(STARTUP),
  lifecycleHooks: section('The hooks of the etcd container.', {
    preStop: ignored(
      'The agent needs this hook. It transfers leadership, and removes the member only in a scale-down.',
    ),
    postStart: refused(
      'The hook would run before etcd has its configuration. Run the commands in a Job in `extraDeploy`.',
    ),
  }),
  initContainers: value([], 'Additional init containers, which run before the agent.'),
  sidecars: value([], 'Additional containers.'),
  extraVolumes: value([], 'Additional volumes of the member Pods.'),
  extraVolumeMounts: value([], 'Additional mounts of the etcd container.'),
  extraVolumeClaimTemplates: value(
    [],
    'Additional PVC templates. They cannot change after the installation.',
  ),
  serviceAccount: section(
    'The ServiceAccount of the members. It gets the Role of the agents, which can read the root password.',
    {
      create: value(true, 'Whether to create the ServiceAccount that `name` names.'),
      name: value('', 'Its name. If empty or `default`, the chart creates `NAME-agent`.'),
      labels: value({}, 'Labels for the ServiceAccount.', MAP),
      annotations: value({}, 'Annotations for the ServiceAccount.', MAP),
      automountServiceAccountToken: ignored('The Pod decides. Use `automountServiceAccountToken`.', true),
    },
  ),
  automountServiceAccountToken: value(
    false,
    'Whether containers other than the agent get the token of the ServiceAccount.',
  ),
  podSecurityContext: section(
    'Other keys are passed to the Pods. If neither this nor `containerSecurityContext` is enabled, or on OpenShift, the chart sets no IDs.',
    {
      enabled: value(true, 'Whether to apply these values.', NULLABLE),
      fsGroup: value(1001, 'The group that owns the volumes.', NULLABLE),
    },
    OPEN,
  ),
  containerSecurityContext: section(
    'The IDs and `seLinuxOptions` apply to all containers. Other keys are passed to the etcd container.',
    {
      enabled: value(true, 'See `podSecurityContext`.', NULLABLE),
      runAsUser: value(1001, 'The user ID.', NULLABLE),
      runAsGroup: value(1001, 'The group ID.', NULLABLE),
    },
    OPEN,
  ),
  volumePermissions: section(
    'An init container that runs as root, for storage that ignores `fsGroup`.',
    {
      enabled: value(false, 'Whether to change the owner of the volume.'),
      image: section(
        'An image that has `chown`. Without a tag or a digest, and instead of Bitnami’s withdrawn images, the agent image is used.',
        {
          registry: value('', 'Replaces the registry in `repository`.'),
          repository: value('', 'The repository of the image.'),
          tag: value('', 'The tag.'),
          digest: value('', 'A digest to use instead of the tag.'),
          pullPolicy: value('IfNotPresent', 'The pull policy.', PULL_POLICY),
          pullSecrets: value([], 'Additional image pull Secrets.', { type: 'any' }),
        },
      ),
      resources: value({}, 'The resources of the container. The default is those of the agent.', RESOURCES),
      resourcesPreset: ignored('Use `volumePermissions.resources`.', 'none', 'nano'),
    },
    SWITCHED,
  ),
};
