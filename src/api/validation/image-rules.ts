/** Rules about etcd's image: one way to name it, and never another version in it than the one that is said. */
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import { ifGiven, matches, text } from './cel.ts';
import type { Rule } from './rule.ts';

/** What the API server writes into a spec that names no repository. */
export const REPOSITORY_DEFAULT = 'quay.io/coreos/etcd';

/** A tag or a digest; the colon of a registry's port has a slash behind it. */
const TAG_OR_DIGEST = /@|:[^/]*$/;

/** A reference as registries and container runtimes take it (the grammar of the distribution project). */
const REFERENCE = new RegExp(
  [
    '^(([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?/)?',
    '[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*(/[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*)*',
    '(:[a-zA-Z0-9_][-.a-zA-Z0-9_]{0,127})?(@[a-z0-9]+:[0-9a-f]{32,128})?$',
  ].join(''),
);

/** The end of a reference whose tag tells a version of etcd, and the version in it. */
const VERSION_TAG = /:v?3\.[0-9]+\.[0-9]+([-_.@][^/]*)?$/;
const VERSION = /3\.[0-9]+\.[0-9]+/;

export const IMAGE_RULES: readonly Rule<EtcdClusterSpec>[] = [
  {
    name: 'repository-without-tag',
    field: 'spec.repository',
    cel: `!${matches('self', TAG_OR_DIGEST)}`,
    isKept: ({ spec: { repository } }) => repository === undefined || !TAG_OR_DIGEST.test(repository),
    message:
      'repository must not carry a tag or a digest, since version says which image is meant: remove it, and set version; or use image, which takes a whole reference',
  },
  {
    name: 'image-is-a-reference',
    field: 'spec.image',
    cel: matches('self', REFERENCE),
    isKept: ({ spec: { image } }) => image === undefined || REFERENCE.test(image),
    message:
      'image must be a reference that a registry knows, such as registry.example:5000/mirror/etcd:v3.6.16 or one that ends with @sha256: and the digest: correct it',
  },
  {
    name: 'image-or-repository',
    field: 'spec',
    cel: `!has(self.image) || !has(self.repository) || self.repository == ${text(REPOSITORY_DEFAULT)}`,
    isKept: ({ spec: { image, repository = REPOSITORY_DEFAULT } }) =>
      image === undefined || repository === REPOSITORY_DEFAULT,
    message: 'image is a whole reference, and repository is a part of one: remove either',
  },
  {
    name: 'image-of-the-version',
    field: 'spec',
    cel: `!has(self.image) || !${matches('self.image', VERSION_TAG)} || ${celVersionIn(`self.image.find(${text(VERSION_TAG.source)})`)} == ${celVersionIn(ifGiven('self.version', 'self.version', text(DEFAULT_ETCD_VERSION)))}`,
    isKept: ({ spec: { image, version = DEFAULT_ETCD_VERSION } }) =>
      image === undefined || isOfVersion(image, version),
    message:
      'version (the newest 3.6 when absent) must say which etcd is in image, whose tag names another one: agents go by it; correct version or image',
  },
];

/** A tag that tells no version may stand for any. */
function isOfVersion(image: string, version: string): boolean {
  const [tag] = VERSION_TAG.exec(image) ?? [];
  return tag === undefined || VERSION.exec(tag)?.[0] === VERSION.exec(version)?.[0];
}

function celVersionIn(path: string): string {
  return `${path}.find(${text(VERSION.source)})`;
}
