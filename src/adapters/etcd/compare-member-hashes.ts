import type { HashKv } from './member-api.ts';

/**
 * Returns whether the members hold the same keys, based on their hashes at one revision. The hash depends on
 * compaction, so hashes with different compact revisions cannot be compared (`HashKV`, etcd 3.5–3.7).
 */
export function compareMemberHashes(
  hashes: readonly Pick<HashKv, 'hash' | 'compactRevision'>[],
): 'equal' | 'unequal' | 'unknown' {
  if (new Set(hashes.map((each) => each.compactRevision)).size !== 1) {
    return 'unknown';
  }
  return new Set(hashes.map((each) => each.hash)).size === 1 ? 'equal' : 'unequal';
}
