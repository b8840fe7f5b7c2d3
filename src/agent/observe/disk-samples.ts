/** Computes the latency of etcd's disk from consecutive readings of its metrics. The functions are pure. */

import type { EtcdPerformanceCounters } from '../../adapters/etcd/read-performance-metrics.ts';
import type { MemberView } from '../../model/agent-observed-state.ts';
import { HASH_MS_PER_BYTE, SLOW_DISK_MS } from '../decide/running/move-slow-leader.ts';

export type Reading = EtcdPerformanceCounters & {
  readonly readAtMs: number;
  readonly isStatusLate: boolean;
  /** The CPU time that etcd can use for one thread, as a share of a core. */
  readonly cpuLimit: number;
  readonly databaseBytes: number | undefined;
};

export type DiskSample = {
  readonly fromMs: number;
  readonly toMs: number;
  readonly syncs: number;
  /** The time that a write took, or has taken so far. 0 if there was none. */
  readonly writeMs: number;
  /** For how long the database had been blocked at the end of the sample. */
  readonly blockedMs: number;
  /** The last part of that time, for which the disk is the only explanation. */
  readonly stalledMs: number;
  readonly lateHeartbeats: number;
};

/** A write that takes this long is stalled. A severe latency must also last this long, so that one spike does not count. */
export const STALLED_MS = 2_400;

/** From this latency on, readiness probes and leases are at risk. */
const SEVERE_MS = 500;

/** A lower latency must last this long, with enough syncs for a meaningful average. */
const MODERATE_WINDOW_MS = 20_000;
const SYNCS_MIN = 10;

/** A disk that was slow stays a poor choice for a leader for this long. */
const KEPT_MS = 60_000;

/** A commit of the database writes a batch of requests, and takes longer than a WAL sync even on a fast disk. */
const SLOW_COMMIT_MS = 1_000;

/** bbolt syncs its data and then its meta page. Otherwise, a member with commits would seem twice as slow as its peers. */
const SYNCS_PER_COMMIT = 2;

/** An etcd that uses this share of its CPU while its database is blocked may be computing a hash. */
const BUSY_CPU_SHARE = 0.3;

/** The period in which late heartbeats are counted. */
const HEARTBEAT_PERIOD_MS = 10_000;

/** Appends the sample between two readings. There are no samples after the first reading of an etcd process. */
export function withSample(
  samples: readonly DiskSample[],
  before: Reading | undefined,
  after: Reading,
): readonly DiskSample[] {
  if (before === undefined || after.syncs < before.syncs) {
    return [];
  }

  const [fromMs, toMs] = [before.readAtMs, after.readAtMs];
  const syncs = after.syncs - before.syncs;
  const blockedMs = isBlocked(before, after) ? (samples.at(-1)?.blockedMs ?? 0) + toMs - fromMs : 0;
  const isStalled = blockedMs > 0 && !mayBeComputing(before, after, blockedMs);
  const stalledMs = isStalled ? (samples.at(-1)?.stalledMs ?? 0) + toMs - fromMs : 0;
  const grown = (field: 'commits' | 'commitSeconds'): number =>
    (after.backend?.[field] ?? 0) - (before.backend?.[field] ?? 0);
  const commitMs = averageMs(grown('commitSeconds'), grown('commits'));
  const writeMs = Math.max(
    averageMs(after.syncSeconds - before.syncSeconds, syncs),
    commitMs < SLOW_COMMIT_MS ? 0 : commitMs / SYNCS_PER_COMMIT,
    stalledMs,
  );
  const lateHeartbeats =
    ((after.lateHeartbeats - before.lateHeartbeats) * HEARTBEAT_PERIOD_MS) / (toMs - fromMs);

  return [
    ...samples.filter((each) => toMs - each.toMs < KEPT_MS),
    { fromMs, toMs, syncs, writeMs, blockedMs, stalledMs, lateHeartbeats },
  ];
}

function averageMs(seconds: number, count: number): number {
  return count === 0 ? 0 : (seconds / count) * 1_000;
}

/** Returns whether requests waited for the database during the entire sample, and no commit finished. */
function isBlocked(before: Reading, after: Reading): boolean {
  const [first, second] = [before.backend, after.backend];
  if (first === undefined || second === undefined || second.commits > first.commits) {
    return false;
  }

  const isApplyStuck =
    first.committedIndex > first.appliedIndex && second.appliedIndex === first.appliedIndex;
  return !second.isInMaintenance && (isApplyStuck || (before.isStatusLate && after.isStatusLate));
}

/** A blocked leader also uses CPU time to replicate writes, so that use counts only for as long as a hash can take. */
function mayBeComputing(before: Reading, after: Reading, blockedMs: number): boolean {
  const { cpuLimit, databaseBytes = Number.POSITIVE_INFINITY } = after;
  const cpuMs = ((after.backend?.cpuSeconds ?? 0) - (before.backend?.cpuSeconds ?? 0)) * 1_000;
  const isBusy = cpuMs >= BUSY_CPU_SHARE * cpuLimit * (after.readAtMs - before.readAtMs);
  return isBusy && blockedMs * cpuLimit < databaseBytes * HASH_MS_PER_BYTE;
}

export function summarizeSamples(
  samples: readonly DiskSample[],
  nowMs: number,
): Pick<MemberView, 'diskPace' | 'isDiskStalled' | 'lateHeartbeats'> {
  const writes = samples.filter(({ writeMs, toMs }) => writeMs > 0 && nowMs - toMs < MODERATE_WINDOW_MS);
  const long = latest(samples, MODERATE_WINDOW_MS);
  const hasManySyncs = long.reduce((sum, { syncs }) => sum + syncs, 0) >= SYNCS_MIN;

  const severeMs = lowest(latest(writes, STALLED_MS), 'writeMs');
  const quickerMs = Math.max(hasManySyncs ? lowest(long, 'writeMs') : 0, severeMs < SEVERE_MS ? 0 : severeMs);
  const slowerMs = Math.max(0, ...samples.map(({ writeMs }) => writeMs));

  return {
    ...(long.length > 0 && { lateHeartbeats: lowest(long, 'lateHeartbeats') }),
    ...((hasManySyncs || slowerMs >= SLOW_DISK_MS) && { diskPace: { quickerMs, slowerMs } }),
    ...(writes.at(-1) === samples.at(-1) &&
      (samples.at(-1)?.stalledMs ?? 0) >= STALLED_MS && { isDiskStalled: true }),
  };
}

/** Returns the latest samples that span `windowMs`, at least two. Returns none if there are too few. */
function latest(samples: readonly DiskSample[], windowMs: number): readonly DiskSample[] {
  const endMs = samples.at(-1)?.toMs ?? 0;
  const first = samples.slice(0, -1).findLastIndex(({ fromMs }) => endMs - fromMs >= windowMs);
  return first < 0 ? [] : samples.slice(first);
}

function lowest(samples: readonly DiskSample[], field: 'writeMs' | 'lateHeartbeats'): number {
  return samples.length === 0 ? 0 : Math.min(...samples.map((sample) => sample[field]));
}
