import { findDuplicateConnectionKey } from '../api/connection-secret-keys.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import { REPOSITORY_DEFAULT } from '../api/validation/image-rules.ts';
import {
  DEFAULT_ETCD_VERSION,
  isSupported,
  parseEtcdVersion,
  SUPPORTED_MINORS,
} from '../model/etcd-version.ts';
import type { Problem } from '../model/problem-reason-and-message.ts';
import { validateJobPodTemplate } from './backup/job-pod-settings.ts';
import { imageReferenceOf } from './image-reference.ts';
import { objectNamesOf } from './object-names.ts';
import type { ResourceSettings } from './operator-wide-settings.ts';
import { validatePodPatch } from './pod-template.ts';
import type { ClusterSource, ResolvedSpec } from './resolved-spec.ts';
import { etcdOptionsText } from './serialize-etcd-options.ts';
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
    version,
    image,
    options,
    settings,
    tls: encryption === 'plain' ? undefined : encryption,
  };
  const error =
    validatePodPatch(resolved) ??
    validateJobPodTemplate('jobPodTemplate', spec.jobPodTemplate) ??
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
