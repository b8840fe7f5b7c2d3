/** Derives the spec of a restored cluster from the spec of the original, which is untrusted if it comes from a store. */
import { ETCD_CLUSTER_SCHEMA } from '../../api/generated/etcd-cluster-schema.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import { findSchemaFault } from '../../api/validation/validate-against-crd-schema.ts';
import {
  DEFAULT_ETCD_VERSION,
  formatEtcdVersion,
  isSupported,
  parseEtcdVersion,
} from '../../model/etcd-version.ts';
import { findPatchFault, strategicMerge } from '../strategic-merge.ts';

export const NO_SPEC_FOR_TAKEOVER =
  'No spec is stored with the backup, or it has not been replicated yet. A cluster with the default spec has no TLS and no users, so it cannot take over.';

/** Removes the fields that request an operation on the original, or that would keep a new cluster from starting. */
export function templateOf(original: EtcdClusterSpec): EtcdClusterSpec {
  const { recovery: _recovery, migration: _migration, pause: _pause, size, ...spec } = original;
  return { ...spec, ...(size ? { size } : {}) };
}

/**
 * Returns a spec with the minor version that a snapshot came from. The spec names the next version before an upgrade
 * starts, and a spec without a version follows the default of the operator. `mayBeNewer` is set if the restored point can
 * be after an upgrade. A spec whose image has a digest, or no version in its tag, stays as it is.
 */
export function withVersionOfBackup(
  spec: PassThrough,
  backupVersion: string,
  mayBeNewer: boolean,
): PassThrough {
  const [stored, ran] = [minorOf(spec), parseEtcdVersion(backupVersion)];
  if (!stored || !ran || !isSupported(ran) || stored === ran.minor || (mayBeNewer && stored > ran.minor)) {
    return spec;
  }

  const text = formatEtcdVersion(ran);
  if (spec['image'] === undefined) {
    return { ...spec, version: `v${text}` };
  }
  const [, name, suffix] = /^([^@]*:v?)3\.[0-9]+\.[0-9]+([^/@]*)$/.exec(String(spec['image'])) ?? [];
  return name === undefined ? spec : { ...spec, version: `v${text}`, image: `${name}${text}${suffix}` };
}

/** Returns the spec to store while the members run `running`. `before` is the stored spec, which may have their image. */
export function withRunningVersion(
  spec: PassThrough,
  running: string,
  before: PassThrough | undefined,
): PassThrough {
  const minor = parseEtcdVersion(running)?.minor;
  if (minorOf(spec) === minor || before === undefined || minorOf(before) !== minor) {
    return withVersionOfBackup(spec, running, false);
  }
  const { image: _image, ...others } = spec;
  const { version = DEFAULT_ETCD_VERSION, image } = before;
  return { ...others, version, ...(image !== undefined && { image }) };
}

function minorOf({ version = DEFAULT_ETCD_VERSION }: PassThrough): number | undefined {
  return parseEtcdVersion(String(version))?.minor;
}

/** Returns the spec of the new cluster, or a clause that says why it is invalid. The API server checks the rules. */
export function mergeTemplate(
  stored: PassThrough = {},
  overrides: PassThrough = {},
): EtcdClusterSpec | string {
  const patchFault = findPatchFault(overrides, new Map());
  if (patchFault !== undefined) {
    return patchFault;
  }
  const spec = strategicMerge({ ...templateOf(stored) }, overrides, new Map());
  const fault = findSchemaFault(ETCD_CLUSTER_SCHEMA, spec, 'spec');
  if (fault !== undefined) {
    return `${fault.field} ${fault.message}`;
  }
  if (spec['migration'] !== undefined) {
    return 'spec.migration cannot be combined with a restore';
  }
  const unknown = findUnknownField(spec, 'spec');
  return unknown === undefined
    ? spec
    : `${JSON.stringify(unknown.slice(0, 200))} is not a field of an EtcdCluster in this release`;
}

/** The API server would drop a misspelled field, or a field of a newer release, without an error. */
function findUnknownField(value: unknown, path: string): string | undefined {
  const isKnown = (each: string): boolean => Object.hasOwn(ETCD_CLUSTER_SCHEMA, each);
  if (!isKnown(path)) {
    return path;
  }
  const hasFields =
    Object.keys(ETCD_CLUSTER_SCHEMA).some((each) => each.startsWith(`${path}.`)) && !isKnown(`${path}.*`);
  const children = Array.isArray(value)
    ? value.map((item) => [`${path}[]`, item] as const)
    : Object.entries(hasFields ? (value ?? {}) : {}).map(
        ([name, field]) => [`${path}.${name}`, field] as const,
      );
  return children.map(([at, child]) => findUnknownField(child, at)).find((each) => each !== undefined);
}
