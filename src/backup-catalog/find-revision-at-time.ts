/**
 * Finds the revision that a continuous history had at a given time. Fails if the stored data does not determine that
 * revision.
 */

import type { RevisionHistory } from './backup-revision-history.ts';
import { mayDecrypt } from './backup-revision-history.ts';
import { PointMissingError } from './catalog-errors.ts';
import type { Point } from './restorable-ranges.ts';
import { describePoint, highestOf, outagesOf, pointOfSegment, pointOfSnapshot } from './restorable-ranges.ts';
import type { Segment } from './segment-names.ts';
import { SKEW_MS_MAX } from './segment-runs.ts';

/** The revision is `floor`, unless `segment` has later changes from before that time. */
type TimeLocation = { readonly floor: bigint; readonly segment: Segment | undefined };

type Evidence = {
  readonly keyIds: readonly string[];
  /** A point at which the archive confirmed that it had stored everything. */
  readonly confirmed: Point | undefined;
};

/** Returns the runs that must be expanded before `findRevisionAtTime` can find `timeMs` in them. */
export function runsAt(history: RevisionHistory, timeMs: number): readonly Segment[] {
  const floor = floorAt(history, timeMs)?.revision ?? -1n;
  return history.segments.filter(
    ({ count, first, last }) => count !== undefined && first <= floor + 1n && last > floor,
  );
}

function floorAt({ snapshots, segments }: RevisionHistory, timeMs: number): Point | undefined {
  const points = [...snapshots.map(pointOfSnapshot), ...segments.map(pointOfSegment)];
  return highestOf(points.filter((each) => each.timeMs <= timeMs));
}

/** @throws PointMissingError */
export function findRevisionAtTime(
  history: RevisionHistory,
  timeMs: number,
  { keyIds, confirmed }: Evidence,
): TimeLocation {
  const floor = floorAt(history, timeMs);
  const unknownStateError = (why: string): PointMissingError =>
    new PointMissingError(
      `the state of backup history ${history.id} at ${new Date(timeMs).toISOString()} is unknown: ${why}`,
    );
  if (floor === undefined) {
    throw unknownStateError('the oldest backup of the history is newer than the requested time');
  }

  const later = history.segments.filter(({ lastSeenAtMs }) => lastSeenAtMs > timeMs);
  const contradiction = later.find(
    ({ last, isLate, lastSeenAtMs }) =>
      last < floor.revision && !isLate && lastSeenAtMs > timeMs + SKEW_MS_MAX,
  );
  if (contradiction !== undefined) {
    throw unknownStateError(
      `a clock was wrong during the backup: the earlier ${describePoint(pointOfSegment(contradiction))} is dated after ${describePoint(floor)}; restore by revision instead`,
    );
  }

  const ahead = later.filter(({ last }) => last > floor.revision);
  const next = ahead.filter(({ first, isLate }) => first <= floor.revision + 1n && !isLate);
  const readable = next.find(({ keyId }) => mayDecrypt(keyIds, keyId));
  const isConfirmed = [...history.snapshots.map(pointOfSnapshot), ...(confirmed ? [confirmed] : [])].some(
    (each) => each.revision === floor.revision && each.timeMs >= timeMs,
  );
  // The listing offers the last change at its own time.
  if (readable === undefined && (isConfirmed || floor.timeMs === timeMs)) {
    return { floor: floor.revision, segment: undefined };
  }
  if (next.length === 0) {
    throw unknownStateError(outageText(history, floor, ahead[0]));
  }
  return { floor: floor.revision, segment: readable ?? next[0] };
}

function outageText(history: RevisionHistory, floor: Point, next: Segment | undefined): string {
  const outage =
    next !== undefined && next.first <= floor.revision + 1n
      ? outagesOf(history).find(({ before }) => before.revision >= next.last)?.before
      : undefined;
  const end =
    outage ?? history.snapshots.map(pointOfSnapshot).find(({ revision }) => revision > floor.revision);
  return end === undefined
    ? `the continuous backup has no later changes: the archive ends at ${describePoint(floor)}; restore revision ${floor.revision}`
    : `the continuous backup was not running between ${describePoint(floor)} and ${describePoint(end)}; restore either the first or the second of these two revisions`;
}
