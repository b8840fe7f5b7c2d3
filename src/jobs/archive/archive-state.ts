/** The state of an archive, derived from its notifications. */
import type { ArchiveNews } from './record-changes.ts';

export type ArchiveState = {
  /** The ID of the history that the archive writes to. */
  readonly history: string | undefined;
  /** The last stored revision, and when the archive received it. */
  readonly newestRevision: bigint | undefined;
  readonly newestAtMs: number | undefined;
  readonly segments: number;
  /** Every change up to this time is stored. */
  readonly confirmedAtMs: number | undefined;
  /** The last revisions that were lost since this process started. */
  readonly gap: { readonly after: bigint; readonly before: bigint } | undefined;
  /** Why nothing is stored now. */
  readonly problem: string | undefined;
  /** Whether the archive is taking the snapshot that its next changes need. */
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

export function afterNews(state: ArchiveState, news: ArchiveNews): ArchiveState {
  switch (news.kind) {
    case 'follows': {
      const { history, from } = news;
      const newestAtMs =
        history.segments.findLast(({ last }) => last === from)?.lastSeenAtMs ??
        history.snapshots.findLast(({ revision }) => BigInt(revision) === from)?.takenAtMs;
      return {
        ...state,
        ...{ history: history.id, segments: history.segments.length, newestRevision: from, newestAtMs },
        confirmedAtMs: state.history === history.id ? state.confirmedAtMs : undefined,
        problem: undefined,
        isSnapshotting: false,
      };
    }
    case 'confirmed':
      return { ...state, confirmedAtMs: news.wallMs };
    case 'stored':
      return {
        ...state,
        segments: state.segments + 1,
        newestRevision: news.segment.last,
        newestAtMs: news.segment.lastSeenAtMs,
        problem: undefined,
      };
    case 'gap':
      return { ...state, gap: { after: news.after, before: news.before } };
    case 'needs-snapshot':
      return { ...state, isSnapshotting: true };
    case 'interrupted':
      return { ...state, problem: news.why, isSnapshotting: false };
  }
}

/** Returns how much of the recent past a restore would lack now, or undefined if nothing is stored yet. */
export function lagMsOf({ confirmedAtMs, newestAtMs }: ArchiveState, nowMs: number): number | undefined {
  const sinceMs = confirmedAtMs ?? newestAtMs;
  return sinceMs === undefined ? undefined : Math.max(0, nowMs - sinceMs);
}
