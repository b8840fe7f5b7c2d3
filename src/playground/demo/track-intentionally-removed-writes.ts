/** Tracks the writes that were removed on purpose: deleted, or made after the revision that was restored. */
export class DiscardedWrites {
  #spans: readonly Span[] = [];

  /** Records that all writes up to `last` were deleted at `revision`. */
  recordDeleted(last: number, revision: bigint): void {
    this.#spans = [...this.#spans, { first: 1, last, deletedAt: revision }];
  }

  /** Records a restore to `revision`, at which `last` was the last write. Later writes up to `newest` are discarded. */
  recordRestored(revision: bigint, last: number, newest: number): void {
    const remaining = this.#spans.filter(({ deletedAt }) => deletedAt === undefined || deletedAt <= revision);
    this.#spans = [...remaining, { first: last + 1, last: newest, deletedAt: undefined }];
  }

  has(number: number): boolean {
    return this.#spans.some(({ first, last }) => first <= number && number <= last);
  }
}

type Span = {
  readonly first: number;
  readonly last: number;
  /** Undefined for writes that a restore discarded, which no later restore can bring back. */
  readonly deletedAt: bigint | undefined;
};
