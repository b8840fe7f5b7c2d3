/** Reads what a store holds. Restores, retention, restore tests, the archive and `kubectl etcd backups` all start here. */

import type { BackupStoreClient, StoredObject } from '../adapters/backup-store/backup-store.ts';
import type { EtcdId } from '../model/member.ts';
import { errorCode } from '../runtime/error-text.ts';
import { historyIdOf, MANIFEST_EXTENSION } from './backup-names.ts';
import type { HistoryIndex, RevisionHistory, StoredSnapshot } from './backup-revision-history.ts';
import { isUsable, newestRevisionOf } from './backup-revision-history.ts';
import { BackupDamagedError } from './catalog-errors.ts';
import { readIndex } from './history-index.ts';
import type { ListedSnapshot, Listing } from './list-histories.ts';
import { listHistories } from './list-histories.ts';
import type { BackupManifest } from './manifest.ts';
import { takenAtMsOf } from './manifest.ts';
import { manifestNameOf, readManifest } from './read-backup-manifest.ts';
import type { SegmentDirectory } from './segment-names.ts';
import { segmentPrefixOf } from './segment-names.ts';
import { listSegments, RUN_SEGMENTS_MAX, RunFolder } from './segment-runs.ts';
import { type Marks, marksOf } from './takeover-marks.ts';

export type Catalog = {
  readonly histories: readonly RevisionHistory[];
  /** Snapshot data without a manifest: an upload in progress, or the remains of an interrupted backup. */
  readonly unfinished: readonly (StoredObject & { readonly clusterId: string })[];
  /** The newest modification time of an object, by the clock of the store. */
  readonly lastWriteMs: number;
};

/** Manifests never change, so a Job that reads the catalog repeatedly can cache them. */
export type ManifestCache = Map<string, BackupManifest>;

type Reader = {
  readonly store: BackupStoreClient;
  readonly cache: ManifestCache;
  readonly signal: AbortSignal;
};

const PARALLEL_READS = 8;

/** More segments than a history with a current index has outside that index. */
const UNINDEXED_SEGMENTS_MAX = 4 * RUN_SEGMENTS_MAX;
/** Covers the interim snapshots, so that the newest scheduled snapshot is usually among these. */
const RECENT_SNAPSHOTS = 32;

/** Reads all histories below `prefix`. @throws StoreError */
export async function readCatalog(
  store: BackupStoreClient,
  prefix: string,
  signal: AbortSignal,
  cache: ManifestCache = new Map(),
): Promise<Catalog> {
  const reader = { store, cache, signal };
  const histories: RevisionHistory[] = [];
  const unfinished: Catalog['unfinished'][number][] = [];
  const listings = await listHistories(store, prefix, signal);

  for (const listing of listings) {
    const { clusterId } = listing;
    for (const { objects } of [...listing.snapshots.values()].filter((each) => !isComplete(each))) {
      unfinished.push(...objects.map((object) => ({ ...object, clusterId })));
    }
    const index = await loadIndex(reader, listing);
    const [snapshots, folded] = await Promise.all([
      readSnapshots(reader, listing, completeSnapshotsOf(listing)),
      Promise.all(listing.directories.map((kind) => foldSegments(reader, listing, kind, index?.after[kind]))),
    ]);
    const history = historyOf(listing, snapshots, index, folded);
    histories.push({ ...history, ...withRecordedMark(marksIn(listings, listing), history) });
  }

  const lastWriteMs = [
    ...histories.map(({ storedAtMs }) => storedAtMs),
    ...unfinished.map(({ modifiedAtMs }) => modifiedAtMs),
  ].reduce((a, b) => Math.max(a, b), 0);
  return { histories: histories.filter((each) => newestRevisionOf(each) > 0n), unfinished, lastWriteMs };
}

/**
 * Reads the newest snapshots and segments of the newest history of a cluster ID, which is all that a backup needs. The
 * cost is small even without an index. `revision` is the cluster's, near which the newest segments are expected.
 * Without it, no segments are read.
 * @throws StoreError
 */
export async function readEndOfHistory(
  store: BackupStoreClient,
  prefix: string,
  { clusterId, revision }: { readonly clusterId: EtcdId; readonly revision?: bigint },
  signal: AbortSignal,
): Promise<RevisionHistory | undefined> {
  const reader = { store, cache: new Map(), signal };
  const listings = await listHistories(store, prefix, signal);
  const listing = listings
    .filter(
      (each) =>
        each.clusterId === clusterId && (each.directories.length > 0 || completeSnapshotsOf(each).length > 0),
    )
    .toSorted((a, b) => a.timeline - b.timeline)
    .at(-1);
  if (listing === undefined) {
    return undefined;
  }

  const index = await loadIndex(reader, listing);
  const snapshots = await readSnapshots(
    reader,
    listing,
    completeSnapshotsOf(listing).slice(-RECENT_SNAPSHOTS),
  );

  if (revision === undefined) {
    return { ...historyOf(listing, snapshots, index, []), isPartial: true };
  }

  const foldEnd = async (kind: SegmentDirectory): Promise<Folded> => {
    const start = await foldSegments(reader, listing, kind, index?.after[kind], UNINDEXED_SEGMENTS_MAX);
    const [first, last] = [start.segments[0]?.first ?? 0n, start.segments.at(-1)?.first ?? 0n];
    for (let distance = (last - first) / 8n + 1n; !start.isComplete; distance *= 8n) {
      const from = revision - distance > last ? revision - distance : last;
      const end = await foldSegments(
        reader,
        listing,
        kind,
        segmentPrefixOf(`${listing.folder}${listing.id}/`, from, kind),
      );
      if (end.segments.length > 0 || from === last) {
        return { ...end, isComplete: false };
      }
    }
    return start;
  };

  const folded = await Promise.all(listing.directories.map(foldEnd));
  const history = { ...historyOf(listing, snapshots, index, folded), ...marksIn(listings, listing) };
  return folded.every(({ isComplete }) => isComplete) ? history : { ...history, isPartial: true };
}

/** Returns the backups that no schedule took, oldest first. @throws StoreError */
export async function readUnscheduledBackups(
  store: BackupStoreClient,
  prefix: string,
  signal: AbortSignal,
): Promise<readonly BackupManifest[]> {
  const reader = { store, cache: new Map(), signal };
  const snapshots: StoredSnapshot[] = [];
  for (const listing of await listHistories(store, prefix, signal)) {
    const listed = completeSnapshotsOf(listing).filter(({ schedule }) => schedule === undefined);
    await loadIndex(reader, listing);
    snapshots.push(...(await readSnapshots(reader, listing, listed)));
  }
  return snapshots
    .filter(isUsable)
    .toSorted((a, b) => a.takenAtMs - b.takenAtMs)
    .map(({ manifest }) => manifest);
}

/** Marks are in the first history of a cluster ID. */
function marksIn(listings: readonly Listing[], { clusterId, folder }: Listing): Marks {
  return marksOf(
    clusterId,
    listings.find((each) => each.id === clusterId && each.folder === folder)?.markNames ?? [],
  );
}

function withRecordedMark(marks: Marks, { clusterId: clusterID, snapshots }: RevisionHistory): Marks {
  const { takeover } = snapshots.findLast(isUsable)?.manifest ?? {};
  return takeover !== undefined && takeover.time > (marks.revokedUntil ?? '')
    ? { takeover: { clusterID, ...takeover }, ...marks }
    : marks;
}

function isManifest({ name }: StoredObject): boolean {
  return name.endsWith(MANIFEST_EXTENSION);
}

function isComplete({ objects }: ListedSnapshot): boolean {
  return objects.some(isManifest);
}

function completeSnapshotsOf({ snapshots }: Listing): readonly ListedSnapshot[] {
  return [...snapshots.values()].filter(isComplete).toSorted((a, b) => (a.stem < b.stem ? -1 : 1));
}

/** Reads the index of a history, and adds its manifests to the cache. */
async function loadIndex(
  { store, cache, signal }: Reader,
  { folder, id, indexNames }: Listing,
): Promise<HistoryIndex | undefined> {
  const index = await readIndex(store, `${folder}${id}/`, indexNames, signal);
  for (const manifest of index?.manifests ?? []) {
    cache.set(manifestNameOf(manifest), manifest);
  }
  return index;
}

type Folded = Pick<RunFolder, 'segments' | 'storedAtMs'> & { readonly isComplete: boolean };

async function foldSegments(
  { store, signal }: Reader,
  { folder, id }: Listing,
  kind: SegmentDirectory,
  after: string | undefined,
  segmentsMax = Infinity,
): Promise<Folded> {
  const runs = new RunFolder();
  let count = 0;
  for await (const segment of listSegments(store, `${folder}${id}/${kind}/`, after, signal)) {
    runs.add(segment);
    if (++count >= segmentsMax) {
      break;
    }
  }
  return { segments: runs.segments, storedAtMs: runs.storedAtMs, isComplete: count < segmentsMax };
}

async function readSnapshots(
  reader: Reader,
  { id }: Listing,
  listed: readonly ListedSnapshot[],
): Promise<readonly StoredSnapshot[]> {
  const snapshots: StoredSnapshot[] = [];
  const pending = listed.values();
  const work = async (): Promise<void> => {
    for (const { objects, ...named } of pending) {
      const names = objects.map(({ name }) => name);
      const manifest = await manifestOf(reader, `${named.stem}${MANIFEST_EXTENSION}`, id, names);
      if (manifest !== undefined) {
        const exact =
          manifest instanceof Error
            ? {}
            : { revision: manifest.etcd.revision, takenAtMs: takenAtMsOf(manifest) };
        const storedAtMs = objects.find(isManifest)?.modifiedAtMs ?? 0;
        snapshots.push({ ...named, ...exact, objects: names, manifest, storedAtMs });
      }
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_READS }, work));
  return snapshots.toSorted(
    (a, b) => a.revision - b.revision || a.storedAtMs - b.storedAtMs || a.takenAtMs - b.takenAtMs,
  );
}

/** Returns undefined if retention has just removed the snapshot. */
async function manifestOf(
  { store, cache, signal }: Reader,
  name: string,
  history: string,
  objects: readonly string[],
): Promise<BackupManifest | Error | undefined> {
  try {
    const manifest = cache.get(name) ?? (await readManifest(store, name, signal));
    cache.set(name, manifest);
    if (historyIdOf(manifest.cluster) !== history) {
      return new BackupDamagedError(
        `${store.place}${name} belongs to backup history ${historyIdOf(manifest.cluster)}; move the backup to the directory of that history`,
      );
    }
    return objects.includes(manifest.stored.name)
      ? manifest
      : new BackupDamagedError(
          `${store.place}${manifest.stored.name} is missing, although its manifest (the backup's metadata file) exists; restore another backup`,
        );
  } catch (error) {
    const code = errorCode(error) ?? '';
    if (code === 'STORE_OBJECT_MISSING') {
      return undefined;
    }
    // These errors concern one backup. Any other error would affect the whole store.
    if (error instanceof Error && (code.startsWith('BACKUP_') || code === 'STORE_OBJECT_ARCHIVED')) {
      return error;
    }
    throw error;
  }
}

function historyOf(
  { id, folder, clusterId, timeline, indexNames, directories }: Listing,
  snapshots: readonly StoredSnapshot[],
  index: HistoryIndex | undefined,
  folded: readonly Folded[],
): RevisionHistory {
  const manifests = snapshots.filter(isUsable).map(({ manifest }) => manifest);
  const recorded = manifests.flatMap(({ cluster }) => (cluster.replaces ? [cluster.replaces] : []));
  const hasSegments = directories.length > 0;
  const indexed = hasSegments ? (index?.runs ?? []) : [];

  return {
    id,
    folder,
    clusterId,
    timeline,
    snapshots,
    index,
    indexNames,
    segments: [...indexed, ...folded.flatMap(({ segments }) => segments)].toSorted((a, b) =>
      Number(a.first - b.first),
    ),
    storedAtMs: [...snapshots, ...folded].reduce((newest, { storedAtMs }) => Math.max(newest, storedAtMs), 0),
    clusterUids: [...new Set(manifests.map(({ cluster }) => cluster.uid))],
    generation: manifests.at(-1)?.cluster.generation ?? 0,
    parent:
      timeline > 1
        ? historyIdOf({ id: clusterId, timeline: timeline - 1 })
        : manifests.findLast(({ cluster }) => cluster.parent !== undefined)?.cluster.parent,
    // A cluster that has adopted the volumes does not know their lineage.
    replaces: recorded.findLast(({ length }) => length > 0) ?? recorded[0],
    isContinuous: hasSegments || manifests.some(({ continuous }) => continuous === true),
  };
}
