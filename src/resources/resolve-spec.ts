import { findDuplicateConnectionKey } from '../api/connection-secret-keys.ts';
import { parseQuantity } from '../api/quantity.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { EtcdOptionsSpec } from '../api/types/etcd-options-spec.ts';
import type { Quantity } from '../api/types/kubernetes.ts';
import { REPOSITORY_DEFAULT } from '../api/validation/image-rules.ts';
import { OPTION_ROWS, parseEtcdOptions } from '../model/etcd-options.ts';
import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  formatEtcdVersion,
  isSupported,
  parseEtcdVersion,
  SUPPORTED_MINORS,
} from '../model/etcd-version.ts';
import type { Problem } from '../model/problem-reason-and-message.ts';
import { validateJobPodTemplate } from './backup/job-pod-settings.ts';
import { validateCommonMetadata } from './object-metadata.ts';
import { objectNamesOf } from './object-names.ts';
import type { ResourceSettings } from './operator-wide-settings.ts';
import { validatePodPatch } from './pod-template.ts';
import type { ClusterSource, ResolvedSpec } from './resolved-spec.ts';
import type { ResolvedTls } from './tls-mode.ts';
import { etcdOptionsOf } from './token-signing-key.ts';

/**
 * Applies defaults and checks the inputs of the object builders, or returns the problem that prevents building. The
 * caller must check the rules in src/api. `encryption` is the current TLS mode, which differs from the spec during a
 * transition.
 */
export function resolveSpec(
  source: ClusterSource,
  settings: ResourceSettings,
  encryption: ResolvedTls | 'plain',
): ResolvedSpec | Problem<'VersionUnsupported' | 'RepositoryInvalid' | 'OptionsInvalid' | 'SpecInvalid'> {
  const { spec } = source;
  const versionText = spec.version ?? DEFAULT_ETCD_VERSION;
  const version = parseEtcdVersion(versionText);
  if (version === undefined || !isSupported(version)) {
    const minors = SUPPORTED_MINORS.map((minor) => `3.${minor}`).join(', ');
    return {
      reason: 'VersionUnsupported',
      message: `spec.version "${versionText}" is not supported. Use a release of etcd ${minors}, such as ${DEFAULT_ETCD_VERSION}.`,
    };
  }

  const image = spec.image ?? imageReferenceOf(spec.repository ?? REPOSITORY_DEFAULT, version);
  if (typeof image !== 'string') {
    return image;
  }
  const options = etcdOptionsText(etcdOptionsOf(spec), version);
  if (typeof options !== 'string') {
    return options;
  }

  const { name, namespace, uid: ownerUid } = source;
  const resolved: ResolvedSpec = {
    names: objectNamesOf(name),
    namespace,
    ownerUid,
    spec,
    volumeBytes: source.volumeBytes,
    ...(source.isMigrating === true
      ? { isMigrating: true, migrationOwnerUid: source.migrationOwnerUid }
      : {}),
    ...(source.isEgressRestricted && { isEgressRestricted: true }),
    version,
    image,
    options,
    settings,
    tls: encryption === 'plain' ? undefined : encryption,
  };

  const error =
    validatePodPatch(resolved) ??
    validateJobPodTemplate('jobPodTemplate', spec.jobPodTemplate) ??
    validateCommonMetadata(spec.commonMetadata) ??
    validateConnectionKeys(spec);
  return error === undefined
    ? resolved
    : {
        reason: 'SpecInvalid',
        message: `spec.${error}. The operator makes no changes until this is corrected.`,
      };
}

function validateConnectionKeys({ connectionSecret, security }: EtcdClusterSpec): string | undefined {
  const users = (security?.auth?.users ?? []).map((user, index) => ({
    field: `security.auth.users[${index}].connectionSecret`,
    keys: user.connectionSecret?.keys,
  }));
  for (const { field, keys } of [{ field: 'connectionSecret', keys: connectionSecret?.keys }, ...users]) {
    const duplicate = findDuplicateConnectionKey(keys);
    if (duplicate !== undefined) {
      return `${field}.keys gives two entries the key name "${duplicate}"`;
    }
  }
  return undefined;
}

/** Matches a tag or a digest. The colon before a registry port does not match, because a slash follows it. */
const TAG_OR_DIGEST = /@|:[^/]*$/;

/** Matches Bitnami's etcd repository and its mirrors, whose tags have no leading `v`. */
const BARE_TAGS = /(^|\/)bitnami[a-z]*\//;

/**
 * Returns the image of etcd `version` in `repository`. The official repositories and their mirrors use tags such as
 * `v3.6.16`, and Bitnami uses tags such as `3.6.16`.
 */
function imageReferenceOf(repository: string, version: EtcdVersion): string | Problem<'RepositoryInvalid'> {
  if (TAG_OR_DIGEST.test(repository)) {
    const kind = repository.includes('@') ? 'digest' : 'tag';
    return {
      reason: 'RepositoryInvalid',
      message: `spec.repository "${repository}" must not include a ${kind}, because spec.version selects the image: remove the ${kind}.`,
    };
  }
  return `${repository}:${BARE_TAGS.test(repository) ? '' : 'v'}${formatEtcdVersion(version)}`;
}

/**
 * Returns `spec.etcd` as the JSON that the agent reads, with one option per line, or a problem if etcd `version` cannot
 * run with these options. Equal options always produce the same text.
 */
function etcdOptionsText(
  spec: EtcdOptionsSpec | undefined,
  version: EtcdVersion,
): string | Problem<'OptionsInvalid'> {
  const values = { ...spec, quotaBackendBytes: bytesOf(spec?.quotaBackendBytes) };
  const typed = Object.fromEntries(OPTION_ROWS.map(({ field }) => [field, values[field]]));
  const args = Object.entries(spec?.extraArgs ?? {}).toSorted(([one], [other]) => (one < other ? -1 : 1));
  const text = JSON.stringify(
    { ...typed, ...(args.length > 0 && { extraArgs: Object.fromEntries(args) }) },
    undefined,
    2,
  );
  const options = parseEtcdOptions(JSON.parse(text), version);
  return 'invalid' in options
    ? {
        reason: 'OptionsInvalid',
        message: `spec.etcd is invalid: ${options.invalid.join('; ')}. Correct these options.`,
      }
    : text;
}

/**
 * Converts a quantity to an integer number of bytes. An invalid quantity becomes `null`, which the options parser
 * rejects.
 */
function bytesOf(quantity: Quantity | undefined): number | null | undefined {
  if (quantity === undefined) {
    return undefined;
  }
  const bytes = parseQuantity(quantity);
  return bytes === undefined ? null : Math.floor(bytes);
}
