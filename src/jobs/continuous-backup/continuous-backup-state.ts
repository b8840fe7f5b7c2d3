/** Derives the state of an archive from its notifications, and reports that state as a status and as metrics. Pure. */

import type { BackupProblem } from '../../api/backup-reasons.ts';
import { transitionTime } from '../../api/transition-time.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { countOf } from '../../backup-catalog/segment-names.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { ArchiveNotification } from './continuous-backup-loop.ts';

export type ArchiveState = {
  /** The ID of the history that the archive writes to. */
  readonly history: string | undefined;
  /** The last stored revision, and when the archive received it. */
  readonly newestRevision: bigint | undefined;
  readonly newestAtMs: number | undefined;
  readonly segments: number;
  /** Every change up to this time is stored. */
  readonly confirmedAtMs: number | undefined;
  /** The most recent range of revisions that was lost since this process started. */
  readonly gap: { readonly after: bigint; readonly before: bigint } | undefined;
  /** Why the archive is currently not storing changes. */
  readonly problem: string | undefined;
  /** Whether the archive is taking a base snapshot for the next changes. */
  readonly isSnapshotting: boolean;
};

export const NO_ARCHIVE: ArchiveState = {
  history: undefined,
  newestRevision: undefined,
  newestAtMs: undefined,
  segments: 0,
  confirmedAtMs: undefined,
  gap: undefined,
  problem: undefined,
  isSnapshotting: false,
};

export function applyArchiveNotification(
  state: ArchiveState,
  notification: ArchiveNotification,
): ArchiveState {
  switch (notification.kind) {
    case 'follows': {
      const { history, from } = notification;
      const newestAtMs =
        history.segments.findLast(({ last }) => last === from)?.lastSeenAtMs ??
        history.snapshots.findLast(({ revision }) => BigInt(revision) === from)?.takenAtMs;
      return {
        ...state,
        history: history.id,
        segments: countOf(history.segments),
        newestRevision: from,
        newestAtMs,
        confirmedAtMs: state.history === history.id ? state.confirmedAtMs : undefined,
        problem: undefined,
        isSnapshotting: false,
      };
    }
    case 'listed': {
      const { segments = [] } = notification.histories.find(({ id }) => id === state.history) ?? {};
      return { ...state, segments: countOf(segments) };
    }
    case 'upkeep-failed':
      return state;
    case 'confirmed':
      return { ...state, confirmedAtMs: notification.wallMs };
    case 'stored':
      return {
        ...state,
        segments: state.segments + 1,
        newestRevision: notification.segment.last,
        newestAtMs: notification.segment.lastSeenAtMs,
        problem: undefined,
      };
    case 'gap':
      return { ...state, gap: { after: notification.after, before: notification.before } };
    case 'needs-snapshot':
      return { ...state, isSnapshotting: true };
    case 'interrupted':
      return { ...state, problem: notification.why, isSnapshotting: false };
  }
}

/**
 * Returns the length of the most recent period that a restore could not recover, or undefined if nothing is stored yet.
 */
export function lagMsOf({ confirmedAtMs, newestAtMs }: ArchiveState, nowMs: number): number | undefined {
  const sinceMs = confirmedAtMs ?? newestAtMs;
  return sinceMs === undefined ? undefined : Math.max(0, nowMs - sinceMs);
}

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
