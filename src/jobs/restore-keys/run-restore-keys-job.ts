/** The entry point of a Job that restores keys. It builds the data like a full restore, but never serves it to a member. */

import { rm } from 'node:fs/promises';
import { databaseOf } from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { fetchMetrics, QUOTA_METRIC } from '../../adapters/etcd/startup-status-reader.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { EtcdRestoreStatus } from '../../api/types/etcd-restore.ts';
import { KEYS_FINISHED } from '../../model/restore-progress-record.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import {
  parseRestoreJobConfig,
  RESTORE_CONFIG_VARIABLE,
  type RestoreJobConfig,
} from '../../resources/restore/restore-job-config.ts';
import {
  parseRestoreKeysRequest,
  RESTORE_KEYS_VARIABLE,
  type RestoreKeysRequest,
} from '../../resources/restore/restore-keys-request.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { Logger } from '../../runtime/logger.ts';
import { connectToEtcdCluster, readAgentIdentity } from '../job-runtime/connect-to-etcd-cluster.ts';
import { errorReportOf } from '../job-runtime/job-errors.ts';
import { type JobEnvironment, openJobApi, StatusWriter } from '../job-runtime/status-writer.ts';
import { type PreparedCopy, prepareCopy } from '../restore/prepare-data-to-serve.ts';
import { describeKeysResult } from './plan-key-writes.ts';
import { restoreKeys } from './restore-keys.ts';

export async function runRestoreKeysJob(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseRestoreJobConfig(environment[RESTORE_CONFIG_VARIABLE] ?? '');
  const request = parseRestoreKeysRequest(environment[RESTORE_KEYS_VARIABLE]);
  if (config.replaces === null) {
    throw new Error('the job config from the operator does not specify a cluster');
  }
  const { generation: _unused, ...object } = config.restore;
  await using connection = openJobApi(environment);
  const writerOf = (fieldManager: string) =>
    new StatusWriter<EtcdRestoreStatus>({
      api: connection.apiOf(fieldManager),
      type: ETCD_RESTORE,
      object,
      logger,
    });

  const before = await writerOf('quorate-restore').writeResult(progressOf(DOWNLOADING), signal);
  const writer = writerOf('quorate-restore');
  const effects: KeysJobEffects = {
    onSelected: async (selection) =>
      void (await writerOf('quorate-selection').writeResult({ selection }, signal)),
    onProgress: (message) => writer.writeProgress(() => progressOf(message), signal),
    // The operator has taken the backup before it started this Job.
    backUp: async () => undefined,
  };

  try {
    const job = { ...config, pinned: before?.selection };
    await writer.writeResult(
      await restoreKeysFromStore(job, config.replaces, request, effects, signal),
      signal,
    );
  } catch (error) {
    await writer.writeResult({ job: errorReportOf(error, config) }, signal).catch(() => undefined);
    throw error;
  }
}

export const DOWNLOADING = 'Downloading and verifying the backup.';

export function progressOf(message: string): EtcdRestoreStatus {
  return { job: { reason: message === DOWNLOADING ? 'Downloading' : 'RestoringKeys', message } };
}

export type KeysJobEffects = {
  readonly onSelected: Parameters<typeof prepareCopy>[3];
  readonly onProgress: (message: string) => void;
  readonly backUp: () => Promise<void>;
};

/** Returns the last report of the Job. */
export async function restoreKeysFromStore(
  config: RestoreJobConfig,
  { cluster: name, members }: { readonly cluster: string; readonly members: BackupJobConfig['members'] },
  request: RestoreKeysRequest,
  { onSelected, ...effects }: KeysJobEffects,
  signal: AbortSignal,
): Promise<Pick<EtcdRestoreStatus, 'job' | 'keys'>> {
  const { quotaBytes = Infinity, token } = config.target;
  // No member starts on this data, so its revisions, its size and its users do not matter.
  const { snapshot: rules, ...others } = config;
  const source = {
    ...others,
    isSecure: true,
    target: { ...config.target, bumpsRevision: false, toleratesExcess: true },
    snapshot: rules && { skipsHashCheck: rules.skipsHashCheck, bytesMax: rules.bytesMax },
  };
  let copy: PreparedCopy | undefined;
  const buildDatabase = async (): Promise<string> => {
    copy = await prepareCopy(source, token, undefined, onSelected, signal);
    return databaseOf(copy.dataDirectory);
  };
  // In the etcd chart, the work volume can outlive this Pod.
  await using _ = {
    [Symbol.asyncDispose]: async () => copy && rm(copy.dataDirectory, { recursive: true, force: true }),
  };

  using cluster = await connectToEtcdCluster({ cluster: { name }, backup: config.restore, members });
  const identity = members.clientScheme === 'https' ? await readAgentIdentity('client') : undefined;
  const http = createHttpClient({ identity: () => identity });
  await using _http = { [Symbol.asyncDispose]: () => http.close() };
  const readQuota = async (clientUrl: string): Promise<number | undefined> =>
    Number((await fetchMetrics(http, clientUrl, signal)).get(QUOTA_METRIC)) || undefined;

  const keys = await restoreKeys(
    { ...cluster, ...effects, quotaBytes, readQuota, buildDatabase },
    request,
    signal,
  );
  const { revision, manifest, remarks = [] } = copy ?? {};
  const message = [
    // Without continuous backup, a requested time selects a snapshot that can be much older.
    manifest !== undefined && manifest.etcd.revision === revision
      ? `The keys were compared with the backup of ${manifest.takenAt} (revision ${revision}), so every write since then counts as a difference.`
      : `The keys were compared with revision ${revision} from the backup store.`,
    ...remarks,
    describeKeysResult(keys, request.dryRun),
  ];
  return { keys, job: { reason: KEYS_FINISHED, message: message.join(' ') } };
}
