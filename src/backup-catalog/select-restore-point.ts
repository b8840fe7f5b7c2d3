/**
 * Decides which history, snapshot and revision a request means. Restores, restore tests and the listing all ask this
 * module, and status messages and the plugin repeat the answer in the listing.
 */

import type { RecordedSelection } from '../model/restore-progress-record.ts';
import { isSameCluster } from './backup-history-lineage.ts';
import {
  describeHistory,
  isUsable,
  keyIdOf,
  mayDecrypt,
  purposeOf,
  type RevisionHistory,
  type StoredSnapshot,
  type UsableSnapshot,
} from './backup-revision-history.ts';
import { BackupKeyError, PointMissingError } from './catalog-errors.ts';
import {
  chainOf,
  describePoint,
  highestOf,
  type Point,
  pointOfSegment,
  pointOfSnapshot,
  rangesOf,
} from './restorable-ranges.ts';
import type { Segment } from './segment-names.ts';
import { describeTarget, type HistoryRequest, selectHistory } from './select-history-to-restore.ts';

export type PointRequest = HistoryRequest & {
  /** The IDs of the available encryption keys. */
  readonly keyIds: readonly string[];
  /** If set, what other EtcdBackups have encrypted with other keys does not block the restore. */
  readonly schedule?: string | undefined;
};

export type RestorePoint = {
  readonly history: RevisionHistory;
  readonly revision: bigint;
  readonly routes: readonly Route[];
  /** A sentence about a newer backup that was passed over. */
  readonly remark?: string | undefined;
};

/** Finds the revision that a continuous history had at a time, which takes reading a segment. */
type RevisionFinder = (history: RevisionHistory, timeMs: number) => Promise<bigint>;

/** @throws NoBackupError, HistoryAmbiguousError, PointMissingError, BackupKeyError, or the error of `revisionAt` */
export async function selectRestorePoint(
  histories: readonly RevisionHistory[],
  request: PointRequest,
  revisionAt: RevisionFinder,
): Promise<RestorePoint> {
  const { target, keyIds } = request;
  if (target.kind === 'latest') {
    return selectLatest(histories, request);
  }
  const history = selectHistory(histories, request);
  if (target.kind === 'time' && !history.isContinuous) {
    return newestPointOf(histories, history, request, target.timeMs);
  }
  const revision = target.kind === 'revision' ? target.revision : await revisionAt(history, target.timeMs);
  const untilMs = target.kind === 'time' ? target.timeMs : Infinity;
  return { history, revision, routes: routesTo(history, revision, keyIds, untilMs) };
}

/** Selects the point of a request that names no revision or time. Throws like `selectRestorePoint`. */
export function selectLatest(
  histories: readonly RevisionHistory[],
  request: Omit<PointRequest, 'target'>,
): RestorePoint & { readonly point: Point } {
  const { archived, place } = request;
  const history = selectHistory(histories, { ...request, target: { kind: 'latest' } });
  const selected = newestPointOf(histories, history, request, Infinity);
  const { revision } = selected;
  // If the store contradicts the archive's status, objects were lost or the path is wrong.
  const isContradicted =
    archived !== undefined &&
    (archived.history === history.id
      ? revision < archived.revision && !history.snapshots.some((each) => each.revision === archived.revision)
      : request.history === undefined && !histories.some(({ id }) => id === archived.history));
  if (isContradicted) {
    throw new PointMissingError(
      `the continuous backup reported that it stored revision ${archived.revision} of backup history ${archived.history}, but ${place} only reaches revision ${revision} of history ${history.id}; to accept the loss of the later changes, restore revision ${revision}`,
    );
  }
  return selected;
}

/** Returns the point that an earlier attempt of the same restore selected. Throws like `selectRestorePoint`. */
export function findPinnedPoint(
  histories: readonly RevisionHistory[],
  pinned: RecordedSelection,
  { place, keyIds }: Pick<PointRequest, 'place' | 'keyIds'>,
): RestorePoint {
  const history = histories.find(
    ({ id, folder }) => id === pinned.history && pinned.snapshot?.startsWith(`${folder}${id}/`) !== false,
  );
  if (history === undefined) {
    throw new PointMissingError(
      `this restore selected revision ${pinned.revision} of backup history ${pinned.history}, which ${place} no longer holds`,
    );
  }
  const revision = BigInt(pinned.revision);
  // Snapshots after the pinned one were taken while the restore ran. The earlier ones remain as fallbacks.
  const position = history.snapshots.findIndex(({ objects }) => objects.includes(pinned.snapshot ?? ''));
  const snapshots = position < 0 ? history.snapshots : history.snapshots.slice(0, position + 1);
  return { history, revision, routes: routesTo({ ...history, snapshots }, revision, keyIds) };
}

/** Returns the highest revision that was stored up to `untilMs`, apart from the backups that are never a default. */
function newestPointOf(
  histories: readonly RevisionHistory[],
  history: RevisionHistory,
  request: Omit<PointRequest, 'target'>,
  untilMs: number,
): RestorePoint & { readonly point: Point } {
  const { schedule, keyIds } = request;
  const whySkipped = (snapshot: StoredSnapshot): string | undefined => {
    if (isSafetyBackup(histories, history, snapshot) && snapshot.takenAtMs !== untilMs) {
      return 'it is the safety backup of data that a restore was about to replace';
    }
    if (schedule === undefined || snapshot.schedule === schedule) {
      return undefined;
    }
    if (!isUsable(snapshot)) {
      return 'it is damaged or cannot be read';
    }
    const isUnmarked = snapshot.schedule === undefined && snapshot.manifest.purpose === undefined;
    if (isUnmarked && request.history === undefined && !history.isContinuous) {
      return 'an earlier release took it, and did not record whether it is a safety backup';
    }
    return mayDecrypt(keyIds, keyIdOf(snapshot))
      ? undefined
      : `it is encrypted with key ${keyIdOf(snapshot)}`;
  };

  const past = history.snapshots.filter(({ takenAtMs }) => takenAtMs <= untilMs);
  const snapshots = past.filter((each) => whySkipped(each) === undefined);
  // The schedule's own objects count even if their key is missing, so that the error names the key.
  const ownKeys = [...keyIds, ...snapshots.filter(isUsable).flatMap((each) => keyIdOf(each) ?? [])];
  const segments = history.segments.filter(
    ({ keyId }) => schedule === undefined || mayDecrypt(ownKeys, keyId),
  );
  const point = highestOf([...segments.map(pointOfSegment), ...snapshots.map(pointOfSnapshot)]);

  const skipped = past.findLast(({ revision }) => revision > (point?.revision ?? 0n));
  const remark =
    skipped &&
    `backup of ${describePoint(pointOfSnapshot(skipped))} is not selected by default, because ${whySkipped(skipped)}; to use it, restore revision ${skipped.revision} of backup history ${history.id}`;
  if (point === undefined) {
    const requested = untilMs === Infinity ? '' : ` from before ${new Date(untilMs).toISOString()}`;
    throw new PointMissingError(
      remark
        ? `the ${remark}`
        : `there is no backup${requested} in backup history ${describeHistory(history)}`,
    );
  }

  rejectTimeOfNextSnapshot(history, point, untilMs);
  const routes = routesTo(history, point.revision, keyIds, untilMs);
  return { history, revision: point.revision, point, routes, remark: remark && `The newer ${remark}.` };
}

/** Names and statuses show whole seconds, so a time in the second of a snapshot can mean either side of it. */
function rejectTimeOfNextSnapshot({ snapshots }: RevisionHistory, before: Point, timeMs: number): void {
  const next = snapshots.find(
    ({ takenAtMs, revision }) =>
      revision > before.revision && takenAtMs > timeMs && takenAtMs - (takenAtMs % 1_000) <= timeMs,
  );
  if (next !== undefined) {
    throw new PointMissingError(
      `the backup of ${describePoint(pointOfSnapshot(next))} was taken less than a second after ${describeTarget({ kind: 'time', timeMs })}, and can contain later changes; restore the exact time or the revision of that backup, or of the one before it, which is ${describePoint(before)}`,
    );
  }
}

/**
 * Layouts 1 and 2 do not mark safety backups. There, a safety backup is recognized as the last backup of a history that
 * a restore in place has ended.
 */
function isSafetyBackup(
  histories: readonly RevisionHistory[],
  history: RevisionHistory,
  snapshot: StoredSnapshot,
): boolean {
  const purpose = purposeOf(snapshot);
  if (purpose !== undefined || snapshot.schedule !== undefined || snapshot !== history.snapshots.at(-1)) {
    return purpose === 'Safety';
  }
  const isRestored = histories.some(
    (each) => isSameCluster(each, history) && each.generation > history.generation,
  );
  return history.snapshots.length > 1 && isRestored;
}

type Route = { readonly snapshot: UsableSnapshot; readonly segments: readonly Segment[] };

/** Each route downloads a snapshot, so a restore tries at most this many routes. */
const ROUTES_MAX = 5;

/**
 * Returns the routes to `revision`, shortest first. The later routes are fallbacks for a snapshot that is damaged, or
 * that contains more revisions than its name states. Snapshots from after `untilMs` come last, because they can have
 * the same revision but a newer etcd version.
 * @throws BackupKeyError, PointMissingError, or the error that makes the nearest snapshot unusable
 */
function routesTo(
  history: RevisionHistory,
  revision: bigint,
  keyIds: readonly string[],
  untilMs = Infinity,
): readonly Route[] {
  const earlier = history.snapshots.filter((each) => each.revision <= revision);
  const isOffered = rangesOf(history).some(
    ({ first, last }) => first.revision <= revision && revision <= last.revision,
  );
  const segments = history.segments.filter(({ keyId }) => mayDecrypt(keyIds, keyId));
  const readable = earlier.filter(isUsable).filter((snapshot) => mayDecrypt(keyIds, keyIdOf(snapshot)));
  const routes = [false, true]
    .flatMap((isLater) =>
      readable
        .filter(({ takenAtMs }) => takenAtMs > untilMs === isLater)
        .slice(-ROUTES_MAX)
        .toReversed(),
    )
    .flatMap((snapshot) => {
      const chain = chainOf(segments, BigInt(snapshot.revision), revision);
      return chain.reached === revision ? [{ snapshot, segments: chain.segments }] : [];
    })
    .slice(0, ROUTES_MAX);
  if (routes.length === 0 || !isOffered) {
    throw unreachableError(history, routes.length === 0 ? earlier.at(-1) : undefined, revision, keyIds);
  }
  return routes;
}

function unreachableError(
  history: RevisionHistory,
  nearest: StoredSnapshot | undefined,
  revision: bigint,
  keyIds: readonly string[],
): Error {
  const chain = nearest && chainOf(history.segments, BigInt(nearest.revision), revision);
  if (nearest === undefined || chain?.reached !== revision) {
    const ranges = rangesOf(history);
    const neighbors = [
      ranges.findLast(({ last }) => last.revision < revision)?.last,
      ranges.find(({ first }) => first.revision > revision)?.first,
    ].flatMap((point) => (point === undefined ? [] : describePoint(point)));
    const remedy =
      neighbors.length === 0
        ? 'the backup history has no usable snapshot'
        : `restore ${neighbors.join(' or ')}`;
    return new PointMissingError(
      `the requested revision cannot be restored, because backup history ${history.id} does not lead to revision ${revision}; ${remedy}`,
    );
  }
  if (!isUsable(nearest)) {
    return nearest.manifest as Error;
  }

  const needed = [...new Set([keyIdOf(nearest), ...chain.segments.map(({ keyId }) => keyId)])];
  const missing = needed.filter((keyId) => !mayDecrypt(keyIds, keyId));
  const provided = keyIds.length === 0 ? 'no key was provided' : `the provided key is ${keyIds.join(', ')}`;
  return new BackupKeyError(
    `revision ${revision} of backup history ${history.id} is encrypted with key ${missing.join(' and ')}, but ${provided}; specify the Secret that contains the required key`,
  );
}
