/** Reads from the store what the selection of a restore point needs. */

import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { BACKUP_EXTENSIONS } from '../../backup-catalog/backup-names.ts';
import type { RevisionHistory } from '../../backup-catalog/backup-revision-history.ts';
import { NoBackupError, PointMissingError } from '../../backup-catalog/catalog-errors.ts';
import { findRevisionAtTime, runsAt } from '../../backup-catalog/find-revision-at-time.ts';
import { isBackupObject } from '../../backup-catalog/list-histories.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { expandRun } from '../../backup-catalog/segment-runs.ts';
import { describeSuccessor, type RestoreTarget } from '../../backup-catalog/select-history-to-restore.ts';
import {
  findPinnedPoint,
  type RestorePoint,
  selectRestorePoint,
} from '../../backup-catalog/select-restore-point.ts';
import type { RecordedSelection } from '../../model/restore-progress-record.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import { type KeyedStore, keyIdsOf } from '../backup-format/encryption.ts';
import { readChanges } from '../continuous-backup/read-stored-changes.ts';

export type RestoreSourcePlan = RestorePoint & {
  /** If false, a snapshot of layout 1 or 2 that contains a few more revisions than its manifest states is acceptable. */
  readonly isExact: boolean;
};

type SourceDeps = KeyedStore & {
  /** What an earlier attempt of this restore selected. */
  readonly pinned?: RecordedSelection | undefined;
  readonly selectWith?: string | undefined;
};

type FolderPick = Extract<BackupPick, { readonly kind: 'newest' }>;

/** @throws NoBackupError, HistoryAmbiguousError, PointMissingError, BackupKeyError, StoreError */
export async function chooseSnapshotAndChanges(
  deps: SourceDeps,
  pick: FolderPick,
  nowMs: number,
  signal: AbortSignal,
): Promise<RestoreSourcePlan> {
  const { store, key, pinned, selectWith } = deps;
  const target = targetOf(pick);
  if (target.kind === 'time' && target.timeMs > nowMs && pinned === undefined) {
    throw new PointMissingError(
      `${new Date(target.timeMs).toISOString()} is in the future, because it is now ${new Date(nowMs).toISOString()}; a time that ends with Z is in UTC, so write a local time with its offset, such as +02:00, or omit the time to restore the latest state`,
    );
  }
  const { histories } = await readCatalog(store, pick.folder, signal);
  const request = {
    ...pick,
    place: `${store.place}${pick.folder}`,
    target,
    keyIds: keyIdsOf(key),
    selectWith,
  };
  const point =
    pinned === undefined
      ? await selectRestorePoint(histories, request, (history, timeMs) =>
          revisionAt(deps, history, pick, timeMs, signal),
        )
      : findPinnedPoint(histories, pinned, request);

  const successor =
    pick.history !== undefined && target.kind === 'latest' && describeSuccessor(histories, point.history);
  const remark = [successor, point.remark].filter(Boolean).join(' ') || undefined;
  return { ...point, remark, isExact: point.history.isContinuous && target.kind !== 'latest' };
}

function targetOf({ untilMs, untilRevision }: FolderPick): RestoreTarget {
  if (untilRevision !== undefined) {
    return { kind: 'revision', revision: BigInt(untilRevision) };
  }
  return untilMs === undefined ? { kind: 'latest' } : { kind: 'time', timeMs: untilMs };
}

async function revisionAt(
  deps: SourceDeps,
  history: RevisionHistory,
  { archived }: FolderPick,
  timeMs: number,
  signal: AbortSignal,
): Promise<bigint> {
  const runs = runsAt(history, timeMs);
  const objects = await Promise.all(runs.map((run) => expandRun(deps.store, run, signal)));
  const segments = [...history.segments.filter((each) => !runs.includes(each)), ...objects.flat()].toSorted(
    (a, b) => Number(a.first - b.first),
  );
  const confirmed =
    archived?.history === history.id && archived.timeMs !== undefined
      ? { revision: BigInt(archived.revision), timeMs: archived.timeMs }
      : undefined;
  const { floor, segment } = findRevisionAtTime({ ...history, segments }, timeMs, {
    keyIds: keyIdsOf(deps.key),
    confirmed,
  });
  let reached = floor;
  for await (const change of readChanges(deps, history.clusterId, segment ? [segment] : [], floor, signal)) {
    if (change.seenAtMs > timeMs) {
      break;
    }
    reached = change.revision;
  }
  return reached;
}

/**
 * Accepts the path of a backup in every form that a user might copy: as shown in the status, relative, or as a
 * directory. Returns `pick` with a path relative to the store. A directory selects the newest backup in that directory.
 */
export async function resolveBackupPath(
  store: BackupStoreClient,
  pick: BackupPick,
  signal: AbortSignal,
): Promise<BackupPick> {
  if (pick.kind === 'newest') {
    return { ...pick, folder: asFolder(relativePath(store, pick.folder)) };
  }
  const name = relativePath(store, pick.name);
  return !BACKUP_EXTENSIONS.test(name) && (await holdsBackups(store, asFolder(name), signal))
    ? {
        kind: 'newest',
        folder: asFolder(name),
        ...(pick.history === undefined ? {} : { history: pick.history }),
      }
    : { ...pick, name };
}

function relativePath({ place }: BackupStoreClient, path: string): string {
  if (asFolder(path).startsWith(place)) {
    return path.slice(place.length);
  }
  if (/^(\w+:\/)?\//.test(path)) {
    throw new NoBackupError(`${path} is outside the configured backup store ${place}`);
  }
  return path;
}

function asFolder(path: string): string {
  return path === '' || path.endsWith('/') ? path : `${path}/`;
}

async function holdsBackups(store: BackupStoreClient, folder: string, signal: AbortSignal): Promise<boolean> {
  for await (const { name } of store.list(folder, signal)) {
    if (isBackupObject(name)) {
      return true;
    }
  }
  return false;
}
