/** Derives what can be restored from a history, and what cannot. */

import type { NamedBackup } from './backup-names.ts';
import {
  isUsable,
  keyIdOf,
  mayDecrypt,
  type RevisionHistory,
  type UsableSnapshot,
} from './backup-revision-history.ts';
import type { Segment } from './segment-names.ts';

export type Point = { readonly revision: bigint; readonly timeMs: number };

/** Consecutive revisions that one key can restore. */
type Range = {
  readonly first: Point;
  readonly last: Point;
  readonly keyId: string | null;
  /** The oldest snapshot. */
  readonly start: UsableSnapshot;
  /** The newest snapshot from which the last revision can be reached. */
  readonly base: UsableSnapshot;
};

/** An interval, without its bounds, in which the archive did not work. */
type Gap = {
  readonly after: Point;
  readonly before: Point;
  /** `TimesUnknown` means that the changes were stored later, so they can be restored by revision but not by time. */
  readonly cause: 'ChangesMissing' | 'TimesUnknown';
};

/** Returns the ranges of a history, ordered by their last revision. */
export function rangesOf(history: RevisionHistory): readonly Range[] {
  return [...Map.groupBy(history.snapshots.filter(isUsable), keyIdOf)]
    .flatMap(([keyId, snapshots]) => {
      const segments = history.segments.filter((each) =>
        mayDecrypt(keyId === null ? [] : [keyId], each.keyId),
      );
      return rangesOfKey(keyId, snapshots, segments);
    })
    .toSorted((a, b) => Number(a.last.revision - b.last.revision) || a.base.storedAtMs - b.base.storedAtMs);
}

function rangesOfKey(
  keyId: string | null,
  snapshots: readonly UsableSnapshot[],
  segments: readonly Segment[],
): readonly Range[] {
  const ranges: Range[] = [];
  for (const base of snapshots) {
    const first = pointOfSnapshot(base);
    const open = ranges.at(-1);
    if (open !== undefined && first.revision <= open.last.revision) {
      ranges[ranges.length - 1] = {
        ...open,
        base,
        last: first.revision === open.last.revision ? first : open.last,
      };
    } else {
      const end = chainOf(segments, first.revision).segments.at(-1);
      ranges.push({ first, last: end === undefined ? first : pointOfSegment(end), keyId, start: base, base });
    }
  }
  return ranges;
}

/** Returns the gaps of a continuous history, oldest first. */
export function gapsOf(history: RevisionHistory, ranges: readonly Range[]): readonly Gap[] {
  if (!history.isContinuous) {
    return [];
  }
  const gaps: Gap[] = [];
  let after: Point | undefined;
  for (const { first, last } of ranges.toSorted((a, b) => Number(a.first.revision - b.first.revision))) {
    if (after !== undefined && first.revision > after.revision) {
      gaps.push({ after, before: first, cause: 'ChangesMissing' });
    }
    after = after === undefined || last.revision > after.revision ? last : after;
  }
  return [...gaps, ...outagesOf(history)].toSorted((a, b) => Number(a.after.revision - b.after.revision));
}

/** Returns the intervals whose changes the archive received late. */
export function outagesOf({ snapshots, segments }: RevisionHistory): readonly Gap[] {
  const outages: Gap[] = [];
  for (const [index, segment] of segments.entries()) {
    const previous = segments[index - 1];
    const open = outages.at(-1);
    if (!segment.isLate) {
      continue;
    }
    const before = pointOfSegment(segment);
    const isAdjacent = previous !== undefined && previous.last + 1n >= segment.first;
    if (isAdjacent && previous.isLate && open !== undefined) {
      outages[outages.length - 1] = { ...open, before };
      continue;
    }
    const base = snapshots.findLast(({ revision }) => revision < segment.first);
    const after = isAdjacent ? pointOfSegment(previous) : base && pointOfSnapshot(base);
    outages.push(...(after === undefined ? [] : [{ after, before, cause: 'TimesUnknown' as const }]));
  }
  return outages;
}

export function pointOfSnapshot({ revision, takenAtMs }: NamedBackup): Point {
  return { revision: BigInt(revision), timeMs: takenAtMs };
}

export function pointOfSegment({ last, lastSeenAtMs }: Segment): Point {
  return { revision: last, timeMs: lastSeenAtMs };
}

export function describePoint({ revision, timeMs }: Point): string {
  return `revision ${revision} (${new Date(timeMs).toISOString()})`;
}

/** Returns the last of the points with the highest revision. */
export function highestOf(points: readonly Point[]): Point | undefined {
  return points.reduce<Point | undefined>(
    (best, each) => (best === undefined || each.revision >= best.revision ? each : best),
    undefined,
  );
}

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
