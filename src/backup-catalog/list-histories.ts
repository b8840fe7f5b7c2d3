/** Finds the histories in a store, with the names of their snapshots and indexes. The listing skips all segments. */

import type { BackupStoreClient, StoredObject } from '../adapters/backup-store/backup-store.ts';
import { StoreError } from '../adapters/backup-store/store-error.ts';
import { etcdIdOfHex } from '../model/member.ts';
import type { NamedBackup } from './backup-names.ts';
import { readSnapshotName } from './backup-names.ts';
import type { RevisionHistory } from './backup-revision-history.ts';
import { isIndexName } from './history-index.ts';
import {
  readSegmentName,
  SEGMENT_DIRECTORIES,
  type SegmentDirectory,
  segmentDirectoryOf,
} from './segment-names.ts';
import { nextTakeover } from './takeover-marks.ts';

export type ListedSnapshot = NamedBackup & { readonly objects: StoredObject[] };

export type Listing = Pick<RevisionHistory, 'id' | 'folder' | 'clusterId' | 'timeline'> & {
  readonly snapshots: Map<string, ListedSnapshot>;
  readonly indexNames: string[];
  /** The directories that can have segments. */
  directories: readonly SegmentDirectory[];
  takeover?: RevisionHistory['takeover'];
};

/** With their manifests, this many snapshots take about 500 MB of memory. */
const SNAPSHOTS_MAX = 250_000;
/** Indexes accumulate only while an object lock protects them. */
const INDEX_NAMES_MAX = 100;

const DIRECTORY =
  /^(?<folder>(?:.*\/)?)(?<id>(?<hex>[0-9a-f]{1,16})(?:\.(?<timeline>[0-9]{1,9}))?)\/(?:catalog|changes|segments\/[0-9]+\/[0-9]+|snapshots|takeover)\/[^/]+$/;

/** @throws StoreError */
export async function listHistories(
  store: Pick<BackupStoreClient, 'list' | 'place'>,
  prefix: string,
  signal: AbortSignal,
): Promise<readonly Listing[]> {
  const listings = new Map<string, Listing>();
  let snapshots = 0;

  /** Lists up to the first segment of a history, and returns the name after which the listing continues. */
  const listUntilSegment = async (after: string | undefined): Promise<string | undefined> => {
    for await (const object of store.list(prefix, signal, after)) {
      const listing = listingOf(listings, object.name);
      if (listing?.directories.length === 0 && readSegmentName(object.name) !== undefined) {
        listing.directories = SEGMENT_DIRECTORIES.slice(
          SEGMENT_DIRECTORIES.indexOf(segmentDirectoryOf(object)),
        );
        return `${listing.folder}${listing.id}/snapshots`;
      }
      snapshots += listing !== undefined && addObject(listing, object) ? 1 : 0;
      if (snapshots > SNAPSHOTS_MAX) {
        const message = `${store.place}${prefix} holds more than ${SNAPSHOTS_MAX} snapshots, which is too many to list; use a longer path that matches fewer snapshots, or delete old backups`;
        throw new StoreError('STORE_REFUSED', message);
      }
    }
    return undefined;
  };

  let after: string | undefined;
  do {
    after = await listUntilSegment(after);
  } while (after !== undefined);
  return [...listings.values()];
}

function listingOf(listings: Map<string, Listing>, name: string): Listing | undefined {
  const { folder = '', id = '', hex = '', timeline = '1' } = DIRECTORY.exec(name)?.groups ?? {};
  const clusterId = etcdIdOfHex(hex);
  if (clusterId !== undefined && !listings.has(`${folder}${id}`)) {
    const content = { snapshots: new Map(), indexNames: [], directories: [] };
    listings.set(`${folder}${id}`, { id, folder, clusterId, timeline: Number(timeline), ...content });
  }
  return listings.get(`${folder}${id}`);
}

/** Returns whether the object is the first of a snapshot. */
function addObject(listing: Listing, object: StoredObject): boolean {
  const { snapshots, indexNames } = listing;
  listing.takeover = nextTakeover(listing.takeover, listing.clusterId, object.name);
  if (isIndexName(object.name) && indexNames.length < INDEX_NAMES_MAX) {
    indexNames.push(object.name);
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
