/** Decides whether a release of the Bitnami chart can switch to this chart, and could also return. Pure. */

import { posix } from 'node:path';
import * as v from 'valibot';
import type { PasswordVerdict } from '../adapters/etcd/auth-api.ts';
import { QUOTA_METRIC } from '../adapters/etcd/startup-status-reader.ts';
import type { LiveObject, NetworkPolicy, StatefulSet } from '../adapters/kube/kubernetes-models.ts';
import { schemaFor } from '../adapters/kube/object-schema.ts';
import { parseQuantity } from '../api/quantity.ts';
import { valueAt } from '../api/validation/value-at-field-path.ts';
import { QUOTA_BYTES_DEFAULT, quotaFitting } from '../model/disk-space-budget.ts';
import { parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../model/etcd-version.ts';
import { portsOf } from '../resources/chart-annotation.ts';
import { ETCD_CONTAINER } from '../resources/etcd-container.ts';
import { DATA_VOLUME } from '../resources/object-names.ts';
import { evaluateTraffic, isolates } from '../resources/read/evaluate-network-policies.ts';
import { parseJwtFlag, readForeignEtcdContainer } from '../resources/read/foreign-etcd-container.ts';
import type { ObservedPod } from '../resources/read/observed-cluster.ts';
import { readStatefulSet } from '../resources/read/parse-kubernetes-objects.ts';
import { type ChartConfig, hasTls } from './config.ts';

const mountSchema = v.object({ name: v.string(), mountPath: v.string() });
const setSchema = schemaFor<StatefulSet>()(
  v.object({
    spec: v.object({
      volumeClaimTemplates: v.optional(v.array(v.object({ metadata: v.object({ name: v.string() }) })), []),
      template: v.object({
        spec: v.object({
          containers: v.array(
            v.object({ name: v.string(), volumeMounts: v.optional(v.array(mountSchema), []) }),
          ),
          volumes: v.optional(v.array(v.object({ name: v.string(), emptyDir: v.optional(v.unknown()) })), []),
        }),
      }),
    }),
  }),
);

/** The smallest cluster that keeps its quorum while the only copy of a member's data is deleted. */
const EPHEMERAL_SIZE_MIN = 3;
const TLS_FLAGS = ['cert-file', 'auto-tls', 'peer-cert-file', 'peer-auto-tls'];

/** Returns why the StatefulSet of another chart cannot be switched, or undefined if it can. */
export function checkOldStatefulSet(config: ChartConfig, set: LiveObject<StatefulSet>): string | undefined {
  const { name, size } = config;
  const etcd = etcdOf(set);
  if ((set.metadata.ownerReferences ?? []).length > 0) {
    return `The StatefulSet ${name} belongs to an operator. Set fullnameOverride to another name.`;
  }
  if (etcd.name !== ETCD_CONTAINER) {
    return `The StatefulSet ${name} has no container "etcd". ${useMigration(config)}`;
  }
  if (TLS_FLAGS.some((flag) => !['', 'false'].includes(etcd.flagOf(flag) ?? ''))) {
    return `A release that uses TLS cannot switch to this chart. ${useMigration(config)}`;
  }
  if (hasTls(config)) {
    return 'TLS cannot be enabled during the switch. Set tls.enabled=false, or restore a snapshot into a new release.';
  }
  if (config.skipsHealthChecks) {
    return 'The switch must check the new images before it replaces a member. Set skipHealthChecks=false.';
  }
  const replicas = readStatefulSet(set)?.replicas;
  return replicas === size
    ? (checkOldVolumes(config, set) ??
        checkOldDataDirectory(config, set) ??
        checkOldTokens(config, set) ??
        checkOldDefaults(config, set))
    : `The size must not change during the switch. Set replicaCount=${replicas}.`;
}

function etcdOf(set: LiveObject<StatefulSet>): ReturnType<typeof readForeignEtcdContainer> {
  return readForeignEtcdContainer(set.spec?.template.spec);
}

function useMigration({ name, namespace }: ChartConfig): string {
  return `Migrate it to an EtcdCluster, starting with \`kubectl etcd migrate my-etcd --namespace ${namespace} --plan --from statefulset/${name}\`, or restore a snapshot into a new release.`;
}

function checkOldVolumes(config: ChartConfig, set: LiveObject<StatefulSet>): string | undefined {
  const { volumeClaimTemplates, template } = v.parse(setSchema, set).spec;
  const hasClaims = volumeClaimTemplates.some(({ metadata }) => metadata.name === DATA_VOLUME);
  const hasEmptyDir = template.spec.volumes.some(({ name, emptyDir }) => name === DATA_VOLUME && emptyDir);
  if (!hasClaims && !hasEmptyDir) {
    return `The StatefulSet ${config.name} has no PVC template or emptyDir volume "data". ${useMigration(config)}`;
  }
  if (hasClaims === (config.isEphemeral ?? false)) {
    return `The kind of volume must not change during the switch. Set persistence.enabled=${hasClaims}.`;
  }
  const claim = set.spec?.volumeClaimTemplates?.find(({ metadata }) => metadata?.name === DATA_VOLUME);
  const size = claim?.spec?.resources?.requests?.['storage'];
  if (size !== undefined && parseQuantity(size) !== parseQuantity(config.volumeSize)) {
    return `The size of the volumes must not change during the switch. Set persistence.size=${size}.`;
  }
  return hasClaims || config.size >= EPHEMERAL_SIZE_MIN
    ? undefined
    : `The switch would lose the data, because the release has no PVCs and fewer than ${EPHEMERAL_SIZE_MIN} members. Restore a snapshot into a new release, or uninstall this release first to start empty.`;
}

/** The new members look for all data in the directory `data` of the volume `data`. */
function checkOldDataDirectory(config: ChartConfig, set: LiveObject<StatefulSet>): string | undefined {
  const { flagOf } = etcdOf(set);
  const { containers } = v.parse(setSchema, set).spec.template.spec;
  const mounts = containers.find(({ name }) => name === ETCD_CONTAINER)?.volumeMounts ?? [];
  const expected = posix.resolve(
    '/',
    mounts.find(({ name }) => name === DATA_VOLUME)?.mountPath ?? '',
    'data',
  );
  const other = [
    flagOf('wal-dir'),
    ...[flagOf('data-dir')].filter((path) => path && posix.resolve('/', path) !== expected),
    mounts.find(({ mountPath }) => `${mountPath}/`.startsWith(`${expected}/`))?.mountPath,
  ].find(Boolean);
  return other
    ? `The old members keep data in ${other}, where this chart would not find it. ${useMigration(config)}`
    : undefined;
}

const RETENTION_FLAG = 'auto-compaction-retention';
const DEFAULT_RETENTION = '1h';
const DEFAULT_MEMORY_BYTES = 2 ** 30;

/** Helm prints its notes only after the change, and omits those of a subchart, so the values must decide. */
function checkOldDefaults(
  { flags, hasDefaultResources }: ChartConfig,
  set: LiveObject<StatefulSet>,
): string | undefined {
  const retention = etcdOf(set).flagOf(RETENTION_FLAG) ?? '';
  const etcd = set.spec?.template.spec?.containers.find(({ name }) => name === ETCD_CONTAINER);
  const memory = etcd?.resources?.limits?.['memory'];

  const changes = [
    flags[RETENTION_FLAG] === DEFAULT_RETENTION &&
      retention !== DEFAULT_RETENTION &&
      `By default, this chart permanently discards key history after an hour. Set autoCompactionRetention="${retention}" to keep the old behavior, or autoCompactionRetention=60m to accept that.`,
    hasDefaultResources &&
      (parseQuantity(memory ?? '') ?? Infinity) > DEFAULT_MEMORY_BYTES &&
      `By default, this chart limits etcd to 1Gi of memory. Set ${memory ? `resources.limits.memory=${memory}` : 'resourcesPreset=none'} to keep the old behavior, or set other resources.`,
  ];
  return changes.filter(Boolean).join(' ') || undefined;
}

/** Clients keep writing during the switch, and the alarm of a full database outlasts a rollback. */
const QUOTA_SHARE_MAX = 0.8;

/**
 * The agent limits the quota to what the volume can hold. The values must name a quota that is lower than before.
 * `metrics` are those of each old member, and are empty if the member has not provided them.
 */
export function checkOldQuota(
  { options, volumeSize, isEphemeral }: ChartConfig,
  set: LiveObject<StatefulSet>,
  metrics: readonly ReadonlyMap<string, string>[],
): string | undefined {
  const largest = (name: string): number => Math.max(...metrics.map((each) => Number(each.get(name))));
  const old =
    largest(QUOTA_METRIC) || Number(etcdOf(set).flagOf('quota-backend-bytes')) || QUOTA_BYTES_DEFAULT;
  const named = Number(valueAt(options, 'quotaBackendBytes')) || undefined;
  const fitting = isEphemeral ? Infinity : quotaFitting(parseQuantity(volumeSize) ?? 0);
  const quota = Math.min(named ?? QUOTA_BYTES_DEFAULT, fitting);
  const used = largest('etcd_mvcc_db_total_size_in_bytes');
  if (quota >= old || (quota === named && used <= quota * QUOTA_SHARE_MAX)) {
    return undefined;
  }

  const database = Number.isNaN(used) ? 'whose size a member has not reported' : `which has ${used} bytes`;
  const change = `The switch would lower the quota of the database, ${database}, from ${old} to ${quota} bytes.`;
  if (old <= fitting) {
    return `${change} To keep it, set extraArgs.quota-backend-bytes=${old}.`;
  }
  const remedy =
    used <= fitting * QUOTA_SHARE_MAX
      ? `Accept that with extraArgs.quota-backend-bytes=${fitting}.`
      : 'etcd could then reject all writes, so compact and defragment the database, and try again.';
  return `${change} A volume of ${volumeSize} must also hold the WAL and a second copy of the database. ${remedy} Or first expand each PVC, delete the StatefulSet with --cascade=orphan, and upgrade the old chart with the new persistence.size.`;
}

/** NetworkPolicies add up, so the policy of the release can open what other policies have closed, or close what was open. */
export function checkOldReachability(
  config: ChartConfig,
  set: LiveObject<StatefulSet>,
  policies: readonly NetworkPolicy[],
): string | undefined {
  const { name, namespace, networkPolicy } = config;
  if (networkPolicy === undefined) {
    return undefined;
  }
  const { client } = portsOf(config);
  const pod = { namespace, labels: set.spec?.template.metadata?.labels ?? {}, portNames: { client } };
  if (!policies.some((policy) => isolates(policy, 'Ingress', pod))) {
    return 'No NetworkPolicy selects the old members. The policy of this chart would close the ports of sidecars, and could open the client port that a policy of Cilium or Calico restricts. Set networkPolicy.enabled=false. You can enable the policy after the switch.';
  }
  const isOpen = (
    among: readonly NetworkPolicy[],
    connection: Parameters<typeof evaluateTraffic>[1],
  ): boolean => evaluateTraffic(among, connection) === 'allowed';

  // The release replaces its own policies.
  const ownNames = [name, `${name}-members`];
  const others = policies.filter((policy) => !ownNames.includes(policy.metadata.name));
  const values = (
    [
      ['allowExternal', 'Ingress', { from: undefined, to: pod, port: client }],
      ['allowExternalEgress', 'Egress', { from: pod, to: undefined }],
    ] as const
  ).flatMap(([value, direction, connection]) => {
    const isolating = others.filter((policy) => isolates(policy, direction, pod));
    const wasOpen = isOpen(policies, connection);
    const willBeOpen = networkPolicy[value] || (isolating.length > 0 && isOpen(isolating, connection));
    return wasOpen === willBeOpen ? [] : `networkPolicy.${value}=${wasOpen}`;
  });
  return values.length > 0
    ? `The NetworkPolicy of this chart would change which connections are allowed. Set ${values.join(' and ')}. You can change that after the switch.`
    : undefined;
}

/** Old and new members serve together during the switch, so they must accept each other's JWTs. */
function checkOldTokens(
  { name, security, signingKey, declinesJwt }: ChartConfig,
  set: LiveObject<StatefulSet>,
): string | undefined {
  const old = etcdOf(set);
  const { keyPath, signMethod } = parseJwtFlag(old.flagOf('auth-token')) ?? {};
  const entry = old.secretAt(keyPath);
  const isSame =
    signingKey?.name === entry?.name &&
    signingKey?.key === entry?.key &&
    signingKey?.signMethod === signMethod;
  if (entry === undefined || security === 'none' || declinesJwt === true || isSame) {
    return undefined;
  }
  const values = [
    `type=jwt`,
    `signMethod=${signMethod}`,
    `privateKey.filename=${entry.key}`,
    `privateKey.existingSecret=${entry.name === `${name}-jwt-token` ? '""' : entry.name}`,
  ].map((each) => `auth.token.${each}`);
  return `The new members would reject the tokens of the old members. To keep the signing key, set ${values.join(', ')}. To make clients authenticate again, set auth.token.type=simple.`;
}

/** etcd converts the data for a new minor version, and the old image could then no longer start. */
export function checkOldVersions(config: ChartConfig, pods: readonly ObservedPod[]): string | undefined {
  const desired = parseEtcdVersion(config.version)?.minor;
  const other = pods.find(({ version }) => version?.minor !== desired);
  if (other === undefined) {
    return undefined;
  }
  const minor = `3.${other.version?.minor}`;
  const tested = TESTED_ETCD_VERSIONS.find((each) => each.startsWith(`${minor}.`));
  return tested === undefined
    ? `${other.name} runs etcd ${minor}, which this chart does not support. ${useMigration(config)}`
    : `The minor version must not change during the switch, but ${other.name} runs etcd ${minor}. Set version=${tested}, and remove image.tag and image.digest. You can upgrade etcd afterward.`;
}

/** `verdict` is the response of an old member to the root password in the new values, or to any password if they have none. */
export function checkOldAuthentication(
  { security }: ChartConfig,
  verdict: PasswordVerdict | 'disabled',
): string | undefined {
  const hasPassword = verdict !== 'disabled';
  if (hasPassword !== (security === 'password')) {
    return `Authentication must not change during the switch, and etcd reports that it is ${hasPassword ? 'enabled' : 'disabled'}. Set auth.rbac.create=${hasPassword}.`;
  }
  return verdict === 'right' || verdict === 'disabled'
    ? undefined
    : 'etcd rejects the root password that the values or their Secret provide. Set auth.rbac.rootPassword, or the Secret in auth.rbac.existingSecret, to the password that root has now. You can change the password after the switch.';
}
