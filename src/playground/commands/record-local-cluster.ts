import { openBackupApis } from '../../adapters/etcd/etcd3-backup-apis.ts';
import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import type { ArchiveNews } from '../../jobs/archive/record-changes.ts';
import { recordCluster } from '../../jobs/archive/record-cluster.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { statusReportOf } from './status-report.ts';

type RecordWish = {
  /** State folder of the cluster, and its name. */
  readonly folder: string;
  readonly name: string;
  readonly store: BackupStore;
  readonly maxLagMs: number;
  readonly onNews: (news: ArchiveNews) => void;
};

/** Stores every change of a local cluster until `signal` fires. @throws StoreError that no patience helps against */
export async function recordLocalCluster(
  { folder, name, store, maxLagMs, onNews }: RecordWish,
  signal: AbortSignal,
): Promise<void> {
  const apis = openBackupApis();
  try {
    await recordCluster(
      {
        ...apis,
        store,
        key: undefined,
        compression: 'zstd',
        maxLagMs,
        // Members come and go.
        clientUrls: async (given) => statusReportOf(await fetchSnapshot(folder, given)).endpoints,
        onNews,
      },
      { name, namespace: null, uid: null, generation: 1, schedule: null },
      signal,
    );
  } finally {
    apis.close();
  }
}
