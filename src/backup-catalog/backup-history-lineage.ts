/** Relates the histories in a store to each other, by what their manifests and the takeover marks record. */

import type { Replacement } from '../model/restore-progress-record.ts';
import type { RevisionHistory } from './backup-revision-history.ts';
import { endMsOf, isUsable, newestRevisionOf, sinceMsOf } from './backup-revision-history.ts';
import { SKEW_MS_MAX } from './segment-runs.ts';

type Histories = readonly RevisionHistory[];

/** `later` has replaced `earlier` through a restore in place, a takeover or a rollback of the volumes. */
type Succession = {
  readonly earlier: RevisionHistory;
  readonly later: RevisionHistory;
  readonly sinceMs: number;
  readonly isTakeover: boolean;
};

/** The successions between the histories of a store. A copy and a re-created cluster replace nothing. */
export class Successions {
  readonly #all: readonly Succession[];

  constructor(histories: Histories) {
    this.#all = [...Map.groupBy(histories, ({ folder }) => folder).values()].flatMap((siblings) =>
      siblings.flatMap((later) => successionsOf(later, siblings)),
    );
  }

  /** Returns when `history` was replaced on the way to one of `histories`, or Infinity. */
  replacedAtMs(history: RevisionHistory, histories: Histories): number {
    const own = this.#all.filter(
      ({ earlier, later }) =>
        earlier === history && this.withLater([later]).some((each) => histories.includes(each)),
    );
    return Math.min(...own.map(({ sinceMs }) => sinceMs));
  }

  /** Returns the last of the histories that have replaced `history`. */
  successorOf(history: RevisionHistory): RevisionHistory | undefined {
    return this.unreplaced(this.withLater([history])).find((each) => each !== history);
  }

  /** Returns whether one of `histories` is, or has replaced, the cluster that took over from `history`. */
  hasTakenOver(history: RevisionHistory, histories: Histories): boolean {
    return this.#all.some(
      ({ earlier, later, isTakeover }) => isTakeover && earlier === history && histories.includes(later),
    );
  }

  /** Returns `histories`, and all histories that they have replaced. */
  withEarlier(histories: Histories): Histories {
    return this.#follow(histories, 'later', 'earlier');
  }

  /** Returns `histories`, and all histories that have replaced them. */
  withLater(histories: Histories): Histories {
    return this.#follow(histories, 'earlier', 'later');
  }

  /** Returns those of `histories` that none of the others has replaced. */
  unreplaced(histories: Histories): Histories {
    return histories.filter((each) => this.replacedAtMs(each, histories) === Infinity);
  }

  #follow(start: Histories, from: 'earlier' | 'later', to: 'earlier' | 'later'): Histories {
    const found = new Set(start);
    for (const history of found) {
      for (const succession of this.#all.filter((each) => each[from] === history)) {
        found.add(succession[to]);
      }
    }
    return [...found];
  }
}

function successionsOf(later: RevisionHistory, siblings: Histories): readonly Succession[] {
  const claims = unrevokedClaimsOf(later, siblings);
  return siblings.flatMap((earlier) => {
    const claim = claims.findLast(({ id }) => id === earlier.clusterId);
    const found =
      claim === undefined
        ? impliedSuccession(earlier, later)
        : { sinceMs: Date.parse(claim.since), isTakeover: claim.isTakeover === true };
    // A cluster that was taken over keeps writing until it reads the mark.
    const isRefuted = earlier.takeover === undefined && outlives(earlier, later);
    return found === undefined || isRefuted ? [] : { earlier, later, ...found };
  });
}

/** Returns what `history` replaces. A revoked takeover also gives up what the old cluster had replaced. */
export function unrevokedClaimsOf(
  { replaces = [] }: RevisionHistory,
  siblings: Histories,
): readonly Replacement[] {
  const isRevoked = ({ id, since, isTakeover }: Replacement): boolean =>
    isTakeover === true &&
    siblings.some(
      (each) => each.clusterId === id && Date.parse(each.revokedUntil ?? '') >= Date.parse(since),
    );
  return replaces.slice(replaces.findLastIndex(isRevoked) + 1);
}

/**
 * Returns a succession that no manifest states: a rollback, or a restore by a release that recorded only generations and
 * marks. Its time is unknown, so `earlier` counts only up to its last backup.
 */
function impliedSuccession(
  earlier: RevisionHistory,
  later: RevisionHistory,
): Pick<Succession, 'sinceMs' | 'isTakeover'> | undefined {
  const sinceMs = Math.min(endMsOf(earlier) + 1, sinceMsOf(later));
  if (earlier.clusterId === later.clusterId) {
    return later.timeline > earlier.timeline ? { sinceMs, isTakeover: false } : undefined;
  }
  if (isSameCluster(earlier, later)) {
    const isUnrecorded = earlier.replaces === undefined || later.replaces === undefined;
    return isUnrecorded && later.generation > earlier.generation ? { sinceMs, isTakeover: false } : undefined;
  }
  const markMs = Date.parse(earlier.takeover?.time ?? '');
  const isRestored = later.parent !== undefined && later.timeline === 1;
  return later.replaces === undefined && isRestored && markMs - SKEW_MS_MAX <= sinceMsOf(later)
    ? { sinceMs: markMs, isTakeover: true }
    : undefined;
}

/** The time between the arrival of a change and its storage, with the default `maxLag` and a slow store. */
const STORING_MS_MAX = 60_000;

/**
 * Returns whether `a` was written after the end of `b`, which happens if the volumes go back to before a restore. The
 * store's clock can refute the clocks of the Pods, unless the objects might be copies with new modification times.
 */
function outlives(a: RevisionHistory, b: RevisionHistory): boolean {
  const isOriginal = [a, b].some((each) => Math.abs(each.storedAtMs - endMsOf(each)) < STORING_MS_MAX);
  return endMsOf(a) > endMsOf(b) && !(isOriginal && a.storedAtMs < b.storedAtMs);
}

/** Returns whether one EtcdCluster has stored both histories. */
export function isSameCluster(a: RevisionHistory, b: RevisionHistory): boolean {
  return a.folder === b.folder && a.clusterUids.some((uid) => b.clusterUids.includes(uid));
}

/** Returns when a history became the current one of its cluster, or else the time of its first snapshot. */
export function currentSinceMsOf(history: RevisionHistory): number {
  const { timeline, replaces } = history;
  if (timeline > 1 || replaces === undefined) {
    return sinceMsOf(history);
  }
  const since = replaces.at(-1)?.since;
  return since === undefined ? Math.min(sinceMsOf(history), createdAtMsOf(history)) : Date.parse(since);
}

/** Returns when the EtcdCluster of a history was created, or Infinity if no manifest says so. */
export function createdAtMsOf({ snapshots }: RevisionHistory): number {
  const createdAt = snapshots.find(isUsable)?.manifest.cluster.createdAt;
  return createdAt === undefined ? Infinity : Date.parse(createdAt);
}

/** Returns whether no client had written to the cluster at its last backup. */
export function isEmpty(history: RevisionHistory): boolean {
  return newestRevisionOf(history) === 1n;
}

/** What a Job knows about its cluster, whether or not that cluster has stored anything yet. */
export type ClusterIdentity = {
  readonly uid: string | null;
  readonly clusterId?: string | undefined;
  /** The history that its data was restored from. */
  readonly parent?: string | undefined;
};

/** Returns the histories of one EtcdCluster, oldest first. */
export function ownHistoriesOf(histories: Histories, { uid, clusterId }: ClusterIdentity): Histories {
  return histories
    .filter((each) => each.clusterUids.includes(uid) || each.clusterId === clusterId)
    .toSorted(byGeneration);
}

export function byGeneration(a: RevisionHistory, b: RevisionHistory): number {
  return a.clusterId === b.clusterId
    ? a.timeline - b.timeline
    : a.generation - b.generation || endMsOf(a) - endMsOf(b);
}

/**
 * Returns the last history of each cluster that had this name before the cluster with the histories `own` was created,
 * newest first. A cluster whose data was restored from another cluster has no predecessor.
 */
export function predecessorsOf(histories: Histories, own: Histories, parent?: string): Histories {
  const parents = [parent, ...own.map((each) => each.parent)];
  const isOwn = (id: string): boolean => own.some((each) => each.id === id || each.clusterId === id);
  if (parents.some((id) => id !== undefined && !isOwn(id))) {
    return [];
  }

  const successions = new Successions(histories);
  const related = successions.withEarlier(successions.withLater(own));
  const startMsOf = (chain: Histories): number => Math.min(...chain.map(sinceMsOf));
  const others = histories.filter(
    (each) => !related.includes(each) && !isEmpty(each) && each.snapshots.some(isUsable),
  );
  return successions
    .unreplaced(others)
    .filter((each) => startMsOf(successions.withEarlier([each])) < startMsOf(own))
    .toSorted((a, b) => endMsOf(b) - endMsOf(a));
}
