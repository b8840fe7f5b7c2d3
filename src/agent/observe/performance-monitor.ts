import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import type {
  EtcdPerformanceApi,
  EtcdPerformanceCounters,
} from '../../adapters/etcd/read-performance-metrics.ts';
import type { Decision } from '../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../model/agent-observed-state.ts';
import type { Clock } from '../../runtime/clock.ts';

type PerformanceMonitorDeps = { readonly etcdPace: EtcdPerformanceApi; readonly clock: Clock };

type Sample = { readonly syncMs: number | undefined; readonly lateHeartbeats: number };

/** The length of one sample. A measurement needs two consecutive samples, so that a single spike does not count. */
const SAMPLE_MS = 10_000;
/** With fewer syncs, the average is not meaningful and a slow disk does no harm. */
const SYNCS_MIN = 5;

/** Measures etcd's performance from its WAL fsync latency and its late heartbeats, and tracks its compactions. */
export class EtcdPerformanceMonitor {
  readonly #deps: PerformanceMonitorDeps;
  #before: (EtcdPerformanceCounters & { readonly readAtMs: number }) | undefined;
  #samples: readonly Sample[] = [];
  #compaction: { readonly revision: number; readonly sinceMs: number } | undefined;

  constructor(deps: PerformanceMonitorDeps) {
    this.#deps = deps;
  }

  async observe(
    { etcd }: MemberView,
    signal: AbortSignal,
  ): Promise<Pick<MemberView, 'diskPace' | 'lateHeartbeats' | 'keyHistory'>> {
    const { etcdPace, clock } = this.#deps;
    // On an unhealthy node, etcd misses responses. That is when the measurement matters, so keep the earlier readings.
    if (etcd.kind === 'unresponsive') {
      return {};
    }
    // A learner does not affect leader election, and measuring must not delay its join.
    if (etcd.kind !== 'running' || etcd.status.isLearner) {
      this.#before = undefined;
      this.#samples = [];
      return {};
    }
    const nowMs = clock.nowMs();
    if (this.#before === undefined || nowMs - this.#before.readAtMs >= SAMPLE_MS) {
      const pace = await etcdPace.read(signal);
      if (pace === undefined) {
        return {};
      }
      const sample = sampleBetween(this.#before, pace);
      this.#samples = sample === undefined ? [] : [...this.#samples.slice(-1), sample];
      this.#before = { ...pace, readAtMs: nowMs };
    }
    return { ...(this.#samples.length < 2 ? {} : summaryOf(this.#samples)), ...this.#keyHistory(nowMs) };
  }

  #keyHistory(nowMs: number): Pick<MemberView, 'keyHistory'> {
    const store = this.#before?.store;
    if (store === undefined) {
      return {};
    }
    if (this.#compaction?.revision !== store.compactRevision) {
      this.#compaction = { revision: store.compactRevision, sinceMs: nowMs };
    }
    return { keyHistory: { ...store, unchangedForMs: nowMs - this.#compaction.sinceMs } };
  }
}

function summaryOf(samples: readonly Sample[]): Pick<MemberView, 'diskPace' | 'lateHeartbeats'> {
  const syncMs = samples.flatMap((sample) => sample.syncMs ?? []);
  return {
    lateHeartbeats: Math.min(...samples.map((sample) => sample.lateHeartbeats)),
    ...(syncMs.length === samples.length
      ? { diskPace: { quickerMs: Math.min(...syncMs), slowerMs: Math.max(...syncMs) } }
      : {}),
  };
}

/** Returns the sample between two readings, or undefined for the first reading and after an etcd restart. */
function sampleBetween(
  before: EtcdPerformanceCounters | undefined,
  after: EtcdPerformanceCounters,
): Sample | undefined {
  if (before === undefined || after.syncs < before.syncs) {
    return undefined;
  }
  const syncs = after.syncs - before.syncs;
  return {
    syncMs: syncs < SYNCS_MIN ? undefined : ((after.syncSeconds - before.syncSeconds) / syncs) * 1_000,
    lateHeartbeats: after.lateHeartbeats - before.lateHeartbeats,
  };
}

type WriteProbeDeps = {
  readonly members: Pick<MemberApi, 'flushChanges'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** The client URL of the local etcd. */
  readonly clientUrl: string;
  /** Called with the duration of a write, or with undefined if the write failed or timed out. */
  readonly onWritten: (durationMs: number | undefined) => void;
};

/**
 * Each probe costs one raft entry and one disk sync on every member, which an idle cluster would not otherwise need.
 */
const INTERVAL_MS = 60_000;

/**
 * Measures write latency: the time to replicate an entry to a quorum, sync it to disk and apply it. The entry is a
 * no-op that creates no key, lease or revision. Only the leader's agent probes, and only while no member is joining or
 * leaving.
 */
export class WriteProbe {
  readonly #deps: WriteProbeDeps;
  #nextMs: number | undefined;

  constructor(deps: WriteProbeDeps) {
    this.#deps = deps;
  }

  /** Must be called with every decision. Resolves when any due probe has finished; callers do not need to wait. */
  async onDecision(view: MemberView, decision: Decision, signal: AbortSignal): Promise<void> {
    if (!shouldProbe(decision) || !isLocalEtcdLeader(view)) {
      this.#nextMs = undefined;
      return;
    }
    const { members, clock, clientUrl, onWritten } = this.#deps;
    const startedMs = clock.nowMs();
    // Do not measure right after a change: caches are cold, and other members may be joining.
    this.#nextMs ??= startedMs + INTERVAL_MS;
    if (startedMs < this.#nextMs) {
      return;
    }
    this.#nextMs = startedMs + INTERVAL_MS;
    const isWritten = await members.flushChanges(clientUrl, signal);
    if (!signal.aborted) {
      onWritten(isWritten ? clock.nowMs() - startedMs : undefined);
    }
  }
}

/**
 * Returns whether to probe. Probing continues while a member is down, because users check write latency at those times.
 */
function shouldProbe({ kind, reason }: Decision): boolean {
  return kind === 'settled' || reason === 'MemberUnhealthy';
}
