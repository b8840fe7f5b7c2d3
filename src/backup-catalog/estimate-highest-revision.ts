/** Bounds the revisions that clients can have seen, if nothing but the store has survived. */

import type { BackupStoreClient } from '../adapters/backup-store/backup-store.ts';
import { ignoring } from './catalog-errors.ts';
import { listHistories } from './list-histories.ts';

/** 10,000 revisions per second, which is more than a cluster sustains on average. */
const REVISIONS_PER_MS = 10;
/** Limits the effect of a wrong clock. */
const AGE_MS_MAX = 5 * 365 * 24 * 3_600_000;

/**
 * Returns a revision that no cluster with backups in `folders` has reached by writing. The bound rises with time, so it
 * also keeps a restore above an earlier restore whose cluster was lost before its first backup.
 * @throws StoreError
 */
export async function estimateHighestRevision(
  store: BackupStoreClient,
  folders: readonly string[],
  nowMs: number,
  signal: AbortSignal,
): Promise<number> {
  let highest = 0;
  for (const folder of new Set(folders)) {
    // A backup can be restored by its name with credentials that cannot list this directory.
    const listings = (await listHistories(store, folder, signal).catch(ignoring('STORE_FORBIDDEN'))) ?? [];
    for (const { revision, takenAtMs } of listings.flatMap(({ snapshots }) => [...snapshots.values()])) {
      const ageMs = Math.min(AGE_MS_MAX, Math.max(0, nowMs - takenAtMs));
      highest = Math.max(highest, revision + ageMs * REVISIONS_PER_MS);
    }
  }
  return highest;
}
