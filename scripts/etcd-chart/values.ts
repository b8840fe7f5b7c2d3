/** The documented values of the etcd chart. A value that the Bitnami chart also has keeps its name and meaning. */

import { connectionKeysOf } from '../../src/api/connection-secret-keys.ts';
import { REPOSITORY_DEFAULT } from '../../src/api/validation/image-rules.ts';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { SIGN_METHODS, SIGNING_KEY_FILE, TOKEN_TTL } from '../../src/resources/token-signing-key.ts';
import { BACKUP_VALUES } from './backup-values.ts';
import type { SchemaNode } from './schema-builders.ts';
import {
  closed,
  INTEGER,
  optionalObject,
  STRING,
  STRING_MAP,
  section,
  strings,
  value,
} from './schema-builders.ts';

const PULL_POLICY = { enum: ['Always', 'IfNotPresent', 'Never'] };
const COUNT_OR_TEXT = { type: ['string', 'integer'] };
const RESOURCES = optionalObject({ requests: { type: 'object' }, limits: { type: 'object' } });

const CLUSTER = {
  replicaCount: value(3, 'The number of members. 0 stops the cluster and keeps its data.', {
    enum: [0, 1, 3, 5, 7, 9],
  }),
  version: value(
    '',
    `The etcd version. The default is the version in \`image.tag\`, or else ${DEFAULT_ETCD_VERSION}.`,
    { pattern: '^(v?3\\.[0-9]+\\.[0-9]+)?$' },
  ),
  image: section(
    'The etcd image. The program `etcd` must be on its PATH, with `etcdutl` in the same directory.',
    {
      registry: value('', 'Replaces the registry in `repository`.'),
      repository: value(REPOSITORY_DEFAULT, 'The repository of the image.'),
      tag: value('', 'The tag. The default is `v` followed by `version`.'),
      digest: value('', 'A digest to use instead of the tag.'),
      pullPolicy: value('IfNotPresent', 'The pull policy.', PULL_POLICY),
      pullSecrets: value([], 'The names of the image pull Secrets for all Pods.'),
    },
  ),
  agent: section('The sidecar that manages each member. The Jobs use the same image.', {
    image: section('The quorate image.', {
      repository: value('quorate', 'The repository of the image.'),
      tag: value('', 'The tag. The default is the version of the chart.'),
      digest: value('', 'A digest to use instead of the tag.'),
      pullPolicy: value('IfNotPresent', 'The pull policy.', PULL_POLICY),
    }),
    resources: value({}, 'Replaces the default resources of the agent.', RESOURCES),
  }),
  resources: value(
    {},
    'Replaces the default resources of etcd: requests of 100m and 128Mi, and limits of 1000m and 1Gi.',
    RESOURCES,
  ),
  autoCompactionMode: value('periodic', 'The mode of automatic compaction.', {
    enum: ['', 'periodic', 'revision'],
  }),
  autoCompactionRetention: value(
    '1h',
    'How much key history to keep: a duration, or a number of revisions. An empty string disables compaction.',
    COUNT_OR_TEXT,
  ),
  extraArgs: value(
    {},
    'etcd flags by name, such as `quota-backend-bytes`. Flags that the agent manages are rejected.',
    { additionalProperties: { type: ['string', 'integer', 'boolean'] } },
  ),
  extraEnvVars: value(
    [],
    'Variables for the etcd container. `ETCD_*` variables are treated as `extraArgs`.',
    { items: { type: 'object', required: ['name'] } },
  ),
  persistence: section('The volumes of the members. These values cannot change after the installation.', {
    size: value('8Gi', 'The size of each volume.', { pattern: '^[0-9.]+(Mi|Gi|Ti|M|G|T)$' }),
    storageClass: value(
      '',
      'The StorageClass. The default is that of the Kubernetes cluster, and `-` means none.',
      { type: ['string', 'null'] },
    ),
    accessModes: value(['ReadWriteOnce'], 'The access modes of the PVCs.'),
    selector: value({}, 'A selector for existing PersistentVolumes.'),
    labels: value({}, 'Labels for the PVCs.', STRING_MAP),
    annotations: value({}, 'Annotations for the PVCs.', STRING_MAP),
  }),
  skipHealthChecks: value(
    false,
    'Skips the checks of images and certificates, and allows an upgrade that could lose the quorum.',
  ),
};

const SECURITY = {
  auth: section('etcd authentication.', {
    rbac: section('The root user. The chart leaves other users and roles alone.', {
      create: value(true, 'Whether to enable authentication.'),
      rootPassword: value(
        '',
        'The password. By default, a password is generated once and stored in the Secret `NAME`.',
      ),
      existingSecret: value('', 'A Secret of yours that has the password.'),
      existingSecretPasswordKey: value('', 'The key of the password. The default is `etcd-root-password`.'),
    }),
    token: section('The tokens of clients that use a password. JWTs stay valid when members restart.', {
      type: value(
        '',
        '`simple` or `jwt`. The default is `jwt` if `signMethod`, `ttl` or `privateKey.existingSecret` is set, or if Helm finds the Secret `NAME-jwt-token`.',
        { enum: ['', 'simple', 'jwt'] },
      ),
      privateKey: section('The key that signs JWTs.', {
        existingSecret: value(
          '',
          'A Secret of yours that has the key. By default, a key is generated once and stored in the Secret `NAME-jwt-token`.',
        ),
        filename: value(SIGNING_KEY_FILE, 'The entry of the Secret.', { pattern: '^[-._a-zA-Z0-9]+$' }),
      }),
      signMethod: value('', 'The signing method of JWTs. The default is `RS256`.', {
        enum: ['', ...SIGN_METHODS],
      }),
      ttl: value('', 'How long a JWT is valid. The default is `10m`.', { pattern: `^$|${TOKEN_TTL.source}` }),
    }),
  }),
  tls: section('Mutual TLS for clients and members. Only `extraSANs` can change after the installation.', {
    enabled: value(
      false,
      'Whether to use TLS. By default, the chart generates a CA and certificates that are valid for ten years.',
    ),
    existingSecret: value(
      '',
      'A Secret with the server certificate (`tls.crt`, `tls.key` and `ca.crt`). It must be valid for `*.NAME-headless.NAMESPACE.svc.DOMAIN`.',
    ),
    issuerRef: value(
      {},
      'The `name`, `kind` and `group` of a cert-manager issuer for all certificates. The issuer must provide `ca.crt`.',
      optionalObject(strings('name', 'kind', 'group'), ['name']),
    ),
    extraSANs: value([], 'Additional DNS names and IP addresses for the server certificate.', {
      items: STRING,
    }),
  }),
  connectionSecret: section('The Secret `NAME-connection`.', {
    keys: value(
      {},
      'Other key names, as in `spec.connectionSecret.keys` of an EtcdCluster.',
      optionalObject(strings(...Object.keys(connectionKeysOf({})))),
    ),
  }),
  networkPolicy: section('A NetworkPolicy that closes the peer and agent ports to other Pods.', {
    enabled: value(true, 'Whether to create the NetworkPolicy.'),
    allowExternal: value(
      true,
      'If false, only Pods with the label `NAME-client: "true"` can reach the client port.',
    ),
    extraIngress: value([], 'Additional ingress rules.'),
  }),
};

const MONITORING = {
  metrics: section('Monitoring. etcd always serves its metrics on port 2381, and the agent on port 2386.', {
    enabled: value(false, 'Whether to add the `prometheus.io` annotations to the Pods.'),
    podMonitor: section('A PodMonitor for the Prometheus Operator.', {
      enabled: value(false, 'Whether to create the PodMonitor.'),
      namespace: value('', 'Its namespace. The default is that of the release.'),
      interval: value('30s', 'The scrape interval.'),
      scrapeTimeout: value('', 'The scrape timeout.'),
      additionalLabels: value({}, 'Labels for the PodMonitor.', STRING_MAP),
      relabelings: value([], 'Additional relabelings.'),
    }),
    prometheusRule: section(
      'Alerts for quorum loss, members that are down, the quota, slow disks, leader changes, failed backups and expiring certificates. They need the PodMonitor.',
      {
        enabled: value(false, 'Whether to create the PrometheusRule.'),
        namespace: value('', 'Its namespace. The default is that of the release.'),
        additionalLabels: value({}, 'Labels for the PrometheusRule.', STRING_MAP),
        rules: value([], 'Additional rules.'),
        runbooks: value(
          'docs/runbooks',
          'The URL at which you publish `docs/runbooks`. It is the prefix of each `runbook_url`.',
        ),
      },
    ),
  }),
};

const KUBERNETES = {
  nameOverride: value('', 'Replaces `etcd` in `NAME`, which is `RELEASE-etcd` by default.'),
  fullnameOverride: value('', 'Replaces `NAME`.'),
  clusterDomain: value('cluster.local', 'The DNS domain of the Kubernetes cluster.', {
    pattern: '^[-a-z0-9]+(\\.[-a-z0-9]+)*$',
  }),
  commonLabels: value({}, 'Labels for all objects.', STRING_MAP),
  commonAnnotations: value({}, 'Annotations for all objects.', STRING_MAP),
  service: section('The Service `NAME`, which clients use.', {
    type: value('ClusterIP', 'The type of the Service.', { enum: ['ClusterIP', 'NodePort', 'LoadBalancer'] }),
    annotations: value({}, 'Annotations for the Service.', STRING_MAP),
    nodePorts: section('Node ports, for the other types.', {
      client: value('', 'The node port for clients.', COUNT_OR_TEXT),
    }),
    loadBalancerClass: value('', 'The class of the load balancer.'),
    loadBalancerSourceRanges: value([], 'The networks that the load balancer accepts.'),
    headless: section('The Service `NAME-headless`.', {
      annotations: value({}, 'Annotations for that Service.', STRING_MAP),
    }),
  }),
  pdb: section('The PodDisruptionBudget. By default, one member can be unavailable.', {
    create: value(true, 'Whether to create the PodDisruptionBudget.'),
    minAvailable: value('', 'The number or percentage of members that must be available.', COUNT_OR_TEXT),
    maxUnavailable: value('', 'The number or percentage of members that can be unavailable.', COUNT_OR_TEXT),
  }),
  podLabels: value({}, 'Labels for the member Pods.', STRING_MAP),
  podAnnotations: value({}, 'Annotations for the member Pods.', STRING_MAP),
  podAntiAffinityPreset: value(
    'soft',
    'Whether members prefer (`soft`) or require (`hard`) different nodes.',
    { enum: ['', 'soft', 'hard'] },
  ),
  affinity: value({}, 'Replaces the affinity of the members.'),
  topologySpreadConstraints: value([], 'Replaces the default constraint, which prefers different zones.'),
  nodeSelector: value({}, 'The node selector of all Pods.', STRING_MAP),
  tolerations: value([], 'The tolerations of all Pods.'),
  priorityClassName: value('', 'The PriorityClass of all Pods.'),
  terminationGracePeriodSeconds: value(
    '',
    'The time that a member has to leave the cluster. The default is 60.',
    COUNT_OR_TEXT,
  ),
  podSecurityContext: section(
    'If neither this nor `containerSecurityContext` is enabled, or on OpenShift, the chart sets no IDs.',
    {
      enabled: value(true, 'Whether to set `fsGroup`.'),
      fsGroup: value(1001, 'The group that owns the volumes.', INTEGER),
    },
  ),
  containerSecurityContext: section('The user of all containers.', {
    enabled: value(true, 'See `podSecurityContext`.'),
    runAsUser: value(1001, 'The user ID.', INTEGER),
    runAsGroup: value(1001, 'The group ID.', INTEGER),
  }),
  volumePermissions: section('An init container that runs as root, for storage that ignores `fsGroup`.', {
    enabled: value(false, 'Whether to change the owner of the volume.'),
    image: value(
      {},
      'The `registry`, `repository` and `tag` of an image that has `chown`.',
      optionalObject(
        {
          ...strings('registry', 'repository', 'tag', 'digest', 'pullPolicy'),
          pullSecrets: { type: 'array' },
        },
        ['repository'],
      ),
    ),
  }),
  jobs: section('The Pods of the Jobs.', {
    resources: value({}, 'Replaces the default resources.', RESOURCES),
    podLabels: value({}, 'Labels for these Pods.', STRING_MAP),
    podAnnotations: value(
      {},
      'Annotations for these Pods, for example to disable the sidecar of a service mesh.',
      STRING_MAP,
    ),
  }),
};

export const DOCUMENTED_VALUES: SchemaNode = closed({
  ...CLUSTER,
  ...SECURITY,
  ...BACKUP_VALUES,
  ...MONITORING,
  ...KUBERNETES,
});
