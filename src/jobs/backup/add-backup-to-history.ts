import type { ChangesApi } from '../../adapters/etcd/watch-changes-api.ts';
import { folderOf, snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { continuityOf, readContinuedHistory } from '../continuous-backup/detect-cluster-divergence.ts';
import { releaseInterimSnapshots } from '../retention/prune-backups.ts';
import type { SnapshotMember } from './query-snapshot-candidates.ts';
import type { BackedUpCluster, TakeBackupDeps } from './take-backup.ts';
import { takeBackup } from './take-backup.ts';

type CatalogedBackupDeps = Omit<TakeBackupDeps, 'nameOf' | 'timelineOf'> & { readonly changes: ChangesApi };

/** Stores a backup in the history that the cluster continues, or starts a new history if the cluster was rolled back. */
export function takeCatalogedBackup(
  deps: CatalogedBackupDeps,
  cluster: BackedUpCluster,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const timelineOf = async (source: SnapshotMember): Promise<number> => {
    const history = await readContinuedHistory(deps, folderOf(cluster), source, signal);
    return (await continuityOf({ ...deps, toleratesFailure: true }, history, source, signal)).timeline;
  };
  const take = (): Promise<BackupManifest> =>
    takeBackup({ ...deps, nameOf: snapshotNameOf, timelineOf }, cluster, signal);
  return take().catch(async (error: unknown) => {
    if (
      errorCode(error) === 'STORE_FULL' &&
      (await releaseInterimSnapshots(deps.store, folderOf(cluster), signal))
    ) {
      return take();
    }
    throw error;
  });
}
