/** The entry point of the Job that `kubectl etcd restore --prefix` creates for a release. It reports in its own annotation. */

import type { EtcdRestoreStatus } from '../api/types/etcd-restore.ts';
import { problemOf } from '../jobs/job-runtime/job-errors.ts';
import type { JobEnvironment } from '../jobs/job-runtime/status-writer.ts';
import { KeysRefusedError } from '../jobs/restore-keys/restore-keys.ts';
import {
  DOWNLOADING,
  type KeysJobEffects,
  progressOf,
  restoreKeysFromStore,
} from '../jobs/restore-keys/run-restore-keys-job.ts';
import { CONFIG_MAP } from '../resources/kubernetes-resource-kinds.ts';
import { entriesForBackup } from '../resources/read/observed-cluster.ts';
import { readRecord } from '../resources/read/parse-kubernetes-objects.ts';
import {
  KEYS_STATUS_ANNOTATION,
  parseRestoreKeysRequest,
  RESTORE_KEYS_VARIABLE,
} from '../resources/restore/restore-keys-request.ts';
import { errorText } from '../runtime/error-text.ts';
import type { Logger } from '../runtime/logger.ts';
import { chartNamesOf } from './config.ts';
import { annotateOwnJob } from './end-job.ts';
import { openChartContext, readObject } from './job-context.ts';
import { jobConfigOf } from './restore-driver.ts';
import { chartMembersOf, takeChartBackup } from './take-backup.ts';

const PROGRESS_EVERY_MS = 2_000;

export async function runChartRestoreKeys(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  await using context = openChartContext(environment, logger);
  const { config } = context;
  const { source, ...request } = parseRestoreKeysRequest(environment[RESTORE_KEYS_VARIABLE]);
  const { path = '', time = '', history = '', revision, pinned } = source ?? {};

  let known: EtcdRestoreStatus = {};
  let written: Promise<unknown> = Promise.resolve();
  let progressMs = Number.NEGATIVE_INFINITY;
  const report = (status: EtcdRestoreStatus): Promise<void> => {
    known = { ...known, ...status };
    const value = JSON.stringify(known);
    const write = written.then(() => annotateOwnJob(context, KEYS_STATUS_ANNOTATION, value, signal));
    written = write.catch(() => undefined);
    return write;
  };

  try {
    await report(progressOf(DOWNLOADING));
    const observed = readRecord(
      await readObject(context, CONFIG_MAP, chartNamesOf(config.name).formation, signal),
    );
    const { record, restores } = entriesForBackup(observed) ?? {};
    if (record?.phase !== 'Formed' || restores?.active !== undefined) {
      throw new KeysRefusedError(
        `${config.name} is being created or restored; run the command again afterward`,
      );
    }

    const effects: KeysJobEffects = {
      onSelected: (selection) => report({ selection, clusterID: record.clusterId }),
      onProgress: (message) => {
        if (performance.now() - progressMs >= PROGRESS_EVERY_MS) {
          progressMs = performance.now();
          report(progressOf(message)).catch((error: unknown) => logger.warn(errorText(error)));
        }
      },
      backUp: async () => {
        await report(progressOf('Backing up the cluster before keys are overwritten or deleted.'));
        await takeChartBackup(context, observed, 'safety', signal);
      },
    };
    const values = { name: 'keys', path, time, history, survivor: '', revision };
    const release = { maxLearners: record.maxLearners, address: undefined, clusterUid: record.clusterUid };
    const job = {
      ...jobConfigOf(config, values, { uid: 'keys', revisionFloor: 0 }, release),
      pinned,
      selectWith: '--history ',
    };
    const target = { cluster: config.name, members: chartMembersOf(config) };
    await report(await restoreKeysFromStore(job, target, request, effects, signal));
  } catch (error) {
    await report({ job: { ...problemOf(error), isError: true } }).catch(() => undefined);
    throw error;
  }
}
