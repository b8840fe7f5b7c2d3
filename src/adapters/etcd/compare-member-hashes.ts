import { quorumOf } from '../../model/member.ts';
import type { HashKv } from './member-api.ts';

/**
 * Returns whether the members hold the same keys, based on their hashes at one revision. The hash depends on
 * compaction, so hashes with different compact revisions cannot be compared (`HashKV`, etcd 3.5–3.7).
 */
export function hashVerdictOf(
  hashes: readonly Pick<HashKv, 'hash' | 'compactRevision'>[],
): 'equal' | 'unequal' | 'unknown' {
  if (new Set(hashes.map((each) => each.compactRevision)).size !== 1) {
    return 'unknown';
  }
  return new Set(hashes.map((each) => each.hash)).size === 1 ? 'equal' : 'unequal';
}

/** Returns one hash that differs from the majority, or undefined if there is none or no majority agrees. */
export function findHashOutlier<T extends Pick<HashKv, 'hash'>>(hashes: readonly T[]): T | undefined {
  const groups = Map.groupBy(hashes, ({ hash }) => hash);
  const majority = [...groups.values()].find((group) => group.length >= quorumOf(hashes.length));
  return majority && hashes.find((each) => !majority.includes(each));
}
