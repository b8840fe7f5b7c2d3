/** Reports the progress of an archive in the status of its EtcdBackup and as metrics. Pure. */

import type { BackupProblem } from '../../api/backup-reasons.ts';
import { transitionTime } from '../../api/transition-time.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { type ArchiveState, lagMsOf } from './continuous-backup-state.ts';

/** Returns the status fields of the archive. `before` is the most recently written condition. */
export function archiveStatusOf(
  state: ArchiveState,
  before: Condition | undefined,
  observedGeneration: number,
  nowMs: number,
): EtcdBackupStatus & { readonly conditions: readonly [Condition] } {
  const { history, newestRevision, newestAtMs, confirmedAtMs, segments } = state;
  const lagMs = lagMsOf(state, nowMs);
  const condition = archivingConditionOf(state);
  const archiving = { type: 'Archiving', ...condition };
  const lastTransitionTime = transitionTime(before && [before], archiving, timestampOf(nowMs));
  return {
    archive: {
      reportTime: timestampOf(nowMs),
      ...(history === undefined ? {} : { history }),
      ...(confirmedAtMs === undefined ? {} : { confirmedTime: timestampOf(confirmedAtMs) }),
      ...(newestRevision === undefined ? {} : { newestRevision: Number(newestRevision) }),
      ...(newestAtMs === undefined ? {} : { newestTime: new Date(newestAtMs).toISOString() }),
      segments,
      ...(lagMs === undefined ? {} : { lagSeconds: Math.floor(lagMs / 1_000) }),
    },
    conditions: [{ ...archiving, observedGeneration, lastTransitionTime }],
  };
}

function archivingConditionOf({
  history,
  isSnapshotting,
  problem,
  gap,
}: ArchiveState): BackupProblem & Pick<Condition, 'status'> {
  if (isSnapshotting) {
    return {
      status: 'Unknown',
      reason: 'Snapshotting',
      message: 'Taking a base snapshot for the continuous backup.',
    };
  }
  if (problem !== undefined) {
    return {
      status: 'False',
      reason: 'Interrupted',
      message: `Changes are not being stored by the continuous backup: ${problem}.`,
    };
  }
  if (history === undefined) {
    return {
      status: 'Unknown',
      reason: 'Starting',
      message: 'Waiting for an etcd member and the backup store to respond.',
    };
  }
  return gap === undefined
    ? { status: 'True', reason: 'Following', message: 'Changes are being stored continuously.' }
    : {
        status: 'True',
        reason: 'GapClosed',
        message: `Changes are being stored again. The changes after revision ${gap.after} and before revision ${gap.before} were not backed up and cannot be restored.`,
      };
}

/** Returns the metrics of the archive in the Prometheus text format. */
export function archiveMetricsOf(state: ArchiveState, nowMs: number): string {
  const lagMs = lagMsOf(state, nowMs);
  const gauges: readonly (readonly [name: string, help: string, value: number | undefined])[] = [
    ['newest_revision', 'Newest revision that can be restored.', numberOf(state.newestRevision)],
    ['newest_timestamp_seconds', 'Time of the most recently stored change.', secondsOf(state.newestAtMs)],
    [
      'segments',
      'Number of change segments (files of continuous backup) in the backup store.',
      state.segments,
    ],
    [
      'lag_seconds',
      'Seconds of recent changes that the continuous backup has not stored yet.',
      secondsOf(lagMs),
    ],
  ];
  return gauges
    .filter(([, , value]) => value !== undefined)
    .map(
      ([name, help, value]) =>
        `# HELP quorate_archive_${name} ${help}\n# TYPE quorate_archive_${name} gauge\nquorate_archive_${name} ${value}\n`,
    )
    .join('');
}

function numberOf(revision: bigint | undefined): number | undefined {
  return revision === undefined ? undefined : Number(revision);
}

function secondsOf(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / 1_000;
}
