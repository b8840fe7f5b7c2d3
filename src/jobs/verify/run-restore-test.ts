/**
 * The entry point of a restore test Job, which restores the latest state of a schedule and reports the result in the
 * EtcdBackup status.
 */

import type { BackupProblem } from '../../api/backup-reasons.ts';
import { transitionTime } from '../../api/transition-time.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import {
  BACKUP_CONFIG_VARIABLE,
  parseBackupJobConfig,
  STATUS_OWNERS,
} from '../../resources/backup/backup-job-config.ts';
import { schedulePickOf, WORK_PATH } from '../../resources/restore/restore-job-config.ts';
import { systemClock } from '../../runtime/clock.ts';
import { errorCode } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { Environment } from '../job-runtime/create-job-status-writer.ts';
import { openJobStatus } from '../job-runtime/create-job-status-writer.ts';
import { problemOf } from '../job-runtime/job-errors.ts';
import { openJobStore } from '../job-runtime/open-job-store.ts';
import { readBackupStatus } from '../job-runtime/read-backup-status.ts';
import { backupFolderOf } from '../job-runtime/report-stored-backups.ts';
import { type BuiltData, describeComparison } from '../restore/build-from-restore-point.ts';
import { findEtcdContainerBinaries } from '../restore/find-etcd-binaries.ts';
import { verifyBackup } from './verify-backup.ts';

/** Runs the Job. On failure, reports the error in the status and then rejects. */
export async function runRestoreTest(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  const before = await readBackupStatus(status.api, config.backup, signal);
  const report = (
    conditionStatus: Condition['status'],
    problem: BackupProblem,
    lastVerifiedTime: string | undefined,
  ): Promise<unknown> => {
    const verified = { type: 'Verified', status: conditionStatus };
    const lastTransitionTime = transitionTime(before.conditions, verified, timestampOf(Date.now()));
    const conditions = [
      { ...verified, ...problem, observedGeneration: config.backup.generation, lastTransitionTime },
    ];
    // Server-side apply removes a field that its owner omits, so a failure report repeats the time of the last success.
    const fields = { conditions, ...(lastVerifiedTime === undefined ? {} : { lastVerifiedTime }) };
    return status.writerOf(config.backup, STATUS_OWNERS.drill).writeResult(fields, signal);
  };
  try {
    const { status: verdict, ...result } = verdictOf(await testRestore(config, before, signal));
    logger.info(result.message);
    await report(verdict, result, verdict === 'True' ? timestampOf(Date.now()) : before.lastVerifiedTime);
  } catch (error) {
    if (errorCode(error) === 'BACKUP_MISSING' && before.lastSuccessfulTime === undefined) {
      await report(
        'Unknown',
        {
          reason: 'BackupAwaited',
          message: 'The schedule has not stored a backup yet, so there is nothing to test.',
        },
        undefined,
      );
      return;
    }
    await report('False', problemOf(error), before.lastVerifiedTime).catch(() => undefined);
    throw error;
  }
}

async function testRestore(
  config: BackupJobConfig,
  status: EtcdBackupStatus,
  signal: AbortSignal,
): Promise<BuiltData> {
  await using opened = await openJobStore(config);
  const programs = await findEtcdContainerBinaries(signal);
  const pick = {
    ...schedulePickOf(backupFolderOf(config), config.backup.name, status),
    clusterUid: config.cluster.uid,
  };
  const deps = { ...opened, programs, clock: systemClock, quotaBytes: config.cluster.quotaBytes };
  return await verifyBackup(deps, pick, config.cluster.version, WORK_PATH, signal);
}

/** A test that has compared nothing proves only that etcd starts. */
export function verdictOf(built: BuiltData): BackupProblem & Pick<Condition, 'status'> {
  const { manifest, revision, comparedRevision, remarks } = built;
  const replayed = revision - BigInt(manifest?.etcd.revision ?? revision);
  const changes = replayed === 0n ? '' : `, and ${replayed} later revisions were replayed`;
  const witness = manifest?.etcd.hash?.witness;
  const message = [
    `The backup of ${manifest?.takenAt} was restored into a separate etcd${changes}. That test instance served revision ${revision}.`,
    describeComparison(built),
    ...(witness === undefined
      ? []
      : [`A second member, ${witness.memberId}, had the same keys as the source of the backup.`]),
    ...(comparedRevision === undefined
      ? [
          'The member reported no hash, or compacted its history while the backup started. The next backup records a new hash.',
        ]
      : []),
    ...remarks,
  ].join(' ');
  return comparedRevision === undefined
    ? { status: 'Unknown', reason: 'NotCompared', message }
    : { status: 'True', reason: 'Restored', message };
}
