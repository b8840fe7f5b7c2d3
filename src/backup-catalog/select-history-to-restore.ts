/**
 * Selects the history to restore from, for the operator, the chart, the plugin and restore tests. Fails instead of
 * guessing if the request is ambiguous.
 */

import { REVISION_MARGIN } from '../model/restore-revision-bump.ts';
import {
  createdAtMsOf,
  currentSinceMsOf,
  isEmpty,
  isSameCluster,
  predecessorsOf,
  Successions,
} from './backup-history-lineage.ts';
import type { RevisionHistory } from './backup-revision-history.ts';
import { describeHistory, endMsOf, newestRevisionOf, purposeOf } from './backup-revision-history.ts';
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
  /** The cluster of the schedule that is restored. Its copies and other clusters of its name do not count. */
  readonly clusterUid?: string | undefined;
  /** If set, not even an earlier cluster of that name counts. */
  readonly ignoresPredecessor?: boolean | undefined;
  /** The history and the revision that the archive last reported, and when it last saw that history's cluster. */
  readonly archived?:
    | { readonly history: string; readonly revision: number; readonly timeMs?: number }
    | undefined;
  /** What the user types to repeat the request for one history, up to the ID of that history. */
  readonly selectWith?: string | undefined;
};

type Histories = readonly RevisionHistory[];

/** The histories that a request can mean. */
type Scope = {
  readonly histories: Histories;
  readonly successions: Successions;
  /** The histories that the cluster of the schedule has stored. */
  readonly own: Histories;
  /** Returns until when a history was the current one. */
  readonly untilMsOf: (history: RevisionHistory) => number;
};

/** A status message has space for this many candidates. */
const LISTED_MAX = 4;

/** @throws NoBackupError, PointMissingError, HistoryAmbiguousError */
export function selectHistory(all: Histories, request: HistoryRequest): RevisionHistory {
  const { place, target } = request;
  const stored = all.filter(({ snapshots }) => snapshots.length > 0);
  const scope = scopeOf(stored, request);
  if (scope.histories.length === 0) {
    throw new NoBackupError(`${place} holds no complete backup`);
  }

  const matching = request.history === undefined ? matchesOf(scope, request) : namedIn(stored, request);
  const [only, second] = matching;
  if (only === undefined) {
    throw new PointMissingError(
      `there is no backup from before ${describeTarget(target)} of the backup history that was current then; the backup store holds ${listOf(scope.histories, request)}`,
    );
  }
  if (second !== undefined) {
    throw new HistoryAmbiguousError(
      `several backup histories in ${place} match ${describeTarget(target)}; select one of these: ${listOf(matching, request)}`,
    );
  }
  if (request.history === undefined) {
    refuseSuperseded(only, scope, request);
  }
  return only;
}

function namedIn(stored: Histories, request: HistoryRequest): Histories {
  const { place, history = '' } = request;
  const named = stored.filter(({ id }) => id === history.toLowerCase());
  if (named.length === 0) {
    throw new NoBackupError(`${place} has no backup history ${history}; it holds ${listOf(stored, request)}`);
  }
  return named;
}

/** A schedule means its own chain of histories, and a directory means all of its histories. */
function scopeOf(stored: Histories, request: HistoryRequest): Scope {
  const successions = new Successions(stored);
  // A restore that was cancelled must not change what the next restore selects.
  const regular = preferring(
    stored,
    (each) => request.target.kind !== 'latest' || !hasOnlySafetyBackups(each),
  );
  const own = ownIn(regular, request);

  const isOwnChain =
    request.ignoresPredecessor || (own.length > 0 && predecessorsOf(regular, own).length === 0);
  if (!isOwnChain || request.history !== undefined) {
    // A cluster that was re-created empty can mean itself or its predecessor. Other empty clusters are never meant.
    const histories = preferring(regular, (each) => !isEmpty(each) || own.includes(each));
    return { histories, successions, own, untilMsOf: (each) => successions.replacedAtMs(each, histories) };
  }

  const chain = successions.withEarlier(successions.withLater(own)).filter((each) => regular.includes(each));
  const sources = sourcesOf(chain, regular, successions);
  const histories = preferring([...chain, ...sources], (each) => !isEmpty(each));
  const untilMsOf = (each: RevisionHistory): number => {
    const heirs = [
      ...chain.filter((other) => histories.includes(other)),
      ...sources.filter(({ parent }) => parent === each.id),
    ];
    const copiedAtMs = sources.includes(each) ? copiedAtMsOf(each, heirs) : Infinity;
    return Math.min(copiedAtMs, successions.replacedAtMs(each, histories));
  };
  return { histories, successions, own, untilMsOf };
}

/** Returns when the first of `heirs` was created. If that is unknown, `source` counts only up to its last backup. */
function copiedAtMsOf(source: RevisionHistory, heirs: Histories): number {
  const createdAtMs = Math.min(...heirs.map(createdAtMsOf));
  return Math.min(
    createdAtMs === Infinity ? endMsOf(source) + 1 : createdAtMs,
    ...heirs.map(currentSinceMsOf),
  );
}

/** An archive also knows the history of a cluster that has adopted its volumes, and has taken no snapshot yet. */
function ownIn(histories: Histories, { clusterUid, archived }: HistoryRequest): Histories {
  const own = histories.filter(
    ({ clusterUids }) => clusterUid !== undefined && clusterUids.includes(clusterUid),
  );
  const living = histories.find(({ id }) => id === archived?.history);
  return own.length > 0 || living === undefined
    ? own
    : histories.filter((each) => isSameCluster(each, living));
}

/** Returns the histories of other clusters that the data of `chain` was restored from. They are its past. */
function sourcesOf(chain: Histories, all: Histories, successions: Successions): Histories {
  const found = new Set(chain);
  for (const { parent } of found) {
    for (const source of successions.withEarlier(all.filter(({ id }) => id === parent))) {
      found.add(source);
    }
  }
  return all.filter((each) => found.has(each) && !chain.includes(each));
}

function matchesOf(scope: Scope, request: HistoryRequest): Histories {
  const { histories, untilMsOf } = scope;
  const { target } = request;
  switch (target.kind) {
    case 'latest':
      return latestOf(scope, request);
    case 'time':
      return histories.filter(
        (each) => currentSinceMsOf(each) <= target.timeMs && target.timeMs < untilMsOf(each),
      );
    case 'revision':
      return holdersOf(scope, target.revision);
  }
}

function latestOf({ histories, own, untilMsOf }: Scope, { archived }: HistoryRequest): Histories {
  const unreplaced = histories.filter((each) => untilMsOf(each) === Infinity);

  // After the volumes went back to before a restore, the archive knows which history of its cluster lives.
  const living = own.find(({ id }) => id === archived?.history);
  const seenAtMs = Math.max(living ? endMsOf(living) : 0, (archived?.timeMs ?? 0) - SKEW_MS_MAX);
  if (
    living &&
    unreplaced.every((each) => each === living || (own.includes(each) && endMsOf(each) < seenAtMs))
  ) {
    return [living];
  }
  return unreplaced.length > 0 ? unreplaced : histories;
}

/**
 * Returns the histories that have a revision, or else the nearest one. An unrelated cluster with similar revisions also
 * matches, because the backup with its revision can have expired or be missing in a replica.
 */
function holdersOf({ histories, successions }: Scope, revision: bigint): Histories {
  const firstOf = ({ snapshots }: RevisionHistory): number => snapshots[0]?.revision ?? 0;
  const isWithin = (history: RevisionHistory, margin: number): boolean =>
    firstOf(history) - margin <= revision && revision <= newestRevisionOf(history) + BigInt(margin);

  const holders = histories.filter((each) => isWithin(each, 0));
  if (holders.length === 0) {
    const begun = histories.filter((each) => firstOf(each) <= revision);
    return begun.toSorted((a, b) => firstOf(a) - firstOf(b)).slice(-1);
  }
  // Each restore raises the revision by at least the margin.
  const related = successions.withEarlier(successions.withLater(holders));
  const rivals = histories.filter((each) => !related.includes(each) && isWithin(each, REVISION_MARGIN - 1));
  return [...holders, ...rivals];
}

/** The successor has newer data, but its backups can be in another directory or store. */
function refuseSuperseded(selected: RevisionHistory, scope: Scope, request: HistoryRequest): void {
  const { histories, successions, own } = scope;
  const { target } = request;
  // An old cluster that recovers before it reads the mark gets a new cluster ID, but is still superseded.
  const chain = own.includes(selected) ? [selected] : successions.withEarlier([selected]);
  const { id, takeover } =
    chain.find((each) => each.takeover !== undefined && !successions.hasTakenOver(each, histories)) ?? {};
  if (takeover !== undefined && !(target.kind === 'time' && target.timeMs < Date.parse(takeover.time))) {
    throw new HistoryAmbiguousError(
      `a restore took over from the backup history ${id} at ${takeover.time}, and this directory has no backups of the cluster that it created. Restore from the directory or bucket of that cluster, or accept the loss of its writes by selecting the history ${listOf([selected], request)}`,
    );
  }
}

/** Returns a sentence about the newer history that a request for `history` passes over, if there is one. */
export function describeSuccessor(all: Histories, history: RevisionHistory): string | undefined {
  const successor = new Successions(all).successorOf(history);
  if (successor !== undefined) {
    return `The selected backup history ${history.id} was replaced, and the newer data of ${describeHistory(successor)} is not restored.`;
  }
  return (
    history.takeover &&
    `A restore took over from the selected backup history ${history.id} at ${history.takeover.time}, and the writes of the cluster that it created are not restored.`
  );
}

/** Returns the histories that satisfy `isPreferred`, or all if none does. */
function preferring(histories: Histories, isPreferred: (history: RevisionHistory) => boolean): Histories {
  return histories.some(isPreferred) ? histories.filter(isPreferred) : histories;
}

function hasOnlySafetyBackups({ snapshots, segments }: RevisionHistory): boolean {
  return segments.length === 0 && snapshots.every((each) => purposeOf(each) === 'Safety');
}

function listOf(histories: Histories, { selectWith }: HistoryRequest): string {
  const newest = histories.toSorted((a, b) => endMsOf(b) - endMsOf(a));
  const listed = newest
    .slice(0, LISTED_MAX)
    .map((each) => `${describeHistory(each)}${selectWith ? ` with \`${selectWith}${each.id}\`` : ''}`);
  const more = newest.length > LISTED_MAX ? [`and ${newest.length - LISTED_MAX} older ones`] : [];
  return [...listed, ...more].join('; ');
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
