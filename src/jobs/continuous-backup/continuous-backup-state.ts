/** The state of an archive, derived from its notifications. */
import { countOf } from '../../backup-catalog/segment-names.ts';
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
