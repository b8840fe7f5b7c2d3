import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { openBackupApis } from '../../adapters/etcd/etcd3-connect-for-backups.ts';
import type { ArchiveNotification } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import { runContinuousBackupLoop } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import { lineageOf } from '../../model/restore-progress-record.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { readState } from '../local/restore-local-cluster.ts';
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
      () => ({ name, namespace: null, uid: null, schedule: null, ...identityOf(folder) }),
      signal,
    );
  } finally {
    apis.close();
  }
}

/** A restore changes the identity while the continuous backup runs. */
function identityOf(folder: string) {
  const { formation, restores } = readState(folder).stored;
  if (formation.phase !== 'Formed') {
    throw new Error('the cluster is forming');
  }
  const { generation, clusterId: id } = formation;
  return { generation, id, ...lineageOf(restores, id) };
}
