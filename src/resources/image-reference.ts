import { type EtcdVersion, formatEtcdVersion } from '../model/etcd-version.ts';
import type { Problem } from '../model/problem-reason-and-message.ts';

/** Matches a tag or a digest. The colon before a registry port does not match, because a slash follows it. */
const TAG_OR_DIGEST = /@|:[^/]*$/;

/** Matches Bitnami's etcd repository and its mirrors, whose tags have no leading `v`. */
const BARE_TAGS = /(^|\/)bitnami[a-z]*\//;

/**
 * Returns the image of etcd `version` in `repository`. The official repositories and their mirrors use tags such as
 * `v3.6.16`, and Bitnami uses tags such as `3.6.16`.
 */
export function imageReferenceOf(
  repository: string,
  version: EtcdVersion,
): string | Problem<'RepositoryInvalid'> {
  if (TAG_OR_DIGEST.test(repository)) {
    const kind = repository.includes('@') ? 'digest' : 'tag';
    return {
      reason: 'RepositoryInvalid',
      message: `spec.repository "${repository}" must not include a ${kind}, because spec.version selects the image: remove the ${kind}.`,
    };
  }
  return `${repository}:${BARE_TAGS.test(repository) ? '' : 'v'}${formatEtcdVersion(version)}`;
}
