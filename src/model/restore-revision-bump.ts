/** A restore raises the revision by this much: more than a cluster can write in a day, and far below 2^63. */
export const REVISION_MARGIN = 1_000_000_000;

/**
 * Returns the revision at which restored data starts. `floor` is the highest revision that the target cluster is known
 * to have had. The margin covers writes that happened after it was determined.
 */
export function startRevisionOf(revision: number, floor: number): number {
  return Math.max(revision, floor) + REVISION_MARGIN;
}
