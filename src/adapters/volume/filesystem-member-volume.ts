import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { access, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import type { EtcdId } from '../../model/member.ts';
import { isUnderOtherService } from '../../model/member-names-and-urls.ts';
import type {
  Denial,
  DiscardedCopy,
  MarkerFinding,
  Volume,
  VolumeSpace,
  Wal,
  WalBacklog,
} from '../../model/member-volume-state.ts';
import { formatMarker, MARKER_FILE, type Marker } from '../../model/volume-identity-marker.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { readLastEntry } from '../etcd/read-last-wal-entry.ts';
import {
  databaseOf,
  readDatabaseFacts,
  readDatabaseProgress,
  readStoredPeers,
} from '../etcd/read-offline-cluster-metadata.ts';
import { readWal } from '../etcd/read-wal-member-identity.ts';
import { readWalSinceSnapshot } from '../etcd/read-wal-since-snapshot.ts';
import { openWalAppender } from '../etcd/wal-appender.ts';
import { discardDownload, findDownload } from './downloaded-data.ts';
import { findUnmanagedData, readUnmanagedLogEnd, type UnmanagedData } from './find-unmanaged-etcd-data.ts';
import {
  deletePartialSnapshots,
  findInterruptedSnapshots,
  installSnapshot,
} from './interrupted-snapshots.ts';
import { type CopyReader, createQuarantineLister, type QuarantinedCopy } from './list-quarantined-data.ts';
import { measureDiskUsage, orIfMissing } from './measure-disk-usage.ts';
import { type VolumeStore, VolumeUnwritableError } from './member-volume-interface.ts';
import {
  dataDirectoryOf,
  ensureQuarantineDirectory,
  fileTime,
  moveToDataDirectory,
  QUARANTINE,
  quarantineData,
  restoreQuarantinedData,
  testDirectoryOf,
} from './move-data-directory.ts';
import { readMarker } from './read-volume-identity-marker.ts';
import { writeFileDurably } from './write-file-durably.ts';

/**
 * Creates a store for the volume at `root`, which holds `quorate.json`, `data/` and `quarantine/`. `requestedBytes` is
 * the requested size of the volume.
 */
export function createFileVolumeStore(root: string, clock: Clock, requestedBytes?: number): VolumeStore {
  const markerPath = join(root, MARKER_FILE);
  const databasePath = join(dataDirectoryOf(root), 'member/snap/db');
  const measure = async (): Promise<VolumeSpace> => {
    const space = await measureDiskUsage(root, databasePath, requestedBytes);
    const walBacklog = space.databaseBytes === 0 ? undefined : await readWalBacklog(dataDirectoryOf(root));
    return walBacklog === undefined ? space : { ...space, walBacklog };
  };
  const copies = createQuarantineLister(join(root, QUARANTINE));

  return {
    read: (signal) => readVolume(root, markerPath, copies, measure, signal),
    measure: () => measure().catch(() => undefined),
    readLog: (minor, signal) => readWalSinceSnapshot(dataDirectoryOf(root), minor, signal),
    readLastEntry: (signal, place) =>
      place === undefined
        ? readLastEntry(dataDirectoryOf(root), signal)
        : readUnmanagedLogEnd(root, place, signal),
    writeMarker: (fields) => wrapWriteErrors(root, () => replaceMarker(root, markerPath, clock, fields)),
    quarantineData: (reason, message, place, generation) =>
      wrapWriteErrors(root, () =>
        quarantineData(root, clock, place, {
          reason,
          message,
          generation,
        }),
      ).finally(copies.clearCache),
    adoptData: (place) => wrapWriteErrors(root, () => moveToDataDirectory(root, place)),
    restoreDiscardedData: (place) =>
      wrapWriteErrors(root, () => restoreQuarantinedData(root, clock, place)).finally(copies.clearCache),
    installSnapshot: (file) => wrapWriteErrors(root, () => installSnapshot(dataDirectoryOf(root), file)),
    commitLog: () =>
      wrapWriteErrors(root, async () => void (await (await openWalAppender(dataDirectoryOf(root))).finish())),
    deleteTemporaryFiles: () =>
      wrapWriteErrors(root, async () => {
        await deletePartialSnapshots(dataDirectoryOf(root));
        await rm(testDirectoryOf(root), { recursive: true, force: true });
      }),
    discardDownload: () => wrapWriteErrors(root, () => discardDownload(root)),
    probeWrite: () => probeWrite(root),
    pruneQuarantine: (keep) =>
      wrapWriteErrors(root, () => prune(root, markerPath, copies, keep)).finally(copies.clearCache),
  };
}

async function probeWrite(root: string): Promise<string | undefined> {
  const path = join(root, 'quorate-probe');
  try {
    await writeFile(path, '\n', { flush: true }).finally(() => rm(path, { force: true }));
    return undefined;
  } catch (error) {
    return errorCode(error) === 'ENOSPC' ? undefined : errorText(error);
  }
}

async function readVolume(
  root: string,
  markerPath: string,
  copies: CopyReader,
  measure: () => Promise<VolumeSpace>,
  signal: AbortSignal,
): Promise<Volume> {
  try {
    // A missing or inaccessible mount point must not look like an empty volume.
    await access(root, constants.R_OK | constants.W_OK | constants.X_OK);
    const marker = await readMarker(markerPath);
    const wal = await findWal(root, marker, signal);
    if (wal.kind === 'several') {
      const why = `etcd data exists in several directories: ${wal.places.join(', ')}`;
      return { kind: 'unreadable', why, holdsData: true };
    }
    const quarantined = await copies.list(signal);
    const prunable = findPrunableCopies(quarantined, clusterIn(marker)).length;
    const discarded = findDiscardedCopies(quarantined);
    const discardedField = discarded.length === 0 ? {} : { discarded };
    const database = await readDatabase(root, wal, marker);
    const download = await findDownload(root);
    const isInPlace = wal.kind === 'present' && wal.place === undefined;

    return {
      kind: 'readable',
      marker,
      wal,
      prunable,
      ...discardedField,
      ...database,
      ...(isInPlace && (await findInterruptedSnapshots(dataDirectoryOf(root), database.databaseIndex))),
      ...((await orIfMissing(stat(testDirectoryOf(root)), undefined)) && { hasTestData: true }),
      ...(download && { download }),
      space: await measure(),
    };
  } catch (error) {
    const denial = await findOwner(root, error);
    return { kind: 'unreadable', why: errorText(error), denial };
  }
}

/** Reads metadata from the database. An error alone is no evidence of damage, because etcd can rebuild a database. */
async function readDatabase(
  root: string,
  wal: Wal,
  marker: MarkerFinding,
): Promise<
  Pick<
    Extract<Volume, { kind: 'readable' }>,
    'peers' | 'hasUnmanagedAuth' | `database${'Index' | 'Minor' | 'Term' | 'Error'}`
  >
> {
  if (wal.kind !== 'present') {
    return {};
  }
  const directory = wal.place === undefined ? dataDirectoryOf(root) : join(root, wal.place);
  try {
    const peers = await readStoredPeers(directory);
    const isUnmanaged = marker.kind === 'none' || isUnderOtherService(peers.get(wal.memberId) ?? '');
    const { clusterVersion, isAuthEnabled } = await readDatabaseFacts(databaseOf(directory));
    const { index, term } = await readDatabaseProgress(databaseOf(directory));
    // A new cluster has the version 3.0 until its members have agreed on one.
    const minor = parseEtcdVersion(clusterVersion)?.minor ?? 0;

    return {
      peers,
      databaseIndex: index,
      databaseTerm: term,
      ...(minor > 0 && { databaseMinor: minor }),
      ...(isUnmanaged && isAuthEnabled && { hasUnmanagedAuth: true }),
    };
  } catch (error) {
    return { databaseError: errorText(error) };
  }
}

/**
 * Finds the WAL. An agent only puts data in `data/`, so other directories are searched only if the volume has no
 * marker.
 */
async function findWal(root: string, marker: MarkerFinding, signal: AbortSignal): Promise<UnmanagedData> {
  const wal = await readWal(dataDirectoryOf(root), signal);
  return wal.kind === 'none' && marker.kind === 'none' ? findUnmanagedData(root, signal) : wal;
}

async function replaceMarker(
  root: string,
  path: string,
  clock: Clock,
  fields: Omit<Marker, 'volumeId'>,
): Promise<Marker> {
  const found = await readMarker(path);
  const volumeId = found.kind === 'present' ? found.marker.volumeId : randomUUID();
  const marker: Marker = { volumeId, ...fields };
  if (found.kind === 'invalid') {
    await quarantineInvalidMarker(root, path, clock);
  }
  const before = found.kind === 'present' ? await readFile(path, 'utf8') : undefined;
  await writeFileDurably(path, formatMarker(marker, before));
  return marker;
}

async function quarantineInvalidMarker(root: string, markerPath: string, clock: Clock): Promise<void> {
  const directory = await ensureQuarantineDirectory(root);
  await rename(markerPath, join(directory, `${fileTime(clock)}-quorate.json`));
}

/** The time limit for identifying the quarantined copies, in ms. */
const PRUNE_SCAN_MS_MAX = 10_000;

async function prune(root: string, markerPath: string, copies: CopyReader, keep: number): Promise<number> {
  const own = clusterIn(await readMarker(markerPath));
  const quarantined = await copies.list(AbortSignal.timeout(PRUNE_SCAN_MS_MAX));
  return pruneOldCopies(join(root, QUARANTINE), findPrunableCopies(quarantined, own), keep);
}

/** Returns the ID of the cluster that this volume is known to belong to. */
function clusterIn(marker: MarkerFinding): EtcdId | null {
  return marker.kind === 'present' ? marker.marker.clusterId : null;
}

async function wrapWriteErrors<T>(root: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    const remedy =
      errorCode(error) === 'ENOSPC'
        ? 'free up space or expand the volume'
        : 'check the mount and its permissions';
    throw new VolumeUnwritableError(
      `Failed to write to the volume at ${root} (${errorText(error)}); ${remedy}.`,
      {
        cause: error,
      },
    );
  }
}

const DENIED: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM']);

/** Returns the owner of the files if `error` is a permission error on the volume at `root`. */
async function findOwner(root: string, error: unknown): Promise<Denial | undefined> {
  const user = process.getuid?.();
  if (user === undefined || !DENIED.has(errorCode(error))) {
    return undefined;
  }
  // Files in an inaccessible directory cannot be inspected, but usually have the same owner as the directory.
  for (let path = pathIn(error) ?? root; path.startsWith(root); path = dirname(path)) {
    const found = await stat(path).catch(() => undefined);
    if (found !== undefined) {
      return found.uid === user ? undefined : { owner: found.uid, user };
    }
  }
  return undefined;
}

/** Returns the path of the failed system call. */
function pathIn(error: unknown): string | undefined {
  if (!(error instanceof Error)) {
    return undefined;
  }
  return 'path' in error && typeof error.path === 'string' ? error.path : pathIn(error.cause);
}

/** Matches the quarantine reasons for data that its cluster no longer needs. */
const PRUNABLE_NAME = /-(RemovedData|DataUnusable|DataRolledBack|DataTooOld)$/;

/**
 * Returns the `copies` of `clusterId` that are safe to delete. Each copy's own cluster ID is checked, because a volume
 * can outlive a cluster, and a copy from an earlier cluster may be the last one.
 */
function findPrunableCopies(
  copies: readonly QuarantinedCopy[],
  clusterId: EtcdId | null,
): readonly QuarantinedCopy[] {
  return copies.filter((copy) => copy.clusterId === clusterId && PRUNABLE_NAME.test(copy.name));
}

/** Deletes all `own` copies except the newest `keep`, and returns the number deleted. */
async function pruneOldCopies(
  quarantine: string,
  own: readonly QuarantinedCopy[],
  keep: number,
): Promise<number> {
  const old = own.slice(0, Math.max(0, own.length - keep));
  for (const { name } of old) {
    await rm(join(quarantine, name), { recursive: true });
  }
  return old.length;
}

/** Returns the copies that a restore quarantined, with their paths relative to the volume root. */
function findDiscardedCopies(copies: readonly QuarantinedCopy[]): readonly DiscardedCopy[] {
  return copies.flatMap(({ name, clusterId, memberId, discarded }) =>
    discarded === undefined ? [] : [{ place: `${QUARANTINE}/${name}`, clusterId, memberId, ...discarded }],
  );
}

/**
 * Counts the WAL segments that etcd started after its last raft snapshot. etcd names segments `SEQUENCE-FIRSTINDEX.wal`
 * and snapshots `TERM-INDEX.snap`, in hexadecimal (3.5 to 3.7). Returns undefined if there is no such segment, or if
 * the files cannot be listed.
 */
export async function readWalBacklog(dataDirectory: string): Promise<WalBacklog | undefined> {
  try {
    const starts = await indexesIn(join(dataDirectory, 'member/wal'), 'wal');
    if (starts.length < 2) {
      return undefined;
    }
    const snapshots = await indexesIn(join(dataDirectory, 'member/snap'), 'snap');
    const snapshotIndex = snapshots.reduce((last, index) => (index > last ? index : last), 0n);
    const segments = starts.filter((index) => index > snapshotIndex).length;
    return segments === 0 ? undefined : { snapshotIndex, segments };
  } catch {
    return undefined;
  }
}

async function indexesIn(directory: string, extension: string): Promise<readonly bigint[]> {
  return (await readdir(directory)).flatMap((name) => {
    const [, index, found] = /^[0-9a-f]{16}-([0-9a-f]{16})\.(\w+)$/.exec(name) ?? [];
    return found === extension ? [BigInt(`0x${index}`)] : [];
  });
}
