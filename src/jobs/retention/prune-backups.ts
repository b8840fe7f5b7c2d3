/**
 * Deletes the objects that have expired under the retention policy. A failure here never fails the backup that was just
 * stored.
 */

import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { MANIFEST_EXTENSION } from '../../backup-catalog/backup-names.ts';
import type { StoredSnapshot } from '../../backup-catalog/backup-revision-history.ts';
import type { ManifestCache } from '../../backup-catalog/list-stored-backups.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { RetentionPolicy } from './expired-backups.ts';
import type { RetentionOwner } from './select-objects-to-delete.ts';
import { expiredSnapshots, leftoversOf, obsoleteSegments } from './select-objects-to-delete.ts';

export type PruneResult = {
  /** The stems of deleted snapshots, and the names of other deleted objects. */
  readonly removed: readonly string[];
  /** Why expired objects remain, such as an object lock. */
  readonly refused: string | undefined;
};

/** A day of changes can be 17,000 segments. */
const PARALLEL_DELETES = 8;

/** Applies the retention policy. `folder` is the cluster's directory in the store; see `folderOf`. */
export async function pruneBackups(
  store: BackupStore,
  folder: string,
  owner: RetentionOwner,
  policy: RetentionPolicy,
  nowMs: number,
  signal: AbortSignal,
  cache?: ManifestCache,
): Promise<PruneResult> {
  const removed: string[] = [];
  let refused: string | undefined;
  // A locked object does not prevent the deletion of other objects.
  const remove = async (label: string, names: readonly string[]): Promise<boolean> => {
    try {
      for (const name of names) {
        await store.remove(name, signal);
      }
      removed.push(label);
      return true;
    } catch (error) {
      if (errorCode(error) !== 'STORE_OBJECT_LOCKED') {
        throw error;
      }
      refused ??= errorText(error);
      return false;
    }
  };
  try {
    const catalog = await readCatalog(store, folder, signal, cache);
    const deleted = new Set<StoredSnapshot>();
    for (const snapshot of expiredSnapshots(catalog, owner, policy, nowMs)) {
      // Delete the manifest first. If the data remains, a later run removes it as a leftover.
      if (
        await remove(snapshot.stem, [`${snapshot.stem}${MANIFEST_EXTENSION}`, snapshot.manifest.stored.name])
      ) {
        deleted.add(snapshot);
      }
    }
    const segments = owner.schedule === null ? [] : obsoleteSegments(catalog, owner, deleted);
    const names = [...segments.map((segment) => segment.name), ...leftoversOf(catalog, owner, nowMs)];
    for (let at = 0; at < names.length; at += PARALLEL_DELETES) {
      await Promise.all(names.slice(at, at + PARALLEL_DELETES).map((name) => remove(name, [name])));
    }
  } catch (error) {
    signal.throwIfAborted();
    return { removed, refused: errorText(error) };
  }
  return { removed, refused };
}
