/** Selects the history to restore from. Fails instead of guessing if the request is ambiguous. */

import { lineagesOf, ownLineageOf, supersedes } from './backup-history-lineage.ts';
import type { RevisionHistory } from './backup-revision-history.ts';
import {
  describeHistory,
  endMsOf,
  newestRevisionOf,
  purposeOf,
  startMsOf,
} from './backup-revision-history.ts';
import { HistoryAmbiguousError, NoBackupError, PointMissingError } from './catalog-errors.ts';
import { SKEW_MS_MAX } from './segment-runs.ts';

/** The state to restore. */
export type RestoreTarget =
  | { readonly kind: 'latest' }
  | { readonly kind: 'revision'; readonly revision: bigint }
  | { readonly kind: 'time'; readonly timeMs: number };

export type HistoryRequest = {
  /** Where the histories were read, for messages. */
  readonly place: string;
  readonly target: RestoreTarget;
  /** The ID of the history that the user selected. */
  readonly history?: string | undefined;
  /** If set, the histories of other clusters are ignored. */
  readonly clusterUid?: string | undefined;
  /** The history and the revision that the archive last reported, and when it last saw that history's cluster. */
  readonly archived?:
    | { readonly history: string; readonly revision: number; readonly timeMs?: number }
    | undefined;
};

const LISTED_MAX = 8;

/** @throws NoBackupError, PointMissingError, HistoryAmbiguousError */
export function selectHistory(all: readonly RevisionHistory[], selection: HistoryRequest): RevisionHistory {
  const { place, target } = selection;
  const histories = candidateHistories(all, selection);
  if (histories.length === 0) {
    throw new NoBackupError(`${place} holds no complete backup`);
  }

  const begun = histories.filter((history) => hasStarted(history, target));
  // A restore that was cancelled must not change what the next restore selects.
  const regular = begun.filter((each) => target.kind === 'revision' || !hasOnlySafetyBackups(each));
  const started = regular.length > 0 ? regular : begun;
  if (started.length === 0) {
    throw new PointMissingError(
      `there is no backup from before ${describeTarget(target)}; the backup store holds ${listOf(histories)}`,
    );
  }

  const lineages = lineagesOf(all);
  const matching = started.filter(
    (history) =>
      (target.kind === 'revision' && target.revision <= newestRevisionOf(history)) ||
      !started.some((other) => supersedes(lineages, other, history)),
  );

  const living = started.find(({ id }) => target.kind === 'latest' && id === selection.archived?.history);
  const seenAtMs = (selection.archived?.timeMs ?? 0) - SKEW_MS_MAX;
  // The archive knows which history of its own cluster lives. A re-created cluster still needs the user's choice.
  const isAlive =
    living !== undefined &&
    lineages.some((lineage) => [living, ...matching].every((each) => lineage.includes(each))) &&
    (matching.includes(living) || matching.every((each) => endMsOf(each) < seenAtMs));
  if (isAlive) {
    return living;
  }

  const [only, second] = matching;
  if (only === undefined || second !== undefined) {
    throw new HistoryAmbiguousError(
      `several backup histories in ${place} match ${describeTarget(target)}; select one of these: ${listOf(only === undefined ? started : matching)}`,
    );
  }
  return only;
}

function candidateHistories(
  all: readonly RevisionHistory[],
  { place, history, clusterUid }: HistoryRequest,
): readonly RevisionHistory[] {
  const stored = all.filter(({ snapshots }) => snapshots.length > 0);
  if (history === undefined) {
    return clusterUid === undefined ? stored : ownLineageOf(stored, { uid: clusterUid });
  }
  const named = stored.filter(({ id }) => id === history.toLowerCase());
  if (named.length === 0 && stored.length > 0) {
    throw new NoBackupError(`${place} has no backup history ${history}; it holds ${listOf(stored)}`);
  }
  return named;
}

function hasOnlySafetyBackups({ snapshots, segments }: RevisionHistory): boolean {
  return segments.length === 0 && snapshots.every((each) => purposeOf(each) === 'Safety');
}

function hasStarted(history: RevisionHistory, target: RestoreTarget): boolean {
  return target.kind === 'revision'
    ? history.snapshots.some(({ revision }) => revision <= target.revision)
    : target.kind === 'latest' ||
        startMsOf(history) <= target.timeMs ||
        history.snapshots.some(({ takenAtMs }) => takenAtMs <= target.timeMs);
}

function listOf(histories: readonly RevisionHistory[]): string {
  const newest = histories.toSorted((a, b) => endMsOf(b) - endMsOf(a));
  const more = newest.length > LISTED_MAX ? [`and ${newest.length - LISTED_MAX} older ones`] : [];
  return [...newest.slice(0, LISTED_MAX).map(describeHistory), ...more].join('; ');
}

export function describeTarget(target: RestoreTarget): string {
  switch (target.kind) {
    case 'latest':
      return 'the latest state';
    case 'revision':
      return `revision ${target.revision}`;
    case 'time':
      return new Date(target.timeMs).toISOString();
  }
}
