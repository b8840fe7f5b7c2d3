import type { EtcdClusterStatus, MemberStatus } from '../../../api/types/cluster-status.ts';
import type { Condition } from '../../../api/types/kubernetes.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';

/** What to do with a newly computed status. */
type StatusChange =
  | { readonly kind: 'none' }
  | { readonly kind: 'write'; readonly status: EtcdClusterStatus }
  /** Write it after this time, if it still differs then. */
  | { readonly kind: 'later'; readonly afterMs: number };

/**
 * While members join and leave, there are a dozen changes a second: more than anybody can follow, and a load for the
 * API server.
 */
export const ROWS_MS_MIN = 1_000;
/** Messages with a counter change each time an agent looks. */
export const TEXT_MS_MIN = 2_000;
/** Figures such as the raft index change all the time while clients write. */
export const FIGURES_MS_MIN = 300_000;

/**
 * Whether `after` is worth writing over `before`, the status that the API server has. Fields and conditions of other
 * writers are ignored. The time of an agent's last report alone is no change. So a quiet cluster needs no writes, and
 * a busy one that is settled needs one every five minutes.
 * @param writtenMs when `before` was written, on the clock of `nowMs`, if that is known to the millisecond
 */
export function statusChange(
  before: EtcdClusterStatus | undefined,
  after: EtcdClusterStatus,
  nowMs: number,
  writtenMs: number = writtenAtMs(before),
): StatusChange {
  const isSame = (view: (status: EtcdClusterStatus) => unknown): boolean =>
    before !== undefined && canonical(view(ownPart(before, after))) === canonical(view(after));
  const [, waitMs] = WAITS.find(([view]) => !isSame(view)) ?? [];
  if (waitMs === undefined) {
    return { kind: 'none' };
  }
  const sinceMs = Math.max(0, nowMs - writtenMs);
  return sinceMs >= waitMs ? write(after, nowMs) : { kind: 'later', afterMs: waitMs - sinceMs };
}

/**
 * For each part of the status, how long after the last write a change of it is written. The first part that differs
 * counts.
 */
const WAITS: readonly (readonly [view: (status: EtcdClusterStatus) => unknown, waitMs: number])[] = [
  [headlineOf, 0],
  [withoutTexts, ROWS_MS_MIN],
  [withoutFigures, TEXT_MS_MIN],
  [figuresOf, FIGURES_MS_MIN],
];

function write(status: EtcdClusterStatus, nowMs: number): StatusChange {
  return { kind: 'write', status: { ...status, lastUpdateTime: timestampOf(nowMs) } };
}

/** A status without a time counts as written long ago. */
function writtenAtMs(status: EtcdClusterStatus | undefined): number {
  const ms = Date.parse(status?.lastUpdateTime ?? '');
  return Number.isNaN(ms) ? 0 : ms;
}

/** The part of `before` that this operator writes. */
function ownPart(
  { lastBackupTime: _, lastUpdateTime: __, ...own }: EtcdClusterStatus,
  after: EtcdClusterStatus,
): EtcdClusterStatus {
  // These two conditions are removed when they no longer apply, which is a change too.
  const types = new Set([
    'BackupReady',
    'PredecessorFound',
    ...(after.conditions ?? []).map(({ type }) => type),
  ]);
  return own.conditions === undefined
    ? own
    : { ...own, conditions: own.conditions.filter(({ type }) => types.has(type)) };
}

/** The fields that people and programs wait for. */
function headlineOf({
  phase,
  size,
  clusterID,
  version,
  targetVersion,
  generation,
  observedGeneration,
  conditions,
}: EtcdClusterStatus): unknown {
  const verdicts = byType(conditions).map(({ type, status, reason }) =>
    type === 'Progressing' ? { type, status } : { type, status, reason },
  );
  return { phase, size, clusterID, version, targetVersion, generation, observedGeneration, verdicts };
}

function withoutFigures({ members, conditions, ...others }: EtcdClusterStatus): unknown {
  return { ...others, members: byName(members).map(withoutMemberFigures), conditions: byType(conditions) };
}

function withoutTexts({ message: _, members, conditions, ...others }: EtcdClusterStatus): unknown {
  return {
    ...others,
    members: byName(members).map(({ message: __, ...row }) => withoutMemberFigures(row)),
    conditions: byType(conditions).map(({ message: __, ...condition }) => condition),
  };
}

function withoutMemberFigures({
  raftIndex: _,
  lagEntries: __,
  dbSizeBytes: ___,
  observedAt: ____,
  ...row
}: MemberStatus): unknown {
  return row;
}

/** Lags are left out: they follow from the indexes, and are only there when two reports are from the same time. */
function figuresOf({ members }: EtcdClusterStatus): unknown {
  return byName(members).map(({ raftIndex, dbSizeBytes }) => ({ raftIndex, dbSizeBytes }));
}

function byName(members: readonly MemberStatus[] = []): readonly MemberStatus[] {
  return members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function byType(conditions: readonly Condition[] = []): readonly Condition[] {
  return conditions.toSorted((a, b) => (a.type < b.type ? -1 : 1));
}

/** The same text for equal JSON, whatever the order of its fields. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_, field: unknown) =>
    typeof field === 'object' && field !== null && !Array.isArray(field)
      ? Object.fromEntries(Object.entries(field).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : field,
  );
}
