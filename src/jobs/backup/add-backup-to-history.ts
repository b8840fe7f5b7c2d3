import type { ChangesApi } from '../../adapters/etcd/watch-changes-api.ts';
import { folderOf, snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import type { ManifestCache } from '../../backup-catalog/list-stored-backups.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { continuityOf } from '../continuous-backup/detect-cluster-divergence.ts';
import type { SnapshotMember } from './query-snapshot-candidates.ts';
import type { BackedUpCluster, TakeBackupDeps } from './take-backup.ts';
import { takeBackup } from './take-backup.ts';

type CatalogedBackupDeps = Omit<TakeBackupDeps, 'nameOf' | 'timelineOf'> & { readonly changes: ChangesApi };

/** Stores a backup in the history that the cluster continues, or starts a new history if the cluster was rolled back. */
export async function takeCatalogedBackup(
  deps: CatalogedBackupDeps,
  cluster: BackedUpCluster,
  signal: AbortSignal,
  cache?: ManifestCache,
): Promise<BackupManifest> {
  const { histories } = await readCatalog(deps.store, folderOf(cluster), signal, cache);
  const timelineOf = async (source: SnapshotMember): Promise<number> =>
    (await continuityOf(deps, histories, source, signal)).timeline;
  return takeBackup({ ...deps, nameOf: snapshotNameOf, timelineOf }, cluster, signal);
}
