/** A restore raises the revision by this much: more than a cluster can write in a day, and far below 2^63. */
export const REVISION_MARGIN = 1_000_000_000;

/**
 * Returns the revision at which restored data starts. `floor` is the highest revision that the target cluster is known
 * to have had. The margin covers writes that happened after it was determined.
 */
export function startRevisionOf(revision: number, floor: number): number {
  return Math.max(revision, floor) + REVISION_MARGIN;
}

/** More entries than a cluster appends in three years at 10,000 writes per second. */
const INDEX_STEP = 10n ** 12n;

/**
 * Returns the raft index at which restored data starts. It is above every index of the replaced cluster, because each
 * restore raises the start revision by at least the margin.
 */
export function startIndexOf(startRevision: number): bigint {
  return BigInt(Math.floor(startRevision / REVISION_MARGIN)) * INDEX_STEP;
}

/** Returns how many entries a cluster has appended since it was created or restored. */
export function entriesSinceStart(raftIndex: bigint): number {
  return Number(raftIndex % INDEX_STEP);
}
