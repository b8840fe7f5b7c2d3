/** Extracts from a trace when each new agent reached each stage of joining. */
import type { TraceEntry } from './cluster-trace.ts';

/** Times in milliseconds since the step started. Null if the stage was not observed. */
export type JoinTimeline = {
  readonly ordinal: number;
  /** The agent process was started. */
  readonly execMs: number | null;
  /** The agent is listening. */
  readonly startedMs: number | null;
  /** The agent has observed the cluster and made its first decision. */
  readonly firstDecisionMs: number | null;
  /** The member was added to the member list. */
  readonly registeredMs: number | null;
  /** The agent gave etcd its configuration. */
  readonly admittedMs: number | null;
  /** The agent observed that etcd has caught up. */
  readonly caughtUpMs: number | null;
  /** The member was promoted to voter. */
  readonly promotedMs: number | null;
};

/** Returns a timeline for each of `ordinals`, relative to `startedMs`. */
export function joinTimelinesOf(
  entries: readonly TraceEntry[],
  ordinals: readonly number[],
  startedMs: number,
): readonly JoinTimeline[] {
  return ordinals.map((ordinal) => {
    const own = entriesOfCurrentAgent(entries, ordinal);
    const msOf = (matches: (entry: TraceEntry) => boolean): number | null => {
      const atMs = own.find(matches)?.atMs;
      return atMs === undefined ? null : atMs - startedMs;
    };
    const decided = (decision: string) => (entry: TraceEntry) =>
      entry.kind === 'decision' && entry.decision === decision;
    const done = (call: string) => (entry: TraceEntry) =>
      entry.kind === 'call' && entry.call === call && entry.outcome === 'done';
    return {
      ordinal,
      execMs: msOf((entry) => entry.kind === 'process'),
      startedMs: msOf((entry) => entry.kind === 'started'),
      firstDecisionMs: msOf((entry) => entry.kind === 'decision'),
      registeredMs: msOf(done('MemberAdd')),
      admittedMs: msOf(decided('start-joined')),
      caughtUpMs: msOf(decided('promote-self')),
      promotedMs: msOf(done('MemberPromote')),
    };
  });
}

/** Returns the time by which every new agent had made its first decision, or null if any agent has not. */
export function lastFirstDecisionMs(joins: readonly JoinTimeline[]): number | null {
  let last: number | null = null;
  for (const { firstDecisionMs } of joins) {
    if (firstDecisionMs === null) {
      return null;
    }
    last = Math.max(last ?? 0, firstDecisionMs);
  }
  return last;
}

/** Skips the entries of the previous agent with this ordinal, which can log something just before it is killed. */
function entriesOfCurrentAgent(entries: readonly TraceEntry[], ordinal: number): readonly TraceEntry[] {
  const own = entries.filter((entry) => entry.ordinal === ordinal);
  const start = own.findLastIndex((entry) => entry.kind === 'process');
  return own.slice(Math.max(0, start));
}
