/** Finds the stored segments that lead from one revision to a later revision. Pure. */

type Span = { readonly first: bigint; readonly last: bigint };

type Chain<S extends Span> = {
  /** In revision order. Segments can overlap, because a revision has the same content in every segment. */
  readonly segments: readonly S[];
  /** The last revision that the segments reach without a gap. */
  readonly reached: bigint;
};

/** Returns the fewest segments that lead from revision `from` to revision `to`, or as far as the segments reach. */
export function chainOf<S extends Span>(segments: readonly S[], from: bigint, to?: bigint): Chain<S> {
  const chain: S[] = [];
  let reached = from;
  let best: S | undefined;
  const take = (): boolean => {
    if (best === undefined || best.last <= reached || (to !== undefined && reached >= to)) {
      return false;
    }
    chain.push(best);
    reached = best.last;
    return true;
  };
  for (const segment of segments.toSorted(byFirst)) {
    if (segment.first > reached + 1n && !(take() && segment.first <= reached + 1n)) {
      break;
    }
    if (segment.last > (best?.last ?? reached)) {
      best = segment;
    }
  }
  take();
  return { segments: chain, reached: to !== undefined && reached > to ? to : reached };
}

function byFirst(a: Span, b: Span): number {
  return a.first < b.first ? -1 : Number(a.first > b.first);
}
