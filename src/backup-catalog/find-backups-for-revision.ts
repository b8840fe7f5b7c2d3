/** Finds the snapshots and changes that lead to a revision of a history. */

import type { History, StoredSnapshot, UsableSnapshot } from './backup-revision-history.ts';
import { isUsable, keyIdOf, mayDecrypt } from './backup-revision-history.ts';
import { BackupKeyError, PointMissingError } from './catalog-errors.ts';
import { chainOf } from './find-segments-between-revisions.ts';
import { describePoint, rangesOf } from './restorable-ranges.ts';
import type { Segment } from './segment-names.ts';

export type Route = { readonly snapshot: UsableSnapshot; readonly segments: readonly Segment[] };

/** Each route downloads a snapshot, so a restore tries at most this many routes. */
const ROUTES_MAX = 5;

/**
 * Returns the routes to `revision`, shortest first. The later routes are fallbacks for a snapshot that is damaged, or
 * that contains more revisions than its name states.
 * @throws BackupKeyError, PointMissingError, or the error that makes the nearest snapshot unusable
 */
export function routesTo(history: History, revision: bigint, keyIds: readonly string[]): readonly Route[] {
  const earlier = history.snapshots.filter((each) => each.revision <= revision);
  const isOffered = rangesOf(history).some(
    ({ first, last }) => first.revision <= revision && revision <= last.revision,
  );
  const segments = history.segments.filter(({ keyId }) => mayDecrypt(keyIds, keyId));
  const routes = earlier
    .filter(isUsable)
    .filter((snapshot) => mayDecrypt(keyIds, keyIdOf(snapshot)))
    .slice(-ROUTES_MAX)
    .toReversed()
    .flatMap((snapshot) => {
      const chain = chainOf(segments, BigInt(snapshot.revision), revision);
      return chain.reached === revision ? [{ snapshot, segments: chain.segments }] : [];
    });
  if (routes.length === 0 || !isOffered) {
    throw unreachableError(history, routes.length === 0 ? earlier.at(-1) : undefined, revision, keyIds);
  }
  return routes;
}

function unreachableError(
  history: History,
  nearest: StoredSnapshot | undefined,
  revision: bigint,
  keyIds: readonly string[],
): Error {
  const chain = nearest && chainOf(history.segments, BigInt(nearest.revision), revision);
  if (nearest === undefined || chain?.reached !== revision) {
    const ranges = rangesOf(history);
    const neighbors = [
      ranges.findLast(({ last }) => last.revision < revision)?.last,
      ranges.find(({ first }) => first.revision > revision)?.first,
    ].flatMap((point) => (point === undefined ? [] : describePoint(point)));
    const remedy =
      neighbors.length === 0
        ? 'the backup history has no usable snapshot'
        : `restore ${neighbors.join(' or ')}`;
    return new PointMissingError(
      `the requested revision cannot be restored, because backup history ${history.id} does not lead to revision ${revision}; ${remedy}`,
    );
  }
  if (!isUsable(nearest)) {
    return nearest.manifest as Error;
  }
  const needed = [...new Set([keyIdOf(nearest), ...chain.segments.map(({ keyId }) => keyId)])];
  const missing = needed.filter((keyId) => !mayDecrypt(keyIds, keyId));
  const provided = keyIds.length === 0 ? 'no key was provided' : `the provided key is ${keyIds.join(', ')}`;
  return new BackupKeyError(
    `revision ${revision} of backup history ${history.id} is encrypted with key ${missing.join(' and ')}, but ${provided}; specify the Secret that contains the required key`,
  );
}
