import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { openBackupApis } from '../../adapters/etcd/etcd3-connect-for-backups.ts';
import type { ArchiveNotification } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import { runContinuousBackupLoop } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { statusReportOf } from './status-report.ts';

type ArchiveOptions = {
  /** The state directory of the cluster. */
  readonly folder: string;
  readonly name: string;
  readonly store: BackupStoreClient;
  readonly maxLagMs: number;
  readonly onNotification: (news: ArchiveNotification) => void;
};

/**
 * Archives every change of a local cluster until `signal` is aborted.
 * @throws StoreError if a retry cannot fix the error
 */
export async function backUpClusterContinuously(
  { folder, name, store, maxLagMs, onNotification }: ArchiveOptions,
  signal: AbortSignal,
): Promise<void> {
  const apis = openBackupApis();
  try {
    await runContinuousBackupLoop(
      {
        ...apis,
        store,
        key: undefined,
        compression: 'zstd',
        maxLagMs,
        // Fetch the endpoints each time, because the members can change.
        clientUrls: async (callSignal) => statusReportOf(await fetchSnapshot(folder, callSignal)).endpoints,
        onNotification,
      },
      { name, namespace: null, uid: null, generation: 1, schedule: null },
      signal,
    );
  } finally {
    apis.close();
  }
}
