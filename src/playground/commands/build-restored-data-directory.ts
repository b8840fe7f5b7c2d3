import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { hasherOf } from '../../adapters/etcd/etcdutl.ts';
import { type BuiltData, buildFromRestorePoint } from '../../jobs/restore/build-from-restore-point.ts';
import { buildFromSurvivor } from '../../jobs/restore/build-from-surviving-member.ts';
import { createPrivateEtcd, createSurvivorEtcd } from '../../jobs/restore/temporary-etcd.ts';
import { QUOTA_BYTES_DEFAULT } from '../../model/disk-space-budget.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import type { RestoreDataTarget } from '../local/restore-local-cluster.ts';

type BackupSource = {
  readonly store: BackupStoreClient;
  readonly version: EtcdVersion;
  readonly etcd: EtcdBinaries;
  readonly skipsHashCheck?: boolean;
};

export type LocalBackupPick = Parameters<typeof buildFromRestorePoint>[1];

/**
 * Builds a data directory for a local cluster from a backup in `store`, and returns the revision of the backup.
 * @throws the same errors as `buildFromRestorePoint`
 */
export function buildLocalData(
  { store, version, etcd, skipsHashCheck = false }: BackupSource,
  pick: LocalBackupPick,
  data: RestoreDataTarget,
  signal: AbortSignal,
): Promise<BuiltData> {
  const deps = {
    store,
    key: undefined,
    selectWith: '--history ',
    etcdutl: etcd.etcdutl,
    hasher: hasherOf(etcd.etcdutl, version),
    etcd: createPrivateEtcd(etcd.etcd),
    snapshot: {
      skipsHashCheck,
      bytesMax: QUOTA_BYTES_DEFAULT,
      missingAuth:
        'the local cluster has no authentication, so restore the file on Kubernetes with `kubectl etcd restore --from-file`',
    },
  };
  const options = { ...data, version, bumpsRevision: true, quotaBytes: QUOTA_BYTES_DEFAULT };
  return withWorkDirectory(data, (workFolder) =>
    buildFromRestorePoint(deps, pick, options, workFolder, signal),
  );
}

/** Builds a data directory for a local cluster from the data of a stopped member that ran `version`. */
export function buildLocalDataFromSurvivor(
  { etcd, etcdutl }: EtcdBinaries,
  version: EtcdVersion,
  { dataDirectory, maxLearners }: { readonly dataDirectory: string; readonly maxLearners: number },
  data: RestoreDataTarget,
  signal: AbortSignal,
): Promise<bigint> {
  const deps = { etcdutl, etcd: createSurvivorEtcd(etcd, { ...version, maxLearners }) };
  const options = { ...data, bumpsRevision: true };
  const copyData = (folder: string): Promise<void> => cp(dataDirectory, folder, { recursive: true });
  return withWorkDirectory(data, (workFolder) =>
    buildFromSurvivor(deps, copyData, options, workFolder, signal),
  );
}

/**
 * Runs `build` with a work directory on the same file system as the data, so that the result can be moved into place
 * atomically. No agent mistakes the work directory for data.
 */
async function withWorkDirectory<T>(
  { dataDirectory }: RestoreDataTarget,
  build: (workFolder: string) => Promise<T>,
): Promise<T> {
  const workFolder = join(dirname(dataDirectory), 'restore');
  try {
    return await build(workFolder);
  } finally {
    await rm(workFolder, { recursive: true, force: true });
  }
}
