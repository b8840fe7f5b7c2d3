/** Decides from the catalog which snapshot and changes a restore uses. */

import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import type { History } from '../../backup-catalog/backup-revision-history.ts';
import {
  describeHistory,
  isUsable,
  keyIdOf,
  mayDecrypt,
  newestRevisionOf,
} from '../../backup-catalog/backup-revision-history.ts';
import type { Route } from '../../backup-catalog/find-backups-for-revision.ts';
import { routesTo } from '../../backup-catalog/find-backups-for-revision.ts';
import { locateTime } from '../../backup-catalog/find-revision-at-time.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { NoBackupError } from '../../backup-catalog/read-backup-manifest.ts';
import type { RestoreTarget } from '../../backup-catalog/select-history-to-restore.ts';
import {
  describeTarget,
  PointMissingError,
  selectHistory,
} from '../../backup-catalog/select-history-to-restore.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import { keyIdsOf } from '../backup-format/encryption-keys.ts';
import { readChanges } from '../continuous-backup/read-stored-changes.ts';

export type RestoreSourcePlan = {
  readonly history: History;
  readonly revision: bigint;
  /** If false, a snapshot that contains a few more revisions than its name states is acceptable. */
  readonly isExact: boolean;
  readonly routes: readonly Route[];
};

type SourceDeps = { readonly store: BackupStore; readonly key: BackupKey | undefined };

type FolderPick = Extract<BackupPick, { readonly kind: 'newest' }>;

/** @throws NoBackupError, HistoryAmbiguousError, PointMissingError, BackupKeyError, StoreError */
export async function planSource(
  deps: SourceDeps,
  pick: FolderPick,
  nowMs: number,
  signal: AbortSignal,
): Promise<RestoreSourcePlan> {
  const { store, key } = deps;
  const { histories } = await readCatalog(store, pick.folder, signal);
  const target = targetOf(pick, nowMs);
  const place = `${store.place}${pick.folder}`;
  const history = selectHistory(histories, { ...pick, place, target });
  const keyIds = keyIdsOf(key);
  const revision = history.isContinuous
    ? await archivedRevision(deps, history, pick, target, signal)
    : snapshotRevision(history, pick, target, place);
  const { archived } = pick;
  // If the store contradicts the archive's status, objects were lost or the path is wrong.
  const isContradicted =
    archived !== undefined &&
    (archived.history === history.id
      ? revision < archived.revision
      : pick.history === undefined && !histories.some(({ id }) => id === archived.history));
  if (target.kind === 'latest' && isContradicted) {
    throw new PointMissingError(
      `the continuous backup reported that it stored revision ${archived.revision} of backup history ${archived.history}, but ${place} only reaches revision ${revision} of history ${history.id}; to accept the loss of the later changes, restore revision ${revision}`,
    );
  }
  const isExact = history.isContinuous && target.kind !== 'latest';
  return { history, revision, isExact, routes: routesTo(history, revision, keyIds) };
}

/** Returns the restore target. A time in the future selects the latest state. */
function targetOf({ untilMs, untilRevision }: FolderPick, nowMs: number): RestoreTarget {
  if (untilRevision !== undefined) {
    return { kind: 'revision', revision: BigInt(untilRevision) };
  }
  return untilMs === undefined || untilMs > nowMs ? { kind: 'latest' } : { kind: 'time', timeMs: untilMs };
}

/** Returns the revision of the newest snapshot at or before the target, for a history without archived changes. */
function snapshotRevision(
  history: History,
  { schedule }: FolderPick,
  target: RestoreTarget,
  place: string,
): bigint {
  const newest = history.snapshots.findLast(
    (each) =>
      (schedule === undefined || each.schedule === schedule) &&
      (target.kind !== 'revision' || each.revision <= target.revision) &&
      (target.kind !== 'time' || each.takenAtMs <= target.timeMs),
  );
  if (newest === undefined) {
    throw new NoBackupError(
      `backup history ${describeHistory(history)} has no backup of the schedule ${schedule} for ${describeTarget(target)}; restore from the path ${place}, or select an older history`,
    );
  }
  return BigInt(newest.revision);
}

async function archivedRevision(
  deps: SourceDeps,
  history: History,
  pick: FolderPick,
  target: RestoreTarget,
  signal: AbortSignal,
): Promise<bigint> {
  const keyIds = keyIdsOf(deps.key);
  if (target.kind !== 'time') {
    return target.kind === 'revision' ? target.revision : latestRevision(history, pick.schedule, keyIds);
  }
  const { history: id, revision = 0, timeMs } = pick.archived ?? {};
  const confirmed =
    id === history.id && timeMs !== undefined ? { revision: BigInt(revision), timeMs } : undefined;
  const { floor, segment } = locateTime(history, target.timeMs, { keyIds, confirmed });
  let reached = floor;
  for await (const change of readChanges(deps, history.clusterId, segment ? [segment] : [], floor, signal)) {
    if (change.seenAtMs > target.timeMs) {
      break;
    }
    reached = change.revision;
  }
  return reached;
}

/**
 * Returns the newest revision to restore. Objects that another EtcdBackup encrypted with a different key do not block
 * the restore of a schedule.
 */
function latestRevision(history: History, schedule: string | undefined, keyIds: readonly string[]): bigint {
  if (schedule === undefined) {
    return newestRevisionOf(history);
  }
  const snapshots = history.snapshots.filter(
    (each) => each.schedule === schedule || (isUsable(each) && mayDecrypt(keyIds, keyIdOf(each))),
  );
  const ownKeys = snapshots.filter(isUsable).flatMap((each) => keyIdOf(each) ?? []);
  const segments = history.segments.filter(({ keyId }) => mayDecrypt([...keyIds, ...ownKeys], keyId));
  return newestRevisionOf({ snapshots, segments }) || newestRevisionOf(history);
}
