/** Connects a Job to the API server, so that the Job can read and write the status of its object. */

import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import { createHttpObjectClient } from '../../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../adapters/kube/http-transport.ts';
import type { ObjectName, ObjectWriter, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { podCredentials } from '../../adapters/kube/pod-credentials.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { UncheckedObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP_SCHEMA } from '../../api/generated/etcd-backup-schema.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { pickValidFields } from '../../api/validation/validate-against-crd-schema.ts';
import { type BackupJobConfig, STATUS_OWNERS } from '../../resources/backup/backup-job-config.ts';
import { API_ACCESS_PATH } from '../../resources/container-paths.ts';
import { pause } from '../../runtime/abort-signals.ts';
import type { Logger } from '../../runtime/logger.ts';

/** Frequent enough for users to see progress, and rare enough not to load the API server. */
const PROGRESS_EVERY_MS = 5_000;
/** The retries outlast an API server restart, which takes less than a minute. */
const ATTEMPTS_MAX = 20;
const RETRY_MS = 5_000;

type StatusWriterDeps = {
  readonly api: Pick<ObjectWriter, 'applyStatus'>;
  readonly type: ResourceType<UncheckedObject>;
  readonly object: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly logger: Logger;
};

/** Writes the status of the object that a Job belongs to. */
export class StatusWriter<Status> {
  readonly #deps: StatusWriterDeps;
  #lastMs = Number.NEGATIVE_INFINITY;
  #inFlight: Promise<unknown> = Promise.resolve();

  constructor(deps: StatusWriterDeps) {
    this.#deps = deps;
  }

  /** Writes a progress update that a later update replaces. The write is rate-limited and is not retried. */
  writeProgress(status: () => Status, signal: AbortSignal): void {
    const nowMs = performance.now();
    if (nowMs - this.#lastMs >= PROGRESS_EVERY_MS) {
      this.#lastMs = nowMs;
      this.#inFlight = this.#write(status(), signal);
    }
  }

  /**
   * Writes a result, with retries, and returns the whole status, or undefined if the object was deleted. Rejects if the
   * API server does not accept the status.
   */
  async writeResult(status: Status, signal: AbortSignal): Promise<Status | undefined> {
    this.#lastMs = Number.POSITIVE_INFINITY;
    await this.#inFlight;
    let why = '';
    for (let attempt = 1; attempt <= ATTEMPTS_MAX && !signal.aborted; attempt++) {
      const result = await this.#write(status, signal);
      if (typeof result !== 'string') {
        return result.status;
      }
      why = result;
      await pause(RETRY_MS, signal);
    }
    throw new Error(`failed to write the status of the ${this.#deps.type.kind}: ${why}`);
  }

  /** Returns a string that says why the write failed. A deleted object counts as success, because it needs no status. */
  async #write(status: Status, signal: AbortSignal): Promise<{ readonly status?: Status } | string> {
    const { api, type, object: metadata, logger } = this.#deps;
    const outcome = await api.applyStatus(type, { metadata, status }, signal);
    if (outcome.kind === 'done' || outcome.kind === 'not-found') {
      // The API server has validated the status against the schema.
      return outcome.kind === 'done' ? { status: outcome.value.status as Status } : {};
    }
    const why = failureText(outcome);
    logger.warn({ why }, 'failed to write the status');
    return why;
  }
}

export type JobStatus = AsyncDisposable & {
  readonly api: ObjectWriter & RecordClient;
  /** Returns a writer for the status fields of `backup` that the field manager `owner` owns. */
  readonly writerOf: (backup: BackupJobConfig['backup'], owner: string) => StatusWriter<EtcdBackupStatus>;
};

export type JobEnvironment = Readonly<Record<string, string | undefined>>;

/** Connects to the API server as the Pod's ServiceAccount. `apiOf` returns a client that writes as this field manager. */
export function openJobApi(
  environment: JobEnvironment,
): AsyncDisposable & { readonly apiOf: (fieldManager: string) => ReturnType<typeof createHttpObjectClient> } {
  const transport = createHttpTransport(podCredentials(API_ACCESS_PATH, environment));
  return {
    apiOf: (fieldManager) => createHttpObjectClient({ transport, fieldManager }),
    [Symbol.asyncDispose]: () => transport.close(),
  };
}

export function openJobStatus(environment: JobEnvironment, logger: Logger): JobStatus {
  const { apiOf, ...connection } = openJobApi(environment);
  return {
    ...connection,
    api: apiOf(STATUS_OWNERS.backup),
    writerOf: ({ name, namespace, uid }, owner) =>
      new StatusWriter({ api: apiOf(owner), type: ETCD_BACKUP, object: { name, namespace, uid }, logger }),
  };
}

/** Returns the current status of an EtcdBackup. @throws Error if it cannot be read */
export async function readBackupStatus(
  api: Pick<RecordClient, 'read'>,
  { name, namespace }: ObjectName,
  signal: AbortSignal,
): Promise<EtcdBackupStatus> {
  const found = await api.read(ETCD_BACKUP, { name, namespace }, signal);
  if (found.kind !== 'done') {
    throw new Error(`failed to read the EtcdBackup ${name}: ${failureText(found)}`);
  }
  return pickValidFields(ETCD_BACKUP_SCHEMA, 'status', found.value.status).fields as EtcdBackupStatus;
}
