/**
 * Finds the histories in a store, with the names of their snapshots and indexes. Lists one directory at a time, relies
 * on no order, and skips the segments.
 */

import type { BackupStoreClient, StoredObject } from '../adapters/backup-store/backup-store.ts';
import { StoreError } from '../adapters/backup-store/store-error.ts';
import { etcdIdOfHex } from '../model/member.ts';
import type { NamedBackup } from './backup-names.ts';
import { directoryOf, readSnapshotName } from './backup-names.ts';
import type { RevisionHistory } from './backup-revision-history.ts';
import { isIndexName } from './history-index.ts';
import { readSegmentName, type SegmentDirectory, segmentDirectoryOf } from './segment-names.ts';

export type ListedSnapshot = NamedBackup & { readonly objects: StoredObject[] };

export type Listing = Pick<RevisionHistory, 'id' | 'folder' | 'clusterId' | 'timeline'> & {
  readonly snapshots: Map<string, ListedSnapshot>;
  readonly indexNames: string[];
  /** The directories that have segments. */
  readonly directories: SegmentDirectory[];
  /** The names of the objects in `takeover/`. */
  readonly markNames: string[];
};

/** With their manifests, this many snapshots take about 500 MB of memory. */
const SNAPSHOTS_MAX = 250_000;
/** Each directory takes a request. A cluster has about five for each of its histories. */
const DIRECTORIES_MAX = 100_000;
const PARALLEL_LISTINGS = 8;
/** Indexes accumulate only while an object lock protects them. */
const INDEX_NAMES_MAX = 100;

const DIRECTORY =
  /^(?<folder>(?:.*\/)?)(?<id>(?<hex>[0-9a-f]{1,16})(?:\.(?<timeline>[0-9]{1,9}))?)\/(?:catalog|changes|segments\/[0-9]+\/[0-9]+|snapshots|takeover)\/[^/]+$/;

const SEGMENTS = /(?:^|\/)[0-9a-f]{1,16}(?:\.[0-9]+)?\/(?:changes|segments)\/$/;
/** The specs and Secrets of one EtcdCluster. */
const DOCUMENTS = /\/clusters\/[0-9a-f-]{36}\/$/;

type Lister = Pick<BackupStoreClient, 'list' | 'listChildren' | 'place'>;

/** Returns the histories below `prefix`, ordered by directory. @throws StoreError */
export async function listHistories(
  store: Lister,
  prefix: string,
  signal: AbortSignal,
): Promise<readonly Listing[]> {
  const listings = new Map<string, Listing>();
  const directories = [directoryOf(prefix)];
  let snapshots = 0;

  const add = (child: StoredObject): void => {
    const listing = listingOf(listings, child.name);
    snapshots += listing !== undefined && addObject(listing, child) ? 1 : 0;
    directories.push(...(child.name.endsWith('/') ? [child.name] : []));
    if (snapshots > SNAPSHOTS_MAX || directories.length > DIRECTORIES_MAX) {
      const message = `${store.place}${prefix} holds more than ${SNAPSHOTS_MAX} snapshots or ${DIRECTORIES_MAX} directories, which is too many to list; use a longer path, or delete old backups`;
      throw new StoreError('STORE_REFUSED', message);
    }
  };

  const visit = async (directory: string): Promise<void> => {
    // A cluster can be named `segments`, so only a segment proves that this is the directory of a history.
    const segment = SEGMENTS.test(directory) ? await findSegment(store, directory, signal) : undefined;
    if (segment !== undefined) {
      listingOf(listings, segment.name)?.directories.push(segmentDirectoryOf(segment));
      return;
    }
    for await (const child of store.listChildren(directory, signal)) {
      if (child.name.startsWith(prefix) && !DOCUMENTS.test(child.name)) {
        add(child);
      }
    }
  };

  for (let visited = 0; visited < directories.length; ) {
    const batch = directories.slice(visited, visited + PARALLEL_LISTINGS);
    visited += batch.length;
    await Promise.all(batch.map(visit));
  }
  return [...listings].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, listing]) => listing);
}

/** Returns the first backup object in `directory` if that object belongs to the history above the directory. */
async function findSegment(store: Lister, directory: string, signal: AbortSignal) {
  for await (const object of store.list(directory, signal)) {
    const { folder, id } = DIRECTORY.exec(object.name)?.groups ?? {};
    if (isBackupObject(object.name)) {
      return `${folder}${id}/`.length < directory.length ? object : undefined;
    }
  }
  return undefined;
}

function listingOf(listings: Map<string, Listing>, name: string): Listing | undefined {
  const { folder = '', id = '', hex = '', timeline = '1' } = DIRECTORY.exec(name)?.groups ?? {};
  const clusterId = etcdIdOfHex(hex);
  if (clusterId !== undefined && !listings.has(`${folder}${id}`)) {
    const content = { snapshots: new Map(), indexNames: [], directories: [], markNames: [] };
    listings.set(`${folder}${id}`, { id, folder, clusterId, timeline: Number(timeline), ...content });
  }
  return listings.get(`${folder}${id}`);
}

/** Returns whether the object is the first of a snapshot. */
function addObject(listing: Listing, object: StoredObject): boolean {
  const { snapshots, indexNames, markNames } = listing;
  if (/\/takeover\/[^/]+\.json$/.test(object.name)) {
    markNames.push(object.name);
  }
  if (isIndexName(object.name)) {
    indexNames.push(object.name);
    indexNames.sort().splice(INDEX_NAMES_MAX);
  }
  const named = readSnapshotName(object.name);
  if (named === undefined) {
    return false;
  }
  const known = snapshots.get(named.stem)?.objects ?? [];
  snapshots.set(named.stem, { ...named, objects: [...known, object] });
  return known.length === 0;
}

/** Returns whether a name is that of a snapshot, a manifest, a segment or an index. */
export function isBackupObject(name: string): boolean {
  return (readSnapshotName(name) ?? readSegmentName(name)) !== undefined || isIndexName(name);
}
