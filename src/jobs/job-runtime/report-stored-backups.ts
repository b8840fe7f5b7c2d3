/** Reports what the store holds in the status of an EtcdBackup, because `kubectl etcd` cannot reach the store itself. */

import type { BackupCatalog } from '../../api/types/backup-catalog.ts';
import {
  type ClusterIdentity,
  ownHistoriesOf,
  predecessorsOf,
} from '../../backup-catalog/backup-history-lineage.ts';
import { folderOf } from '../../backup-catalog/backup-names.ts';
import { isUsable, type RevisionHistory } from '../../backup-catalog/backup-revision-history.ts';
import { type ManifestCache, readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { selectLatest } from '../../backup-catalog/select-restore-point.ts';
import { summarizeStoredBackups } from '../../backup-catalog/summarize-stored-backups.ts';
import {
  BACKUP_CONFIG_VARIABLE,
  type BackupJobConfig,
  parseBackupJobConfig,
  STATUS_OWNERS,
} from '../../resources/backup/backup-job-config.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { type KeyedStore, keyIdsOf } from '../backup-format/encryption.ts';
import { openJobStore } from './open-job-store.ts';
import { type JobEnvironment, type JobStatus, openJobStatus } from './status-writer.ts';

/** These limits keep the status below 50 KB. */
const HISTORIES_MAX = 8;
const ENTRIES_MAX = 20;

type Listing = {
  readonly location: string;
  readonly histories: readonly RevisionHistory[];
  /** When the listing started. */
  readonly atMs: number;
  /** The keys that a restore of this EtcdBackup has. */
  readonly keyIds?: readonly string[];
  readonly retentionError?: string | undefined;
};

export function catalogStatusOf({ backup, cluster }: BackupJobConfig, listing: Listing): BackupCatalog {
  const { location, histories, atMs, keyIds, retentionError } = listing;
  const own = ownHistoriesOf(histories, ownerOf({ cluster }));
  const newest = own
    .flatMap(({ snapshots }) => snapshots.filter(isUsable))
    .findLast(({ schedule, manifest }) => schedule === backup.name && manifest.cluster.uid === cluster.uid);
  const [predecessor, ...others] = predecessorsOf(histories, own, cluster.parent).map(({ id }) => id);
  const viewer = { ...(keyIds && { keyIds, schedule: backup.name }), clusterUid: cluster.uid };
  const current = own.findLast(({ clusterId }) => clusterId === cluster.id);
  const restoreError =
    current && keyIds && restoreErrorOf(current, { ...listing, keyIds }, backup.name, cluster.uid);

  return {
    time: timestampOf(atMs),
    location,
    observedGeneration: backup.generation,
    clusterUID: cluster.uid,
    ...(newest === undefined
      ? {}
      : { lastBackupTime: timestampOf(newest.takenAtMs > atMs ? newest.storedAtMs : newest.takenAtMs) }),
    ...(predecessor === undefined ? {} : { predecessor }),
    ...(others.length === 0 ? {} : { otherPredecessors: others.slice(0, HISTORIES_MAX) }),
    ...(restoreError === undefined ? {} : { restoreError }),
    ...(retentionError === undefined ? {} : { retentionError }),
    histories: summarizeStoredBackups(histories, ENTRIES_MAX, viewer).filter(
      ({ id }, index) => index < HISTORIES_MAX || id === predecessor,
    ),
  };
}

/** Makes the selection of a restore of the schedule. A takeover and a predecessor have their own conditions. */
function restoreErrorOf(
  history: RevisionHistory,
  { location: place, histories, keyIds }: Required<Pick<Listing, 'location' | 'histories' | 'keyIds'>>,
  schedule: string,
  clusterUid: string,
): string | undefined {
  const isStored =
    history.segments.length > 0 || history.snapshots.some((each) => each.schedule === schedule);
  try {
    if (isStored) {
      const own = history.takeover ? { history: history.id } : { clusterUid, ignoresPredecessor: true };
      selectLatest(histories, { place, keyIds, schedule, ...own });
    }
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

export function ownerOf({ cluster }: Pick<BackupJobConfig, 'cluster'>): ClusterIdentity {
  return { uid: cluster.uid, clusterId: cluster.id, parent: cluster.parent };
}

export function backupFolderOf({ backup, cluster }: BackupJobConfig): string {
  return folderOf({ namespace: backup.namespace, name: cluster.name });
}

/** Lists the histories in the store's directory for the Job's cluster, and writes them to the status. */
export async function reportCatalog(
  { status, config }: { readonly status: JobStatus; readonly config: BackupJobConfig },
  { store, key }: KeyedStore,
  signal: AbortSignal,
  { cache, retentionError }: { readonly cache?: ManifestCache } & Pick<Listing, 'retentionError'> = {},
): Promise<BackupCatalog> {
  const atMs = Date.now();
  const { histories } = await readCatalog(store, backupFolderOf(config), signal, cache);
  const listing = { location: store.place, histories, atMs, keyIds: keyIdsOf(key), retentionError };
  const catalog = catalogStatusOf(config, listing);
  await status.writerOf(config.backup, STATUS_OWNERS.catalog).writeResult({ catalog }, signal);
  return catalog;
}

/** Checks a new or changed schedule by reading its Secrets and listing its store. Writes nothing to the store. */
export async function runStoreCheck(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  await using opened = await openJobStore(config);
  const catalog = await reportCatalog({ status, config }, opened, signal);
  logger.info({ histories: catalog.histories.length }, 'store checked');
}
