/**
 * etcd does not record when a change was made, so the archive timestamps each change on arrival. Checkpoints show
 * whether that timestamp can be trusted. A checkpoint is a revision that a quorum confirmed at a known time.
 */

type Checkpoint = {
  readonly revision: bigint;
  /**
   * When the archive sent the request, on the monotonic clock and on the wall clock. All later revisions were created
   * after this time.
   */
  readonly atMs: number;
  readonly wallMs: number;
};

export const CHECKPOINT_EVERY_MS = 1_000;

/** A change that may be older than this when it arrives counts as late. */
const DATING_ERROR_MS_MAX = 3_000;

/** Checkpoints accumulate only while nothing can be stored. */
const CHECKPOINTS_MAX = 1_000;

export class Checkpoints {
  /** Ordered by revision. */
  #list: Checkpoint[] = [];

  add(checkpoint: Checkpoint): void {
    const older = this.#list.filter(({ revision }) => revision < checkpoint.revision);
    this.#list = [...older.slice(0, CHECKPOINTS_MAX), checkpoint];
  }

  isLate(revision: bigint, nowMs: number): boolean {
    const before = this.#list.findLast((each) => each.revision < revision);
    return before === undefined || nowMs - before.atMs > DATING_ERROR_MS_MAX;
  }

  /** Returns whether the cluster had already reached `revision` at `atMs`. */
  hadReached(revision: bigint, atMs: number): boolean {
    return this.#list.some((each) => each.revision >= revision && each.atMs <= atMs);
  }

  /** Returns the last time at which the cluster had nothing newer than `stored`, and discards older checkpoints. */
  confirm(stored: bigint): number | undefined {
    const index = this.#list.findLastIndex(({ revision }) => revision <= stored);
    const confirmed = this.#list[index];
    this.#list = this.#list.slice(Math.max(0, index));
    return confirmed?.wallMs;
  }
}
