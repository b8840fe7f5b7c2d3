/** Reads what a store holds. Restores, retention, restore tests, the archive and `kubectl etcd backups` all start here. */

import type { BackupStore, StoredObject } from '../adapters/backup-store/backup-store.ts';
import { StoreError } from '../adapters/backup-store/store-error.ts';
import { etcdIdOfHex } from '../model/member.ts';
import { errorCode } from '../runtime/error-text.ts';
import type { NamedBackup } from './backup-names.ts';
import { historyIdOf, MANIFEST_EXTENSION, readSnapshotName } from './backup-names.ts';
import type { History, StoredSnapshot } from './backup-revision-history.ts';
import { isUsable, newestRevisionOf } from './backup-revision-history.ts';
import type { BackupManifest } from './manifest.ts';
import { BackupDamagedError, readManifest } from './read-backup-manifest.ts';
import type { Segment } from './segment-names.ts';
import { readSegmentName } from './segment-names.ts';

export type Catalog = {
  readonly histories: readonly History[];
  /** Snapshot data without a manifest: an upload in progress, or the remains of an interrupted backup. */
  readonly unfinished: readonly (StoredObject & { readonly clusterId: string })[];
  /** The newest modification time of an object, by the clock of the store. */
  readonly lastWriteMs: number;
};

/** Manifests never change, so a process that reads the catalog repeatedly can cache them. */
export type ManifestCache = Map<string, BackupManifest>;

const PARALLEL_READS = 8;

/** One segment every five seconds for four months. A catalog of this size takes about 500 MB of memory. */
const OBJECTS_MAX = 2_000_000;

const DIRECTORY =
  /^(?<folder>.*\/)(?<id>(?<hex>[0-9a-f]{1,16})(?:\.(?<timeline>[0-9]{1,9}))?)\/(?:snapshots|changes)\/[^/]+$/;

type Listing = Pick<History, 'id' | 'folder' | 'clusterId' | 'timeline'> & {
  readonly segments: Segment[];
  readonly snapshots: Map<string, NamedBackup & { readonly objects: StoredObject[] }>;
};

/** Reads all histories below `prefix`. @throws StoreError */
export async function readCatalog(
  store: BackupStore,
  prefix: string,
  signal: AbortSignal,
  cache: ManifestCache = new Map(),
): Promise<Catalog> {
  const listings = new Map<string, Listing>();
  let [count, lastWriteMs] = [0, 0];
  for await (const object of store.list(prefix, signal)) {
    if (++count > OBJECTS_MAX) {
      const message = `${store.place}${prefix} holds more than ${OBJECTS_MAX} objects, which is too many to list; use a longer path that matches fewer objects, or delete old backups`;
      throw new StoreError('STORE_REFUSED', message);
    }
    addObject(listings, object);
    lastWriteMs = Math.max(lastWriteMs, object.modifiedAtMs);
  }
  const histories: History[] = [];
  const unfinished: Catalog['unfinished'][number][] = [];
  for (const listing of listings.values()) {
    const { clusterId } = listing;
    const snapshots = [...listing.snapshots.values()];
    const incomplete = snapshots.filter(({ objects }) => !objects.some(isManifest));
    unfinished.push(
      ...incomplete.flatMap(({ objects }) => objects.map((object) => ({ ...object, clusterId }))),
    );
    const complete = snapshots.filter(({ objects }) => objects.some(isManifest));
    histories.push(historyOf(listing, await readSnapshots(store, complete, cache, signal)));
  }
  return { histories: histories.filter((each) => newestRevisionOf(each) > 0n), unfinished, lastWriteMs };
}

function addObject(listings: Map<string, Listing>, object: StoredObject): void {
  const { folder = '', id = '', hex = '', timeline = '1' } = DIRECTORY.exec(object.name)?.groups ?? {};
  const clusterId = etcdIdOfHex(hex);
  if (clusterId === undefined) {
    return;
  }
  const listing: Listing = listings.get(`${folder}${id}`) ?? {
    ...{ id, folder, clusterId, timeline: Number(timeline) },
    ...{ segments: [], snapshots: new Map() },
  };
  listings.set(`${folder}${id}`, listing);
  const segment = readSegmentName(object.name);
  const named = readSnapshotName(object.name);
  if (segment !== undefined) {
    listing.segments.push(segment);
  } else if (named !== undefined) {
    const objects = [...(listing.snapshots.get(named.stem)?.objects ?? []), object];
    listing.snapshots.set(named.stem, { ...named, objects });
  }
}

function isManifest({ name }: StoredObject): boolean {
  return name.endsWith(MANIFEST_EXTENSION);
}

async function readSnapshots(
  store: BackupStore,
  listed: readonly (NamedBackup & { readonly objects: readonly StoredObject[] })[],
  cache: ManifestCache,
  signal: AbortSignal,
): Promise<readonly StoredSnapshot[]> {
  const snapshots: StoredSnapshot[] = [];
  const pending = listed.values();
  const work = async (): Promise<void> => {
    for (const { objects, ...named } of pending) {
      const names = objects.map(({ name }) => name);
      const manifest = await manifestOf(store, `${named.stem}${MANIFEST_EXTENSION}`, names, cache, signal);
      if (manifest !== undefined) {
        snapshots.push({
          ...named,
          objects: names,
          manifest,
          storedAtMs: objects.find(isManifest)?.modifiedAtMs ?? 0,
        });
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
  store: BackupStore,
  name: string,
  objects: readonly string[],
  cache: ManifestCache,
  signal: AbortSignal,
): Promise<BackupManifest | Error | undefined> {
  try {
    const manifest = cache.get(name) ?? (await readManifest(store, name, signal));
    cache.set(name, manifest);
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

function historyOf(listing: Listing, snapshots: readonly StoredSnapshot[]): History {
  const { id, folder, clusterId, timeline, segments } = listing;
  const manifests = snapshots.filter(isUsable).map(({ manifest }) => manifest);
  return {
    ...{ id, folder, clusterId, timeline, snapshots },
    segments: segments.toSorted((a, b) => Number(a.first - b.first)),
    clusterUids: [...new Set(manifests.map(({ cluster }) => cluster.uid))],
    generation: manifests.at(-1)?.cluster.generation ?? 0,
    parent:
      timeline > 1
        ? historyIdOf({ id: clusterId, timeline: timeline - 1 })
        : manifests.findLast(({ cluster }) => cluster.parent !== undefined)?.cluster.parent,
    isContinuous: segments.length > 0 || manifests.some(({ continuous }) => continuous === true),
  };
}

/** Returns whether a name is that of a snapshot, a manifest or a segment. */
export function isBackupObject(name: string): boolean {
  return (readSnapshotName(name) ?? readSegmentName(name)) !== undefined;
}
