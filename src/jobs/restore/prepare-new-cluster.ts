/** The steps of the restore Job that apply only to a new cluster: reading the stored spec, and taking over. */

import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import type { EtcdRestoreStatus } from '../../api/types/etcd-restore.ts';
import { lineagesOf } from '../../backup-catalog/backup-history-lineage.ts';
import { locateSnapshot } from '../../backup-catalog/backup-names.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { takeoverDirectoryOf, writeTakeover } from '../../backup-catalog/takeover-marks.ts';
import type { RestoreJobConfig } from '../../resources/restore/restore-job-config.ts';
import { streamOf } from '../../runtime/byte-stream.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { inspectBackup } from './inspect-backup.ts';
import { openRestoreStore, type PreparedCopy } from './prepare-data-to-serve.ts';

class SecretsNotStoredError extends Error {
  readonly code = 'SECRETS_NOT_STORED';
}

class TakeoverError extends Error {
  readonly code = 'TAKEOVER_IMPOSSIBLE';
}

/** Returns the status that the operator creates the cluster from. A rehearsal also keeps the selection. */
export async function readBackupForCluster(
  config: RestoreJobConfig,
  signal: AbortSignal,
): Promise<Pick<EtcdRestoreStatus, 'backup' | 'selection'>> {
  const { pick, restore } = config;
  await using opened = await openRestoreStore(config);
  const isRehearsal = config.rehearsedSinceMs !== undefined;
  const readAtMs = Date.now();
  const found =
    pick.kind === 'named' || pick.kind === 'newest'
      ? await inspectBackup({ ...opened, toleratesGaps: isRehearsal }, pick, signal)
      : undefined;
  const clusterSpec = await found?.readSpec();
  const secrets = config.restoresSecrets && (await found?.readSecrets());
  if (config.restoresSecrets && !secrets) {
    throw new SecretsNotStoredError(
      'the backup has no Secrets that the encryption key can read; only an EtcdBackup with includeSecrets stores them',
    );
  }
  if (config.takeoverTime !== undefined) {
    if (found?.folder === undefined) {
      throw new TakeoverError(
        'the path names no backup in the directory of a backup history, so no cluster would find the mark',
      );
    }
    await checkWritable(
      opened.store,
      `${takeoverDirectoryOf(found.folder, found.manifest.cluster.id)}${restore.uid}.check`,
      signal,
    );
  }
  const remarks = [
    ...(found?.remarks ?? []),
    ...(clusterSpec ? [] : ['No spec is stored with this backup.']),
  ];
  return {
    backup: {
      ...(clusterSpec && { clusterSpec }),
      ...(secrets && { encryptedSecrets: secrets.stored.toString('base64') }),
      ...(found && { dataAgeSeconds: Math.max(0, Math.round((readAtMs - found.newestMs) / 1_000)) }),
      message: remarks.join(' '),
    },
    ...(isRehearsal && found?.selection && { selection: found.selection }),
  };
}

/** Fails before the download, which can take long, if the credentials are read-only. */
async function checkWritable(store: BackupStore, name: string, signal: AbortSignal): Promise<void> {
  await store.write(name, streamOf([Buffer.from('\n')]), signal).catch((error: unknown) => {
    if (errorCode(error) !== 'STORE_OBJECT_EXISTS') {
      throw errorCode(error) === 'STORE_FORBIDDEN'
        ? new TakeoverError(`the takeover mark cannot be written: ${errorText(error)}`)
        : error;
    }
  });
  await store.remove(name, signal).catch(() => undefined);
}

/** Marks the restored history. If the old cluster has since been restored in place, its newest history is marked too. */
export async function takeOver(
  config: RestoreJobConfig,
  { manifest, revision }: PreparedCopy,
  time: string,
  signal: AbortSignal,
): Promise<void> {
  const { folder, id } = locateSnapshot(manifest?.stored.name ?? '') ?? {};
  if (manifest === undefined || folder === undefined) {
    throw new TakeoverError('the restored snapshot is not in the directory of a backup history');
  }
  await using opened = await openRestoreStore(config);
  const { store } = opened;
  const lineage = lineagesOf((await readCatalog(store, folder, signal)).histories).find((histories) =>
    histories.some((each) => each.folder === folder && each.id === id),
  );
  const author = `EtcdRestore ${config.restore.namespace}/${config.restore.name}`;
  for (const clusterID of new Set([manifest.cluster.id, lineage?.at(-1)?.clusterId ?? manifest.cluster.id])) {
    await writeTakeover(store, folder, { clusterID, time, revision }, author, signal);
  }
}
