/**
 * Compares what a schedule has stored with what its spec requires. A missing Job or an archive that does not report
 * counts as unhealthy.
 */

import type { BackupProblem, BackupReason } from '../../api/backup-reasons.ts';
import type { EtcdBackupSpec, EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { parseCronLine } from '../../api/validation/cron-line.ts';
import { findCondition } from '../../cluster/status-conditions.ts';
import { maxLagMsOf } from '../../resources/backup/backup-job.ts';
import { ARCHIVE_REPORT_MS } from '../../resources/backup/backup-job-config.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { sentenceOf } from './diagnose-stuck-backup-pods.ts';
import { nextRunMs } from './next-scheduled-run-time.ts';

export type ObservedRun = {
  readonly name: string;
  readonly createdAtMs: number;
  readonly isFinished: boolean;
  readonly problem: BackupProblem | undefined;
};

/** The problem of each task of a schedule, in order of precedence. */
export type ScheduleProblems = {
  readonly [task in 'backup' | 'archive' | 'catalog' | 'check' | 'drill' | 'spec']: BackupProblem | undefined;
};

export type ScheduleFacts = {
  readonly nowMs: number;
  readonly spec: EtcdBackupSpec & { readonly schedule: string };
  readonly status: EtcdBackupStatus;
  /** The time from which both the schedule and its cluster existed. */
  readonly sinceMs: number;
  readonly lastSuccessMs: number | undefined;
  /** From the listing of the store for the current spec and cluster. */
  readonly restoreError?: string | undefined;
  /** Whether the objects of the schedule have changed within the last minute, so that Kubernetes may not have acted yet. */
  readonly isSettling: boolean;
  readonly backups: readonly ObservedRun[];
  readonly drills: readonly ObservedRun[];
  /** Undefined if no check is needed. */
  readonly check: { readonly problem: BackupProblem | undefined } | undefined;
  /** The last Warning about the CronJob of the backups. */
  readonly cronWarning: string | undefined;
  readonly archivePod: BackupProblem | undefined;
  /** How long the operator has seen no new report from the archive. */
  readonly archiveSilentMs: number;
  /** The result of the last call. A cause is retained while Kubernetes retries, and after its Job was removed. */
  readonly previous: Partial<ScheduleProblems>;
};

/** Kubernetes creates a Job within seconds of its scheduled time. */
export const START_MS_MAX = 45_000;

/** A backup of the largest database takes minutes. */
const RUN_MS_MAX = 3_600_000;

/** Three reports in a row are missing. */
export const SILENCE_MS_MAX = 3 * ARCHIVE_REPORT_MS + 5_000;

/** A restart of the watched member, or of the archive, takes less than this. */
const LAG_MARGIN_MS = 30_000;

export function scheduleProblems(facts: ScheduleFacts): ScheduleProblems {
  const { check, previous, restoreError } = facts;
  const { error } = facts.status.storedSpec ?? {};
  return {
    backup: backupProblem(facts),
    archive:
      facts.spec.continuous === undefined
        ? undefined
        : archiveProblem(facts, maxLagMsOf(facts.spec.continuous)),
    catalog:
      restoreError === undefined
        ? undefined
        : {
            reason: 'BackupNotRestorable',
            message: `A restore of the newest backups would fail: ${sentenceOf(restoreError)}`,
          },
    check: check && (check.problem ?? previous.check),
    drill: facts.spec.drill === undefined ? undefined : drillProblem(facts, facts.spec.drill.schedule),
    spec:
      error === undefined
        ? undefined
        : {
            reason: 'SpecNotStored',
            message: `Failed to store the cluster's spec or Secrets with the backups: ${sentenceOf(error)}`,
          },
  };
}

/** Returns when the first backup that is not stored yet is due. */
export function backupDueMs({
  spec,
  lastSuccessMs,
  sinceMs,
}: Pick<ScheduleFacts, 'spec' | 'lastSuccessMs' | 'sinceMs'>): number | undefined {
  return nextRunMs(spec.schedule, spec.timeZone, lastSuccessMs ?? sinceMs);
}

function backupProblem(facts: ScheduleFacts): BackupProblem | undefined {
  const { nowMs, lastSuccessMs, cronWarning, spec } = facts;
  const dueMs = backupDueMs(facts);
  if (dueMs === undefined) {
    return {
      reason: 'SpecInvalid',
      message: `The schedule "${spec.schedule}" never runs; correct spec.schedule.`,
    };
  }
  if ((lastSuccessMs ?? 0) > nowMs + RUN_MS_MAX) {
    const message = `The last backup is dated ${timestampOf(lastSuccessMs ?? 0)}, which is in the future; synchronize the clocks of the nodes.`;
    return { reason: 'ClockSkewed', message };
  }
  const task = { noun: 'backup', runs: facts.backups, dueMs, doneMs: lastSuccessMs };
  return taskProblem(
    { ...task, reason: 'BackupOverdue', previous: facts.previous.backup, warning: cronWarning },
    facts,
  );
}

function drillProblem(facts: ScheduleFacts, schedule: string): BackupProblem | undefined {
  const { status, spec, sinceMs, lastSuccessMs } = facts;
  const verified = findCondition(status, 'Verified');
  if (verified?.status === 'False') {
    return { reason: 'RestoreTestFailed', message: `The restore test failed: ${verified.message}` };
  }
  const doneMs = Date.parse(status.lastVerifiedTime ?? '') || undefined;
  const zone = spec.timeZone ?? parseCronLine(spec.schedule).timeZone;
  // A test that ran before the first backup had nothing to restore. One that compared nothing has left no time.
  const unknownSinceMs = verified?.reason === 'NotCompared' ? undefined : lastSuccessMs;
  const fromMs = verified?.status === 'Unknown' ? (unknownSinceMs ?? facts.nowMs) : (doneMs ?? sinceMs);
  const dueMs = nextRunMs(schedule, zone, fromMs) ?? Infinity;
  const task = { noun: 'restore test', runs: facts.drills, dueMs, doneMs };
  return taskProblem(
    { ...task, reason: 'RestoreTestOverdue', previous: facts.previous.drill, warning: undefined },
    facts,
  );
}

type ScheduledTask = {
  readonly noun: string;
  readonly reason: BackupReason;
  readonly runs: readonly ObservedRun[];
  readonly dueMs: number;
  /** The time of the last success. */
  readonly doneMs: number | undefined;
  readonly previous: BackupProblem | undefined;
  readonly warning: string | undefined;
};

function taskProblem(
  task: ScheduledTask,
  { nowMs, isSettling, status }: ScheduleFacts,
): BackupProblem | undefined {
  const { noun, reason, dueMs, doneMs = 0, previous, warning } = task;
  const isDue = nowMs >= dueMs;
  // An older Job that has not finished keeps Kubernetes from starting the next one.
  const runs = task.runs
    .filter(({ createdAtMs, isFinished }) => createdAtMs > doneMs || (isDue && !isFinished))
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  const failing = runs.find(({ problem }) => problem !== undefined);
  if (failing !== undefined || !isDue) {
    return failing?.problem;
  }

  const running = runs.find(({ isFinished }) => !isFinished);
  if (running !== undefined && nowMs - running.createdAtMs > RUN_MS_MAX) {
    return { reason, message: `The ${noun} Job ${running.name} has not finished after an hour.` };
  }

  // After an operator restart, the previous result is available only from the status.
  const reported = status.conditions?.find((each) => each.type === 'Ready' && each.reason === reason);
  const known = previous ?? (reported && { reason, message: reported.message });
  if (
    running !== undefined ||
    isSettling ||
    nowMs - dueMs <= START_MS_MAX ||
    (known !== undefined && known.reason !== reason)
  ) {
    return known;
  }

  const cause = warning === undefined ? 'Kubernetes has not started a Job for it.' : sentenceOf(warning);
  return { reason, message: `The ${noun} that was due at ${timestampOf(dueMs)} is missing: ${cause}` };
}

function archiveProblem(facts: ScheduleFacts, maxLagMs: number): BackupProblem | undefined {
  const { status, archivePod, archiveSilentMs, nowMs } = facts;
  const archiving = findCondition(status, 'Archiving');
  if (archivePod !== undefined) {
    return archivePod;
  }
  if (archiveSilentMs > SILENCE_MS_MAX || archiving?.reason === ARCHIVE_SILENT) {
    const since = status.archive?.reportTime === undefined ? '' : ` since ${status.archive.reportTime}`;
    return {
      reason: ARCHIVE_SILENT,
      message: `The archive Pod for continuous backup has not reported${since}, so recent changes may not be stored.`,
    };
  }

  const lagMs = status.archive?.lagSeconds === undefined ? undefined : status.archive.lagSeconds * 1_000;
  const isBehind = lagMs !== undefined && lagMs > maxLagMs + LAG_MARGIN_MS;
  if (archiving?.status === 'False') {
    return isBehind || lagMs === undefined
      ? { reason: 'ArchiveInterrupted', message: archiving.message }
      : undefined;
  }
  if (archiving?.status === 'Unknown') {
    const limitMs = archiving.reason === 'Snapshotting' ? RUN_MS_MAX : 2 * START_MS_MAX;
    return nowMs - Date.parse(archiving.lastTransitionTime) > limitMs
      ? {
          reason: 'ArchiveBehind',
          message: `Continuous backup has stored no changes since ${archiving.lastTransitionTime}: ${archiving.message}`,
        }
      : facts.previous.archive;
  }
  return isBehind
    ? {
        reason: 'ArchiveBehind',
        message:
          'Continuous backup is further behind than continuous.maxLag allows; check the speed of the backup store, and the rateLimit and resources fields.',
      }
    : undefined;
}

/** The reason of `Archiving` once the operator has expired the status of the archive. */
export const ARCHIVE_SILENT = 'ArchiveSilent';
