/** An etcd release, such as 3.6.16. */
export type EtcdVersion = { readonly major: 3; readonly minor: number; readonly patch: number };

/** The minor versions that this release supports. Their configuration keys differ; see `etcd/render-config.ts`. */
export const SUPPORTED_MINORS = [5, 6, 7] as const;

/** The default version: the newest 3.6 patch at the time of this release. */
export const DEFAULT_ETCD_VERSION = '3.6.16';

/** One tested patch of every supported minor, oldest first. */
export const TESTED_ETCD_VERSIONS = ['3.5.35', '3.6.16', '3.7.3'] as const;

/** Parses a version such as `3.6.16` or `v3.6.16`. Returns undefined for any other text. */
export function parseEtcdVersion(text: string): EtcdVersion | undefined {
  const match = /^v?3\.([0-9]{1,3})\.([0-9]{1,3})$/.exec(text);
  return match === null ? undefined : { major: 3, minor: Number(match[1]), patch: Number(match[2]) };
}

/** Formats a version without a leading `v`. */
export function formatEtcdVersion(version: EtcdVersion): string {
  return `${version.major}.${version.minor}.${version.patch}`;
}

/** Returns whether this release of quorate supports `version`. */
export function isSupported(version: EtcdVersion): boolean {
  return SUPPORTED_MINORS.some((minor) => minor === version.minor);
}

/**
 * Returns the learner limit of a cluster that is created with `version`. The limit is fixed for the lifetime of the
 * cluster, because different values on members corrupt their member lists (measured on 3.6.16 and 3.7.3).
 * `--max-learners` is a regular flag since 3.6. Earlier versions get one learner at a time.
 */
export function maxLearnersOf(version: EtcdVersion): number {
  return version.minor >= 6 ? MAX_LEARNERS_SINCE_3_6 : 1;
}

const MAX_LEARNERS_SINCE_3_6 = 8;
