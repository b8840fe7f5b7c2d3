/** Where an archive stands: in the status of its schedule, and as metrics. Pure. */

import { transitionTime } from '../../api/transition-time.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { type ArchiveState, lagMsOf } from './archive-state.ts';

/** `before` is the condition that was written last. */
export function archiveStatusOf(
  state: ArchiveState,
  before: Condition | undefined,
  observedGeneration: number,
  nowMs: number,
): EtcdBackupStatus & { readonly conditions: readonly [Condition] } {
  const { history, newestRevision, newestAtMs, confirmedAtMs, segments } = state;
  const lagMs = lagMsOf(state, nowMs);
  const said = verdictOf(state);
  const archiving = { type: 'Archiving', ...said };
  const lastTransitionTime = transitionTime(before && [before], archiving, timestampOf(nowMs));
  return {
    archive: {
      reportTime: timestampOf(nowMs),
      ...(history === undefined ? {} : { history }),
      ...(confirmedAtMs === undefined ? {} : { confirmedTime: timestampOf(confirmedAtMs) }),
      ...(newestRevision === undefined ? {} : { newestRevision: Number(newestRevision) }),
      ...(newestAtMs === undefined ? {} : { newestTime: timestampOf(newestAtMs) }),
      segments,
      ...(lagMs === undefined ? {} : { lagSeconds: Math.floor(lagMs / 1_000) }),
    },
    conditions: [{ ...archiving, observedGeneration, lastTransitionTime }],
  };
}

function verdictOf({
  history,
  isSnapshotting,
  problem,
  gap,
}: ArchiveState): Pick<Condition, 'status' | 'reason' | 'message'> {
  if (isSnapshotting) {
    return {
      status: 'Unknown',
      reason: 'Snapshotting',
      message: 'Taking the snapshot that new changes are added to.',
    };
  }
  if (problem !== undefined) {
    return { status: 'False', reason: 'Interrupted', message: `No changes are stored now: ${problem}.` };
  }
  if (history === undefined) {
    return {
      status: 'Unknown',
      reason: 'Starting',
      message: 'It waits for a member and the store to answer.',
    };
  }
  return gap === undefined
    ? { status: 'True', reason: 'Following', message: 'Every change is stored as it comes.' }
    : {
        status: 'True',
        reason: 'GapClosed',
        message: `Changes are stored again. What happened after revision ${gap.after} and before ${gap.before} was not archived, and cannot be restored.`,
      };
}

/** In the text format of Prometheus. */
export function archiveMetricsOf(state: ArchiveState, nowMs: number): string {
  const lagMs = lagMsOf(state, nowMs);
  const gauges: readonly (readonly [name: string, help: string, value: number | undefined])[] = [
    ['newest_revision', 'Newest revision that a restore can go to.', numberOf(state.newestRevision)],
    ['newest_timestamp_seconds', 'When the last stored change was made.', secondsOf(state.newestAtMs)],
    ['segments', 'Objects in the store that hold changes.', state.segments],
    ['lag_seconds', 'How much of the latest past is not stored yet.', secondsOf(lagMs)],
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
