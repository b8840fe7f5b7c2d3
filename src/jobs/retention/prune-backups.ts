/**
 * Deletes the objects that have expired under the retention policy, and updates the indexes. A failure here never fails
 * the backup that was just stored.
 */

import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { MANIFEST_EXTENSION } from '../../backup-catalog/backup-names.ts';
import type {
  RevisionHistory,
  StoredSnapshot,
  UsableSnapshot,
} from '../../backup-catalog/backup-revision-history.ts';
import { ignoring } from '../../backup-catalog/catalog-errors.ts';
import { nextIndexOf, writeIndex } from '../../backup-catalog/history-index.ts';
import type { Catalog, ManifestCache } from '../../backup-catalog/list-stored-backups.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { SEGMENT_DIRECTORIES } from '../../backup-catalog/segment-names.ts';
import { listSegments, RUN_SEGMENTS_MAX } from '../../backup-catalog/segment-runs.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { ChangesPolicy, RetentionOwner, RetentionPolicy } from './select-objects-to-delete.ts';
import {
  changesFloorOf,
  dispensableInterimSnapshots,
  expiredSnapshots,
  leftoversOf,
  obsoleteInterimSnapshots,
} from './select-objects-to-delete.ts';

export type PruneResult = {
  /** The stems of deleted snapshots, and the names of deleted leftovers. */
  readonly removed: readonly string[];
  /** Why expired objects remain, such as an object lock. */
  readonly refused: string | undefined;
};

/** A day of changes can be 17,000 segments. */
const PARALLEL_DELETES = 16;
/** A running Job delays the next backup, so a large backlog of expired segments is left to later runs. */
const DELETING_MS_MAX = 30 * 60_000;
/** No archive adds segments between those of a history that has not been written to for this long. */
const SETTLED_MS = 24 * 3_600_000;

/** Applies the retention policy. `folder` is the cluster's directory in the store; see `folderOf`. */
export async function pruneBackups(
  store: BackupStoreClient,
  folder: string,
  owner: RetentionOwner,
  policy: RetentionPolicy & ChangesPolicy,
  nowMs: number,
  signal: AbortSignal,
  cache?: ManifestCache,
): Promise<PruneResult> {
  const pruner = new Pruner(store, signal);
  // An error in one step must not keep a large store without its index.
  const attempt = (step: Promise<unknown>) => step.catch((error: unknown) => pruner.refuse(error));
  let catalog: Catalog;
  try {
    catalog = await readCatalog(store, folder, signal, cache);
  } catch (error) {
    pruner.refuse(error);
    return pruner.result;
  }
  await attempt(pruner.removeSnapshots(expiredSnapshots(catalog, owner, policy, nowMs)));
  for (const listed of catalog.histories) {
    const floor = changesFloorOf(catalog, pruner.remainderOf(listed), owner, policy, nowMs);
    await attempt(pruner.removeSnapshots(obsoleteInterimSnapshots(pruner.remainderOf(listed), owner, floor)));
    const margin = catalog.lastWriteMs - listed.storedAtMs > SETTLED_MS ? 0 : RUN_SEGMENTS_MAX;
    await attempt(pruner.expireChanges(pruner.remainderOf(listed), floor, margin));
  }
  await attempt(pruner.removeLeftovers(leftoversOf(catalog, owner, nowMs)));
  return pruner.result;
}

/** Deletes the interim snapshots of any archive that no restore point depends on. Returns whether there were any. */
export async function releaseInterimSnapshots(
  store: BackupStoreClient,
  folder: string,
  signal: AbortSignal,
): Promise<boolean> {
  const pruner = new Pruner(store, signal);
  for (const history of (await readCatalog(store, folder, signal)).histories) {
    await pruner.removeSnapshots(dispensableInterimSnapshots(history));
  }
  return pruner.result.removed.length > 0;
}

class Pruner {
  readonly #store: BackupStoreClient;
  readonly #signal: AbortSignal;
  readonly #removed: string[] = [];
  readonly #deleted = new Set<StoredSnapshot>();
  #refused: string | undefined;
  #deletingMs = 0;

  constructor(store: BackupStoreClient, signal: AbortSignal) {
    this.#store = store;
    this.#signal = signal;
  }

  get result(): PruneResult {
    return { removed: this.#removed, refused: this.#refused };
  }

  refuse(error: unknown): void {
    this.#signal.throwIfAborted();
    this.#refused ??= errorText(error);
  }

  remainderOf(history: RevisionHistory): RevisionHistory {
    return { ...history, snapshots: history.snapshots.filter((each) => !this.#deleted.has(each)) };
  }

  async removeSnapshots(snapshots: readonly UsableSnapshot[]): Promise<void> {
    for (const snapshot of snapshots) {
      // Delete the manifest first. If the data remains, a later run removes it as a leftover.
      if (await this.#remove(`${snapshot.stem}${MANIFEST_EXTENSION}`)) {
        this.#deleted.add(snapshot);
        this.#removed.push(snapshot.stem);
        await this.#remove(snapshot.manifest.stored.name);
      }
    }
  }

  async removeLeftovers(names: readonly string[]): Promise<void> {
    for (const name of names) {
      this.#removed.push(...((await this.#remove(name)) ? [name] : []));
    }
  }

  /** Updates the index, so that the listing stops offering the changes up to `floor`, and then deletes them. */
  async expireChanges(history: RevisionHistory, floor: bigint, margin: number): Promise<void> {
    const index = nextIndexOf(history, { floor, margin });
    const update = async (): Promise<void> => {
      for (const name of index === undefined
        ? []
        : await writeIndex(this.#store, history, index, this.#signal)) {
        // An index that a lock protects is not an expired backup.
        await this.#store.remove(name, this.#signal).catch(() => undefined);
      }
    };
    // A full volume accepts the index only after the deletion.
    const isIndexed = await update().then(
      () => true,
      () => false,
    );
    for (const kind of floor > 0n && history.isContinuous ? SEGMENT_DIRECTORIES : []) {
      await this.#removeSegments(`${history.folder}${history.id}/${kind}/`, floor);
    }
    if (!isIndexed) {
      // Another Pod may have just written the next index.
      await update().catch(ignoring('STORE_OBJECT_EXISTS'));
    }
  }

  /** Finds the segments in the store instead of the catalog, which does not show what an earlier run has left. */
  async #removeSegments(prefix: string, floor: bigint): Promise<void> {
    let names: string[] = [];
    const flush = async (): Promise<boolean> => {
      const startedMs = performance.now();
      const results = await Promise.all(names.map((name) => this.#remove(name)));
      names = [];
      this.#deletingMs += performance.now() - startedMs;
      // If a whole batch is locked, the newer segments are locked too.
      return results.includes(true) && this.#deletingMs < DELETING_MS_MAX;
    };
    for await (const { name, first, last } of listSegments(this.#store, prefix, undefined, this.#signal)) {
      if (first > floor || (last <= floor && names.push(name) >= PARALLEL_DELETES && !(await flush()))) {
        break;
      }
    }
    await flush();
  }

  /** Returns false if the object is locked, which does not prevent the deletion of other objects. */
  async #remove(name: string): Promise<boolean> {
    try {
      await this.#store.remove(name, this.#signal);
      return true;
    } catch (error) {
      if (errorCode(error) !== 'STORE_OBJECT_LOCKED') {
        throw error;
      }
      this.refuse(error);
      return false;
    }
  }
}
