/** Facts about Bitnami's images and charts that the templates need. The source is the history of `bitnami/charts`. */

/** The requests and limits of each preset, from the chart `common` 2.31. */
export const RESOURCE_PRESETS: Readonly<Record<string, object>> = {
  none: {},
  nano: preset('100m', 128, '150m', 192),
  micro: preset('250m', 256, '375m', 384),
  small: preset('500m', 512, '750m', 768),
  medium: preset('500m', 1024, '750m', 1536),
  large: preset('1', 2048, '1500m', 3072),
  xlarge: preset('1', 3072, '3', 6144),
  '2xlarge': preset('1', 3072, '6', 12_288),
};

function preset(cpu: string, mebibytes: number, cpuMax: string, mebibytesMax: number): object {
  return {
    requests: { cpu, memory: `${mebibytes}Mi`, 'ephemeral-storage': '50Mi' },
    limits: { cpu: cpuMax, memory: `${mebibytesMax}Mi`, 'ephemeral-storage': '2Gi' },
  };
}

/** Bitnami moved its public images to a repository that no longer changes, and withdrew the original tags. */
export const BITNAMI_IMAGES = {
  repository: 'bitnamilegacy/etcd',
  versions: '<=3.5.21 || >=3.6.0 <=3.6.4',
  /** The default of the last chart. */
  lastTag: '3.6.4-debian-12-r3',
  floatingTags: { latest: '3.6.4', '3': '3.6.4', '3.6': '3.6.4', '3.5': '3.5.21' },
};

const AGENTS_FORM = 'the agents manage the members';
const ALWAYS_ON = 'the corruption checks are always on';
const ONE_LOG = 'etcd always logs to standard error';

/** The `ETCD_*` variables that are accepted without effect, by the name of the flag, with the reason. */
export const IGNORED_VARIABLES: Readonly<Record<string, string>> = {
  'cluster-domain': AGENTS_FORM,
  'disable-prestop': AGENTS_FORM,
  'disable-store-member-id': AGENTS_FORM,
  'initial-cluster-state': AGENTS_FORM,
  'initial-cluster-token': AGENTS_FORM,
  'on-k8s': AGENTS_FORM,
  'initial-corrupt-check': ALWAYS_ON,
  'compact-hash-check-enabled': ALWAYS_ON,
  logger: ONE_LOG,
  'log-outputs': ONE_LOG,
  'listen-client-http-urls': 'etcd serves HTTP and gRPC on its client port',
  'snapshot-history-limit': 'disasterRecovery.cronjob.snapshotHistoryLimit limits the backups',
};

/** What replaces the `ETCD_*` variables that are refused, by the name of the flag. */
export const VARIABLE_REPLACEMENTS: Readonly<Record<string, string>> = {
  'root-password': 'Use auth.rbac.rootPassword or auth.rbac.existingSecret.',
  'listen-client-urls': 'Use containerPorts.client.',
  'listen-peer-urls': 'Use containerPorts.peer.',
  'listen-metrics-urls': 'Use metrics.useSeparateEndpoint and containerPorts.metrics.',
  'advertise-client-urls':
    'Members advertise the names of their Pods. Remove it, and give clients fixed endpoints.',
  'enable-v2': 'The v2 API is not available. Move its clients and data to the v3 API, and remove it.',
};
