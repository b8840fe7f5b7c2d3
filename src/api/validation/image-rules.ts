/** Validation rules for the etcd image: it is specified in only one way, and its tag matches `spec.version`. */
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import { celIfSet, celMatches, celString } from './cel.ts';
import type { Rule } from './rule-definition.ts';

/** The schema default of `spec.repository`. */
export const REPOSITORY_DEFAULT = 'quay.io/coreos/etcd';

/** Matches a tag or a digest. The colon before a registry port does not match, because a slash follows it. */
const TAG_OR_DIGEST = /@|:[^/]*$/;

/** Matches an image reference, following the grammar of the distribution project. */
const REFERENCE = new RegExp(
  [
    '^(([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?/)?',
    '[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*(/[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*)*',
    '(:[a-zA-Z0-9_][-.a-zA-Z0-9_]{0,127})?(@[a-z0-9]+:[0-9a-f]{32,128})?$',
  ].join(''),
);

/** Matches the end of an image reference whose tag contains an etcd version. `VERSION` extracts that version. */
const VERSION_TAG = /:v?3\.[0-9]+\.[0-9]+([-_.@][^/]*)?$/;
const VERSION = /3\.[0-9]+\.[0-9]+/;

export const IMAGE_RULES: readonly Rule<EtcdClusterSpec>[] = [
  {
    name: 'repository-without-tag',
    field: 'spec.repository',
    cel: `!${celMatches('self', TAG_OR_DIGEST)}`,
    isSatisfied: ({ spec: { repository } }) => repository === undefined || !TAG_OR_DIGEST.test(repository),
    message:
      'repository must not include a tag or digest, because version selects the tag: remove the tag or digest and set version, or use image for a full image reference',
  },
  {
    name: 'image-is-a-reference',
    field: 'spec.image',
    cel: celMatches('self', REFERENCE),
    isSatisfied: ({ spec: { image } }) => image === undefined || REFERENCE.test(image),
    message:
      'image is not a valid image reference: use a reference such as registry.example:5000/mirror/etcd:v3.6.16, or one that ends with @sha256: and the digest',
  },
  {
    name: 'image-or-repository',
    field: 'spec',
    cel: `!has(self.image) || !has(self.repository) || self.repository == ${celString(REPOSITORY_DEFAULT)}`,
    isSatisfied: ({ spec: { image, repository = REPOSITORY_DEFAULT } }) =>
      image === undefined || repository === REPOSITORY_DEFAULT,
    message:
      'image and repository must not both be set, because image already includes the repository: remove one of them',
  },
  {
    name: 'image-of-the-version',
    field: 'spec',
    cel: `!has(self.image) || !${celMatches('self.image', VERSION_TAG)} || ${celIfSet('self.version', celTagIs(`self.version.find(${celString(VERSION.source)})`), celTagIs(celString(DEFAULT_ETCD_VERSION)))}`,
    isSatisfied: ({ spec: { image, version = DEFAULT_ETCD_VERSION } }) =>
      image === undefined || matchesVersion(image, version),
    message:
      'version (default: the newest 3.6) must match the etcd version in the tag of image, because the agents use the version field to configure etcd: correct version or image',
  },
];

/** Returns whether the image can contain this etcd version. A tag without a version matches every version. */
function matchesVersion(image: string, version: string): boolean {
  const [tag] = VERSION_TAG.exec(image) ?? [];
  return tag === undefined || VERSION.exec(tag)?.[0] === VERSION.exec(version)?.[0];
}

/** Compares positions, because Kubernetes 1.25 assumes an unlimited cost for comparing the results of two functions. */
function celTagIs(version: string): string {
  const tag = `self.image.find(${celString(`:v?${VERSION.source}`)})`;
  const start = `self.image.indexOf(${tag})`;
  return `self.image.indexOf(${version}, ${start}) + ${version}.size() == ${start} + ${tag}.size()`;
}
