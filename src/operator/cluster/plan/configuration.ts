/** The parts of a configuration that the planner can hold back one by one. */

import { parseQuantity } from '../../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../../api/types/etcd-cluster.ts';
import { volumeSizeOf } from '../../../api/validation/storage-rules.ts';
import { isSameJson } from '../../../model/canonical-json.ts';
import { parseEtcdOptions } from '../../../model/etcd-options.ts';
import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  formatEtcdVersion,
  parseEtcdVersion,
} from '../../../model/etcd-version.ts';
import type { Configuration } from '../../../resources/configuration-record.ts';
import { workloadOf } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { PLAIN, tlsModeText } from '../../../resources/tls-mode.ts';
import { jwtOf } from '../../../resources/token-signing-key.ts';

/** Returns the observation with another spec, for the rules that must see a part of the spec as it was held back. */
export function withSpec<T extends ObservedCluster>(observed: T, spec: EtcdClusterSpec): T {
  return { ...observed, cluster: { ...observed.cluster, spec } };
}

/**
 * Returns the configuration that the objects have now. Without a record, it is the spec with what the StatefulSet or the
 * Pods show, so an edit that an earlier release has not finished is continued.
 */
export function appliedConfigurationOf(observed: ObservedCluster, version: EtcdVersion): Configuration {
  const { statefulSet, claimTemplate, pods } = observed;
  if (statefulSet?.configurations !== undefined) {
    return statefulSet.configurations.applied;
  }
  const spec = withVersion(observed, version);
  const size = claimTemplate?.requestedBytes ?? 0;
  return {
    spec: size > volumeBytesOf(spec) ? { ...spec, storage: { ...spec.storage, size } } : spec,
    tls: (workloadOf(observed) ?? pods[0])?.tls ?? PLAIN,
  };
}

export function volumeBytesOf({ storage }: EtcdClusterSpec): number {
  return Math.ceil(parseQuantity(volumeSizeOf(storage)) ?? 0);
}

/**
 * Returns the spec for running `version`, without the requests that are not configuration. If the spec has another
 * version, its image and the options that only that version has are held back too.
 */
export function withVersion(observed: ObservedCluster, version: EtcdVersion): EtcdClusterSpec {
  const { pause: _pause, recovery: _recovery, ...spec } = observed.cluster.spec;
  const text = formatEtcdVersion(version);
  const desired = parseEtcdVersion(spec.version ?? DEFAULT_ETCD_VERSION);
  if (desired === undefined || formatEtcdVersion(desired) === text) {
    return { ...spec, version: text };
  }

  const { image, etcd } = spec;
  const accepts = (each: EtcdVersion, [name, value]: readonly [string, string]): boolean =>
    !('invalid' in parseEtcdOptions({ extraArgs: { [name]: value } }, each));
  const args = Object.entries(etcd?.extraArgs ?? {});
  const usable = args.filter((arg) => accepts(version, arg) || !accepts(desired, arg));
  return {
    ...(image === undefined ? spec : withImageThatRan(observed, spec, text)),
    version: text,
    ...(usable.length < args.length && { etcd: { ...etcd, extraArgs: Object.fromEntries(usable) } }),
  };
}

/** Prefers the image that has served, because the template's may be the reason why the members are down. */
function withImageThatRan(
  observed: ObservedCluster,
  { image: _image, ...spec }: EtcdClusterSpec,
  version: string,
): EtcdClusterSpec {
  const served = observed.statefulSet?.configurations?.served?.spec;
  if (served?.version === version) {
    return withFieldsOf<EtcdClusterSpec>(spec, served, ['image', 'repository']);
  }
  const workload = workloadOf(observed);
  const { image } =
    [{ version: workload?.templateVersion, image: workload?.templateImage }, ...observed.pods].find(
      (each) => each.version !== undefined && formatEtcdVersion(each.version) === version,
    ) ?? {};
  return image === undefined ? spec : { ...spec, image };
}

/** Returns `spec` with the volumes of `source`, and with the quota that fits them. */
export function withStorageOf(spec: EtcdClusterSpec, source: EtcdClusterSpec): EtcdClusterSpec {
  const etcd = spec.etcd && withFieldsOf(spec.etcd, source.etcd ?? {}, ['quotaBackendBytes']);
  return { ...withFieldsOf(spec, source, ['storage']), ...(etcd && { etcd }) };
}

/** The fields whose change replaces the Pods, apart from the TLS mode, the key for tokens and the size of volumes. */
const POD_FIELDS = [
  'version',
  'repository',
  'image',
  'resources',
  'agent',
  'etcd',
  'commonMetadata',
  'podTemplate',
] as const;

/** Returns `spec` with the Pods of `source`. */
export function withPodsOf(spec: EtcdClusterSpec, source: EtcdClusterSpec): EtcdClusterSpec {
  const { security } = spec;
  const auth = security?.auth && withFieldsOf(security.auth, source.security?.auth ?? {}, ['jwt']);
  return { ...withFieldsOf(spec, source, POD_FIELDS), ...(auth && { security: { ...security, auth } }) };
}

/** Returns whether two configurations request the same Pods. */
export function haveSamePods(one: Configuration, other: Configuration): boolean {
  const podsOf = ({ spec, tls }: Configuration): unknown => [
    POD_FIELDS.map((field) => spec[field]),
    jwtOf(spec),
    tlsModeText(tls),
    spec.storage?.medium === 'Ephemeral' && volumeBytesOf(spec),
  ];
  return isSameJson(podsOf(one), podsOf(other));
}

function withFieldsOf<T extends object>(target: T, source: T, fields: readonly (keyof T)[]): T {
  const entriesOf = (object: T, isListed: boolean) =>
    Object.entries(object).filter(([field]) => fields.includes(field as keyof T) === isListed);
  return Object.fromEntries([...entriesOf(target, false), ...entriesOf(source, true)]) as T;
}
