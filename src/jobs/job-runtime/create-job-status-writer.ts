/** Connects a Job to the API server, so that the Job can write the status of its EtcdBackup. */

import { createHttpObjectApi } from '../../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../adapters/kube/http-transport.ts';
import type { ObjectWriter, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { podCredentials } from '../../adapters/kube/pod-credentials.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import { STATUS_OWNERS } from '../../resources/backup/backup-job-config.ts';
import { API_ACCESS_PATH } from '../../resources/container-paths.ts';
import type { Logger } from '../../runtime/logger.ts';
import { StatusWriter } from './status-writer.ts';

export type JobStatus = AsyncDisposable & {
  readonly api: ObjectWriter & RecordClient;
  /** Returns a writer for the status fields of `backup` that the field manager `owner` owns. */
  readonly writerOf: (backup: BackupJobConfig['backup'], owner: string) => StatusWriter<EtcdBackupStatus>;
};

export type Environment = Readonly<Record<string, string | undefined>>;

/** Connects to the API server as the Pod's ServiceAccount. `apiOf` returns a client that writes as this field manager. */
export function openJobApi(
  environment: Environment,
): AsyncDisposable & { readonly apiOf: (fieldManager: string) => ReturnType<typeof createHttpObjectApi> } {
  const transport = createHttpTransport(podCredentials(API_ACCESS_PATH, environment));
  return {
    apiOf: (fieldManager) => createHttpObjectApi({ transport, fieldManager }),
    [Symbol.asyncDispose]: () => transport.close(),
  };
}

export function openJobStatus(environment: Environment, logger: Logger): JobStatus {
  const { apiOf, ...connection } = openJobApi(environment);
  return {
    ...connection,
    api: apiOf(STATUS_OWNERS.backup),
    writerOf: ({ name, namespace, uid }, owner) =>
      new StatusWriter({ api: apiOf(owner), type: ETCD_BACKUP, object: { name, namespace, uid }, logger }),
  };
}
