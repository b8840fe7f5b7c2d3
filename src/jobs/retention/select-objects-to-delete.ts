/**
 * Decides what a schedule can delete. A schedule never deletes another cluster's objects, or the last restore point of
 * a history.
 */

import { type ClusterIdentity, ownHistoriesOf } from '../../backup-catalog/backup-history-lineage.ts';
import {
  isUsable,
  purposeOf,
  type RevisionHistory,
  type UsableSnapshot,
} from '../../backup-catalog/backup-revision-history.ts';
import type { Catalog } from '../../backup-catalog/list-stored-backups.ts';
import { rangesOf } from '../../backup-catalog/restorable-ranges.ts';

/** The schedule that applies retention, or an on-demand backup, which only removes leftovers. */
export type RetentionOwner = ClusterIdentity & { readonly schedule: string | null };

export type ChangesPolicy = { readonly changesMaxAgeMs?: number | undefined };

/** An upload takes six hours at most. */
export const LEFTOVER_AGE_MS = 24 * 3_600_000;

/** Returns the snapshots that the policy no longer keeps. */
export function expiredSnapshots(
  catalog: Catalog,
  owner: RetentionOwner,
  policy: RetentionPolicy,
  nowMs: number,
): readonly UsableSnapshot[] {
  const isOwn = ({ schedule, manifest }: UsableSnapshot): boolean =>
    schedule === owner.schedule && manifest.cluster.uid === owner.uid;
  // The volumes can have gone back to an earlier generation, whose backups are then the newest.
  const lineage = ownHistoriesOf(catalog.histories, owner).toSorted(
    (a, b) => Number(a.clusterId === owner.clusterId) - Number(b.clusterId === owner.clusterId),
  );
  const ownOf = ({ snapshots }: RevisionHistory): readonly UsableSnapshot[] =>
    snapshots.filter(isUsable).filter(isOwn);
  const needed = new Set(
    lineage.flatMap((history) => [ownOf(history).at(-1), rangesOf(history).at(-1)?.base]),
  );
  // A backup with a future timestamp must not displace the backup of a real day or week.
  const newestFirst = lineage
    .flatMap(ownOf)
    .toReversed()
    .map((snapshot) => ({ snapshot, takenAtMs: Math.min(snapshot.takenAtMs, snapshot.storedAtMs) }));
  const expire = (backups: typeof newestFirst) =>
    expiredBackups(backups, policy, agreedNowMs(catalog, nowMs));
  const runs = newestFirst.filter(({ snapshot }) => !snapshot.manifest.isBase);
  const expiredRuns = new Set(expire(runs));

  // A snapshot with which an archive started displaces no run. It stays as long as a run in its place would, or while
  // it is between runs that stay, unless an earlier snapshot leads to it.
  const starts = new Set(lineage.flatMap(rangesOf).map(({ start }) => start));
  const isExpiredBase = (base: (typeof newestFirst)[number], position: number): boolean => {
    const newer = newestFirst.slice(0, position).filter(({ snapshot }) => !snapshot.manifest.isBase);
    const isAfterKeptRun = runs.slice(newer.length).some((run) => !expiredRuns.has(run));
    return !starts.has(base.snapshot) || (!isAfterKeptRun && expire([...newer, base]).includes(base));
  };

  return newestFirst
    .filter((each, position) =>
      each.snapshot.manifest.isBase ? isExpiredBase(each, position) : expiredRuns.has(each),
    )
    .map(({ snapshot }) => snapshot)
    .filter((snapshot) => !needed.has(snapshot));
}

/**
 * Returns the revision up to which the changes of a history can be deleted: that of its oldest backup, whichever
 * EtcdBackup took it, or that of the snapshot from which the changes of the last `changesMaxAgeMs` are replayed.
 */
export function changesFloorOf(
  catalog: Catalog,
  history: RevisionHistory,
  owner: RetentionOwner,
  { changesMaxAgeMs = Infinity }: ChangesPolicy,
  nowMs: number,
): bigint {
  if (owner.schedule === null || !history.clusterUids.includes(owner.uid)) {
    return 0n;
  }
  const { snapshots } = history;
  const oldest = snapshots.find((each) => purposeOf(each) !== 'Interim') ?? snapshots[0];
  const expired = snapshots
    .filter(isUsable)
    .filter((each) => each.schedule === owner.schedule || isInterimOf(owner, each))
    // A snapshot counts as old only if both clocks agree.
    .findLast(
      (each) => agreedNowMs(catalog, nowMs) - Math.max(each.takenAtMs, each.storedAtMs) > changesMaxAgeMs,
    );
  const needed = rangesOf(history).at(-1)?.base.revision ?? 0;
  return BigInt(Math.min(needed, Math.max(oldest?.revision ?? 0, expired?.revision ?? 0)));
}

/** Recent points are the most likely to be restored, so they get the shortest replays. */
const INTERIM_POLICY = { keep: { hourly: 4 } };
const NEWEST_INTERIM_KEPT = 2;

function isInterimOf({ schedule }: RetentionOwner, { manifest }: UsableSnapshot): boolean {
  return manifest.purpose === 'Interim' && manifest.takenBy?.name === (schedule ?? undefined);
}

/** Returns the interim snapshots that only shorten a replay, because an earlier snapshot leads to them. */
export function dispensableInterimSnapshots(history: RevisionHistory): readonly UsableSnapshot[] {
  const ranges = rangesOf(history);
  return history.snapshots
    .filter(isUsable)
    .filter(
      ({ manifest, revision }) =>
        manifest.purpose === 'Interim' && ranges.every(({ first }) => first.revision !== BigInt(revision)),
    );
}

/** Returns the interim snapshots that precede the kept changes, and the dispensable ones that are not recent. */
export function obsoleteInterimSnapshots(
  history: RevisionHistory,
  owner: RetentionOwner,
  floor: bigint,
): readonly UsableSnapshot[] {
  const own = history.snapshots
    .filter(isUsable)
    .filter((each) => isInterimOf(owner, each) && each.manifest.cluster.uid === owner.uid)
    .toReversed();
  const isReplaced = owner.clusterId !== undefined && owner.clusterId !== history.clusterId;
  const old = isReplaced
    ? own
    : expiredBackups(own, INTERIM_POLICY, 0).filter((each) => own.indexOf(each) >= NEWEST_INTERIM_KEPT);
  const dispensable = dispensableInterimSnapshots(history);
  return own.filter(
    (each) =>
      each.revision < floor || (each.revision > floor && old.includes(each) && dispensable.includes(each)),
  );
}

/** Returns the data of this cluster's snapshots that never got a manifest. */
export function leftoversOf(catalog: Catalog, owner: RetentionOwner, nowMs: number): readonly string[] {
  const own = catalog.histories.filter(({ clusterUids }) => clusterUids.includes(owner.uid));
  return catalog.unfinished
    .filter(({ clusterId }) => own.some((history) => history.clusterId === clusterId))
    .filter(({ modifiedAtMs }) => agreedNowMs(catalog, nowMs) - modifiedAtMs > LEFTOVER_AGE_MS)
    .map(({ name }) => name);
}

/**
 * Returns the earlier of the local time and the store's time, so that an object expires only if both clocks agree. The
 * store's time is known because retention runs right after a write.
 */
function agreedNowMs({ lastWriteMs }: Catalog, nowMs: number): number {
  return Math.min(nowMs, lastWriteMs);
}

/** The retention settings of the spec, with durations in milliseconds. An undefined setting deletes nothing. */
export type RetentionPolicy = {
  readonly maxBackups?: number | undefined;
  readonly maxAgeMs?: number | undefined;
  /**
   * For how many of the most recent hours, days, weeks and months the last backup is kept. All other backups expire.
   * A value without any count is treated as not set.
   */
  readonly keep?: PeriodCounts | undefined;
};

type PeriodCounts = { readonly [period in Period]?: number | undefined };

type Period = 'hourly' | 'daily' | 'weekly' | 'monthly';

type Dated = { readonly takenAtMs: number };

/** Returns the backups that can be deleted. `backups` is sorted newest first, and the newest backup is always kept. */
export function expiredBackups<B extends Dated>(
  backups: readonly B[],
  { maxBackups, maxAgeMs, keep }: RetentionPolicy,
  nowMs: number,
): readonly B[] {
  const [newest, ...older] = backups;
  if (newest === undefined) {
    return [];
  }
  const hasCounts = keep !== undefined && Object.values(keep).some((count = 0) => count > 0);
  const retained = hasCounts ? new Set(lastOfPeriods([newest, ...older], keep)) : undefined;
  return older.filter(
    (backup, index) =>
      // The newest backup also counts toward the limit.
      (maxBackups !== undefined && index + 1 >= maxBackups) ||
      (maxAgeMs !== undefined && nowMs - backup.takenAtMs > maxAgeMs) ||
      (retained !== undefined && !retained.has(backup)),
  );
}

/** Returns the last backup of each retained period. `backups` is sorted newest first, so that is the first match. */
function lastOfPeriods<B extends Dated>(backups: readonly B[], keep: PeriodCounts): readonly B[] {
  return Object.entries(keep).flatMap(([period, count = 0]) => {
    const seen = new Map<string, B>();
    for (const backup of backups) {
      const key = PERIOD_OF[period as Period](new Date(backup.takenAtMs));
      if (!seen.has(key) && seen.size < count) {
        seen.set(key, backup);
      }
    }
    return [...seen.values()];
  });
}

const DAY_MS = 86_400_000;

/** Functions that return a key for the UTC period that contains a time. */
const PERIOD_OF: Readonly<Record<Period, (date: Date) => string>> = {
  hourly: (date) => date.toISOString().slice(0, 'YYYY-MM-DDTHH'.length),
  daily: (date) => date.toISOString().slice(0, 'YYYY-MM-DD'.length),
  // Weeks begin on Monday, and 1970 began on a Thursday.
  weekly: (date) => String(Math.floor((date.getTime() / DAY_MS + 3) / 7)),
  monthly: (date) => date.toISOString().slice(0, 'YYYY-MM'.length),
};
