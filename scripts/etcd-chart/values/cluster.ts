/** The values for the size, the images, the configuration and the volumes of the cluster. */

import { REPOSITORY_DEFAULT } from '../../../src/api/validation/image-rules.ts';
import { DEFAULT_ETCD_VERSION } from '../../../src/model/etcd-version.ts';
import { RESOURCE_PRESETS } from '../bitnami-facts.ts';
import type { Rows } from './rows.ts';
import {
  CLOSED,
  ignored,
  MAP,
  NULLABLE,
  optional,
  PULL_POLICY,
  QUANTITY,
  RESOURCES,
  refused,
  SWITCHED,
  section,
  TEXTS,
  value,
} from './rows.ts';

const USE_EXTRA_ARGS = 'The agent writes the configuration of etcd. Put the etcd flags in `extraArgs`.';
const USE_EXTRA_ENV_VARS =
  'etcd would ignore the `ETCD_*` variables in it. List the variables in `extraEnvVars`.';
const AGENTS_FORM = 'The agents form the cluster, and a running cluster keeps its ID.';
const RETENTION = { choices: ['Retain', 'Delete'] };

export const CLUSTER_VALUES: Rows = {
  replicaCount: value(3, 'The number of members. 0 stops the cluster and keeps its data.', {
    choices: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
  }),
  version: value(
    '',
    `The etcd version. The default is the version in \`image.tag\`, or else ${DEFAULT_ETCD_VERSION}.`,
    {
      format: ['^v?3\\.[0-9]+\\.[0-9]+$', `a version, such as ${DEFAULT_ETCD_VERSION}`],
    },
  ),
  image: section(
    'The etcd image. The program `etcd` must be on its PATH, with `etcdutl` in the same directory.',
    {
      registry: value('', 'Replaces the registry in `repository`.'),
      repository: value(REPOSITORY_DEFAULT, 'The repository of the image.'),
      tag: value('', 'The tag. The default is `v` followed by `version`.'),
      digest: value('', 'A digest to use instead of the tag.', {
        format: ['^sha[0-9]+:[0-9a-f]+$', 'a digest that starts with sha256:'],
      }),
      pullPolicy: value('IfNotPresent', 'The pull policy.', PULL_POLICY),
      pullSecrets: value([], 'The names of the image pull Secrets for all Pods.', { type: 'any' }),
      debug: value(false, 'Whether to set `logLevel` to `debug`.'),
    },
  ),
  agent: section(
    'The sidecar that manages each member. The Jobs use the same image.',
    {
      image: section(
        'The quorate image.',
        {
          repository: value('quorate', 'The repository of the image.'),
          tag: value('', 'The tag. The default is the version of the chart.'),
          digest: value('', 'A digest to use instead of the tag.'),
          pullPolicy: value('IfNotPresent', 'The pull policy.', PULL_POLICY),
        },
        CLOSED,
      ),
      resources: value({}, 'Replaces the default resources of the agent.', RESOURCES),
    },
    CLOSED,
  ),
  resources: value(
    {},
    'Replaces the default resources of etcd: requests of 100m and 128Mi, and limits of 1000m and 1Gi.',
    RESOURCES,
  ),
  resourcesPreset: value(
    '',
    'One of Bitnami’s sizes for etcd, if `resources` is empty. `none` sets no requests or limits.',
    {
      choices: Object.keys(RESOURCE_PRESETS),
    },
  ),
  autoCompactionMode: value('periodic', 'The mode of automatic compaction.', {
    choices: ['periodic', 'revision'],
  }),
  autoCompactionRetention: value(
    '1h',
    'How much key history to keep: a duration, or a number of revisions. An empty string disables compaction.',
    NULLABLE,
  ),
  logLevel: value('', 'The log level of etcd. The default is `info`.', {
    choices: ['debug', 'info', 'warn', 'error', 'panic', 'fatal'],
  }),
  maxProcs: value('', 'The variable `GOMAXPROCS` of etcd.'),
  extraArgs: value(
    {},
    'etcd flags by name, such as `quota-backend-bytes`. Flags that the agent manages are rejected.',
    MAP,
  ),
  extraEnvVars: value([], 'Variables for the etcd container. `ETCD_*` variables are treated as `extraArgs`.'),
  extraEnvVarsCM: refused(USE_EXTRA_ENV_VARS),
  extraEnvVarsSecret: refused(USE_EXTRA_ENV_VARS),
  configuration: refused(USE_EXTRA_ARGS),
  existingConfigmap: refused(USE_EXTRA_ARGS),
  command: refused(USE_EXTRA_ARGS),
  args: refused(USE_EXTRA_ARGS),
  diagnosticMode: section(
    'Bitnami’s mode without etcd.',
    {
      enabled: refused('Use `kubectl debug` to inspect a Pod, and `replicaCount: 0` to stop the members.'),
      command: ignored('It belongs to `diagnosticMode.enabled`.'),
      args: ignored('It belongs to `diagnosticMode.enabled`.'),
    },
    SWITCHED,
  ),
  initialClusterState: ignored(AGENTS_FORM),
  initialClusterToken: ignored(AGENTS_FORM, 'etcd-cluster-k8s'),
  removeMemberOnContainerTermination: ignored('A member is removed only in a scale-down.', true),
  persistence: section(
    'The volumes of the members. These values cannot change after the installation.',
    {
      enabled: value(
        true,
        'If false, each member stores its data in an `emptyDir` volume, which is deleted with the Pod.',
      ),
      size: value('8Gi', 'The size of each volume.', QUANTITY),
      storageClass: value(
        '',
        'The StorageClass. The default is that of the Kubernetes cluster, and `-` means none.',
      ),
      accessModes: value(['ReadWriteOnce'], 'The access modes of the PVCs.', TEXTS),
      accessMode: optional('text', 'A single access mode, instead of `accessModes`.'),
      selector: value({}, 'A selector for existing PersistentVolumes.'),
      labels: value({}, 'Labels for the PVCs.', MAP),
      annotations: value({}, 'Annotations for the PVCs.', MAP),
    },
    SWITCHED,
  ),
  persistentVolumeClaimRetentionPolicy: section(
    'Whether Kubernetes deletes the PVCs.',
    {
      enabled: value(false, 'If false, the PVCs are always kept.'),
      whenDeleted: value('Retain', '`Delete` deletes the data with the release.', RETENTION),
      whenScaled: value(
        'Retain',
        '`Delete` deletes the PVCs of the members that a scale-down removes.',
        RETENTION,
      ),
    },
    SWITCHED,
  ),
  skipHealthChecks: value(
    false,
    'Skips the checks of images and certificates, and allows an upgrade that could lose the quorum.',
  ),
};
