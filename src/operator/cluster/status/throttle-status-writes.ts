import type { EtcdClusterStatus, MemberStatus } from '../../../api/types/cluster-status.ts';
import type { Condition } from '../../../api/types/kubernetes.ts';
import { isSameJson } from '../../../model/canonical-json.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';

/** What to do with a newly computed status. */
type StatusChange =
  | { readonly kind: 'none' }
  | { readonly kind: 'write'; readonly status: EtcdClusterStatus }
  /** Write the status after this delay, if it still differs then. */
  | { readonly kind: 'later'; readonly afterMs: number };

/**
 * The minimum interval between writes for member changes. While members join and leave, there are a dozen changes per
 * second, which is too fast to follow and loads the API server.
 */
export const MEMBERS_WRITE_MS_MIN = 1_000;
/** The minimum interval between writes for message changes. A message with a counter changes on every agent check. */
export const MESSAGES_WRITE_MS_MIN = 2_000;
/**
 * The minimum interval between writes for counters such as the raft index, which change constantly while clients write.
 */
export const COUNTERS_WRITE_MS_MIN = 300_000;

/**
 * Decides whether to write `after` over `before`, the status on the API server. Fields and conditions of other writers
 * are ignored, and a new time of an agent's last report is not a change. So an idle cluster causes no writes, and a
 * busy but stable cluster causes one write every five minutes.
 *
 * @param writtenMs when `before` was written, on the clock of `nowMs`, if known to the millisecond
 */
export function statusChange(
  before: EtcdClusterStatus | undefined,
  after: EtcdClusterStatus,
  nowMs: number,
  writtenMs: number = writtenAtMs(before),
): StatusChange {
  const isSame = (view: (status: EtcdClusterStatus) => unknown): boolean =>
    before !== undefined && isSameJson(view(ownPart(before, after)), view(after));
  const [, waitMs] = WAITS.find(([view]) => !isSame(view)) ?? [];
  if (waitMs === undefined) {
    return { kind: 'none' };
  }
  const sinceMs = Math.max(0, nowMs - writtenMs);
  return sinceMs >= waitMs ? write(after, nowMs) : { kind: 'later', afterMs: waitMs - sinceMs };
}

/**
 * For each part of the status, the minimum time from the last write until a change is written. The first part that
 * differs applies.
 */
const WAITS: readonly (readonly [view: (status: EtcdClusterStatus) => unknown, waitMs: number])[] = [
  [urgentFieldsOf, 0],
  [withoutTexts, MEMBERS_WRITE_MS_MIN],
  [withoutCounters, MESSAGES_WRITE_MS_MIN],
  [countersOf, COUNTERS_WRITE_MS_MIN],
];

function write(status: EtcdClusterStatus, nowMs: number): StatusChange {
  return { kind: 'write', status: { ...status, lastUpdateTime: timestampOf(nowMs) } };
}

/** Returns when the status was written. A status without a timestamp counts as written long ago. */
function writtenAtMs(status: EtcdClusterStatus | undefined): number {
  return Date.parse(status?.lastUpdateTime ?? '') || 0;
}

/** Returns the part of the previous status that this operator writes. */
function ownPart(
  { lastBackupTime: _, lastUpdateTime: __, ...own }: EtcdClusterStatus,
  after: EtcdClusterStatus,
): EtcdClusterStatus {
  // These conditions are removed when they no longer apply, which also counts as a change.
  const types = new Set([
    'BackupReady',
    'PredecessorFound',
    'Superseded',
    'CompactionNeeded',
    'QuorumConcentrated',
    ...(after.conditions ?? []).map(({ type }) => type),
  ]);
  return own.conditions === undefined
    ? own
    : { ...own, conditions: own.conditions.filter(({ type }) => types.has(type)) };
}

/** Returns the fields that users and programs wait for, whose changes are written immediately. */
function urgentFieldsOf({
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

function withoutCounters({ members, conditions, ...others }: EtcdClusterStatus): unknown {
  return { ...others, members: byName(members).map(withoutMemberCounters), conditions: byType(conditions) };
}

function withoutTexts({ message: _, members, conditions, ...others }: EtcdClusterStatus): unknown {
  return {
    ...others,
    members: byName(members).map(({ message: __, ...row }) => withoutMemberCounters(row)),
    conditions: byType(conditions).map(({ message: __, ...condition }) => condition),
  };
}

function withoutMemberCounters({
  raftIndex: _,
  lagEntries: __,
  dbSizeBytes: ___,
  observedAt: ____,
  ...row
}: MemberStatus): unknown {
  return row;
}

/**
 * Returns the counters. Lag is excluded: it follows from the indexes, and is set only if two reports are close in time.
 */
function countersOf({ members }: EtcdClusterStatus): unknown {
  return byName(members).map(({ raftIndex, dbSizeBytes }) => ({ raftIndex, dbSizeBytes }));
}

function byName(members: readonly MemberStatus[] = []): readonly MemberStatus[] {
  return members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function byType(conditions: readonly Condition[] = []): readonly Condition[] {
  return conditions.toSorted((a, b) => (a.type < b.type ? -1 : 1));
}
