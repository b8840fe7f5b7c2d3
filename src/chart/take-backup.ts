/** Backs up a release. The backups have the same format and location as those of an EtcdBackup. */

import { parseDurationMs } from '../api/parse-duration.ts';
import type { BackupStore } from '../api/types/backup-store.ts';
import { backUp, cleanUp } from '../jobs/backup/run-backup-job.ts';
import { openJobStore } from '../jobs/job-runtime/open-job-store.ts';
import type { JobEnvironment } from '../jobs/job-runtime/status-writer.ts';
import { lineageOf } from '../model/restore-progress-record.ts';
import { membersOf } from '../resources/backup/backup-job.ts';
import type { BackupJobConfig } from '../resources/backup/backup-job-config.ts';
import type { SecretSource } from '../resources/backup/credential-mount-paths.ts';
import { secretSourcesOf } from '../resources/backup/credential-mount-paths.ts';
import type { StoreConfig } from '../resources/backup/store-config.ts';
import { portsOf } from '../resources/chart-annotation.ts';
import { CONFIG_MAP } from '../resources/kubernetes-resource-kinds.ts';
import { entriesForBackup, type ObservedRecord } from '../resources/read/observed-cluster.ts';
import { readRecord } from '../resources/read/parse-kubernetes-objects.ts';
import { errorText } from '../runtime/error-text.ts';
import type { Logger } from '../runtime/logger.ts';
import type { ChartConfig } from './config.ts';
import { chartNamesOf, tlsModeOf } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { openChartContext, readObject } from './job-context.ts';
import { usedNamesOf } from './restore-requests.ts';

type StoreFields = Pick<BackupJobConfig, 'store' | 'secrets' | 'isEncrypted'>;

/** Returns the store, and the Secrets that the chart has mounted for it. */
export function storeFieldsOf(backup: NonNullable<ChartConfig['backup']>): StoreFields {
  return {
    store: backup.store,
    secrets: storeSecretsOf(backup.store.storageType, backup),
    isEncrypted: backup.encryptionKeySecret !== '',
  };
}

export function storeSecretsOf(
  storageType: StoreConfig['storageType'],
  values: Pick<
    NonNullable<ChartConfig['backup']>,
    'credentialsSecret' | 'credentialsKeys' | 'caSecret' | 'encryptionKeySecret'
  >,
): SecretSource[] {
  const { credentialsSecret: name, credentialsKeys: keys = {}, caSecret, encryptionKeySecret } = values;
  const key = keys['serviceAccount'];
  const credentials = name === '' ? {} : { credentialsSecret: { name, keys, ...(key && { key }) } };
  const stores: Readonly<Record<typeof storageType, Omit<BackupStore, 'storageType'>>> = {
    S3: { s3: { bucket: '', ...credentials, ...(caSecret === '' ? {} : { caSecret: { name: caSecret } }) } },
    GCS: { gcs: { bucket: '', ...credentials } },
    Azure: { azure: { account: '', container: '', ...credentials } },
    Local: {},
  };
  const encryption = encryptionKeySecret === '' ? undefined : { keySecret: { name: encryptionKeySecret } };
  const fields: Readonly<Record<string, string>> = {
    'ca.crt': 'backup.caSecret',
    key: 'backup.encryptionKeySecret',
  };
  return secretSourcesOf({ storageType, ...stores[storageType] }, encryption).map((source) => ({
    ...source,
    field: fields[source.file] ?? 'backup.credentialsSecret',
  }));
}

/** Returns the settings that a Job needs to connect to the members. */
export function chartMembersOf(config: ChartConfig): BackupJobConfig['members'] {
  return {
    ...membersOf({ name: config.name, tls: tlsModeOf(config.security) }, config),
    service: chartNamesOf(config.name).peerService,
    clientPort: portsOf(config).client,
  };
}

/** The entry point of the CronJob. */
export async function runChartBackup(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  await using context = openChartContext(environment, logger);
  const liveRecord = await readObject(
    context,
    CONFIG_MAP,
    chartNamesOf(context.config.name).formation,
    signal,
  );
  await takeChartBackup(context, readRecord(liveRecord), 'scheduled', signal);
}

export async function takeChartBackup(
  { config, logger }: ChartContext,
  observed: ObservedRecord,
  kind: 'scheduled' | 'safety',
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, version, backup } = config;
  const { record, restores } = entriesForBackup(observed) ?? {};
  if (record === undefined && observed.kind === 'unreadable') {
    throw new Error(`correct the ConfigMap ${chartNamesOf(name).formation}, in which ${observed.why}`);
  }
  if (backup === null || record?.phase !== 'Formed') {
    throw new Error(`there is nothing to back up, because the cluster ${name} has not formed yet`);
  }

  const { clusterUid: uid, generation, clusterId: id } = record;
  const { maxBackups, maxAge, compression } = backup;
  const retention = {
    ...(maxBackups && { maxBackups }),
    ...(maxAge && { maxAgeMs: parseDurationMs(maxAge) }),
  };
  const job: BackupJobConfig = {
    ...storeFieldsOf(backup),
    compression,
    backup: { name, namespace, uid, generation: 1 },
    cluster: {
      name,
      uid,
      generation,
      id,
      version,
      ...lineageOf(restores, id),
      usedRestores: usedNamesOf(restores, config.restore),
    },
    members: chartMembersOf(config),
    schedule: kind === 'scheduled' ? { runSpec: {}, retention } : null,
    ...(kind === 'safety' ? { precedes: 'Restore' } : {}),
  };

  await using opened = await openJobStore(job);
  const { stored, etcd } = await backUp(job, opened, signal);
  logger.info({ stored: stored.name, revision: etcd.revision }, 'backup stored');
  // The backup is stored, so a failure from here on must not make Kubernetes take another one.
  await cleanUp(opened.store, job, new Map(), logger, signal).catch((error: unknown) =>
    logger.warn({ why: errorText(error) }, 'failed to delete expired backups'),
  );
}
