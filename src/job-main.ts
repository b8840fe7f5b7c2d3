/**
 * The entry point of all Job Pods. It is separate from the agent, so that agents do not load the storage client
 * libraries.
 */

import { writeFileSync } from 'node:fs';
import { thenEndJob } from './chart/end-job.ts';
import { runChartDefrag } from './chart/run-defrag.ts';
import { runPrepare } from './chart/run-prepare.ts';
import { runChartRestoreKeys } from './chart/run-restore-keys.ts';
import { runSetup } from './chart/run-setup.ts';
import { runChartBackup } from './chart/take-backup.ts';
import { runBackupJob } from './jobs/backup/run-backup-job.ts';
import { runContinuousBackupPod } from './jobs/continuous-backup/run-continuous-backup-pod.ts';
import { runDefrag } from './jobs/defrag/run-defrag.ts';
import { isPermanent, problemOf } from './jobs/job-runtime/job-errors.ts';
import { runStoreCheck } from './jobs/job-runtime/report-stored-backups.ts';
import { runSourceCheck } from './jobs/migration/run-source-check.ts';
import { receiveUpload } from './jobs/restore/prepare-data-to-serve.ts';
import { runRestoreJob } from './jobs/restore/run-restore-job.ts';
import { runRestoreKeysJob } from './jobs/restore-keys/run-restore-keys-job.ts';
import { runUsage } from './jobs/usage/run-usage.ts';
import { runRestoreTest } from './jobs/verify/run-restore-test.ts';
import { PERMANENT_EXIT_CODE } from './resources/backup/job-pod.ts';
import { errorCode, errorText } from './runtime/error-text.ts';
import { createLogger } from './runtime/logger.ts';

const TERMINATION_LOG = '/dev/termination-log';

/** The kubelet keeps 4,096 bytes of a termination message. */
const MESSAGE_CHARS_MAX = 1_000;

const TASKS = {
  restore: runRestoreJob,
  receive: receiveUpload,
  'check-source': runSourceCheck,
  archive: runContinuousBackupPod,
  check: runStoreCheck,
  drill: runRestoreTest,
  defrag: runDefrag,
  usage: runUsage,
  'restore-keys': runRestoreKeysJob,
  'chart-prepare': thenEndJob(runPrepare),
  'chart-setup': thenEndJob(runSetup),
  'chart-backup': thenEndJob(runChartBackup),
  'chart-restore-keys': thenEndJob(runChartRestoreKeys),
  'chart-defrag': thenEndJob(runChartDefrag),
};

const stop = new AbortController();
for (const name of ['SIGTERM', 'SIGINT'] as const) {
  process.once(name, () => stop.abort());
}

const logger = createLogger('info', {});
const run = TASKS[process.argv[2] as keyof typeof TASKS] ?? runBackupJob;

// If a library leaves a promise pending and the event loop drains, the Job must not count as complete.
process.exitCode = 1;

run(process.env, logger, stop.signal).then(
  () => exit(0),
  (error: unknown) => {
    // A permanent error is the user's to fix, so a stack trace would only hide its message.
    logger.error(
      isPermanent(error) ? { code: errorCode(error) } : { err: error instanceof Error ? error : undefined },
      errorText(error),
    );
    const { reason, message } = problemOf(error);
    try {
      // The operator reads this message even if the Job could not reach the API server.
      writeFileSync(
        TERMINATION_LOG,
        JSON.stringify({ reason, message: message.slice(0, MESSAGE_CHARS_MAX) }),
        { flag: 'r+' },
      );
    } catch {
      // The file exists only in a Pod.
    }
    exit(isPermanent(error) ? PERMANENT_EXIT_CODE : 1);
  },
);

/** Exits within a second, so that a stalled connection in a library does not keep the Pod running. */
function exit(code: number): void {
  process.exitCode = code;
  setTimeout(() => process.exit(code), 1_000).unref();
}
