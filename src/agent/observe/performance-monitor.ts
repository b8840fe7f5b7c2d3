import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import type { EtcdPerformanceApi } from '../../adapters/etcd/read-performance-metrics.ts';
import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { Decision } from '../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../model/agent-observed-state.ts';
import type { LocalEtcd } from '../../model/local-etcd-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import { type DiskSample, type Reading, STALLED_MS, summarizeSamples, withSample } from './disk-samples.ts';

type PerformanceMonitorDeps = {
  readonly etcdPace: EtcdPerformanceApi;
  readonly volume: Pick<VolumeStore, 'probeWrite'>;
  readonly clock: Clock;
};

type Performance = Pick<
  MemberView,
  'diskPace' | 'isDiskStalled' | 'writeError' | 'lateHeartbeats' | 'keyHistory' | 'copiedAtIndex'
>;

/** The length of one sample, normally and while etcd responds late. */
const SAMPLE_MS = 10_000;
const SHORT_SAMPLE_MS = 1_200;

/** A healthy member answers the queries of one observation in a few milliseconds. */
const LATE_MS = 400;

/**
 * Measures the disk from etcd's metrics, which respond even if its status does not. While etcd has a problem, the agent
 * also writes to the volume itself. Tracks late heartbeats, compactions and received snapshots from the same metrics.
 */
export class EtcdPerformanceMonitor {
  readonly #deps: PerformanceMonitorDeps;
  #before: Reading | undefined;
  #samples: readonly DiskSample[] = [];
  #compaction: { readonly revision: number; readonly sinceMs: number } | undefined;
  #lateAtMs = Number.NEGATIVE_INFINITY;
  #probe:
    | { readonly atMs: number; readonly isPending: boolean; readonly error: string | undefined }
    | undefined;
  /** Undefined if the next reading may include the snapshot of a join, which the marker already records. */
  #receivedSnapshots: number | undefined;
  #copiedAtIndex: bigint | undefined;

  constructor(deps: PerformanceMonitorDeps) {
    this.#deps = deps;
  }

  /** `last` is the previous view, which shows how etcd has answered the queries. */
  async observe(view: MemberView, last: MemberView | undefined, signal: AbortSignal): Promise<Performance> {
    const { etcd, volume } = view;
    const nowMs = this.#deps.clock.nowMs();
    const hasProblem = isLateOrFailing(view, last);
    this.#lateAtMs = hasProblem ? nowMs : this.#lateAtMs;
    const probed = this.#probeVolume(hasProblem, nowMs);

    if (etcd.kind === 'at-gate') {
      this.#receivedSnapshots = volume.kind === 'readable' && volume.wal.kind === 'present' ? 0 : undefined;
      this.#copiedAtIndex = undefined;
    }
    // A learner does not affect leader election, and measuring must not delay its join.
    if (etcd.kind !== 'unresponsive' && (etcd.kind !== 'running' || etcd.status.isLearner)) {
      this.#before = undefined;
      this.#samples = [];
      return probed;
    }

    const sampleMs = nowMs - this.#lateAtMs < SAMPLE_MS ? SHORT_SAMPLE_MS : SAMPLE_MS;
    if (this.#before === undefined || nowMs - this.#before.readAtMs >= sampleMs) {
      await this.#sample(view, nowMs, signal);
    }
    return {
      ...summarizeSamples(this.#samples, nowMs),
      ...probed,
      ...this.#keyHistory(nowMs),
      ...(this.#copiedAtIndex !== undefined && { copiedAtIndex: this.#copiedAtIndex }),
    };
  }

  async #sample({ etcd, self, volume }: MemberView, nowMs: number, signal: AbortSignal): Promise<void> {
    const counters = await this.#deps.etcdPace.read(signal);
    if (counters === undefined) {
      return;
    }

    const cpuLimit = Math.min(1, (self.milliCpu ?? 1_000) / 1_000);
    const databaseBytes = volume.kind === 'readable' ? volume.space?.databaseBytes : undefined;
    const reading = {
      ...counters,
      readAtMs: nowMs,
      cpuLimit,
      databaseBytes,
      isStatusLate: isStatusLate(etcd),
    };
    this.#samples = withSample(this.#samples, this.#before, reading);
    this.#before = reading;

    const { receivedSnapshots = 0 } = counters;
    if (etcd.kind === 'running') {
      const isNew = receivedSnapshots > (this.#receivedSnapshots ?? receivedSnapshots);
      this.#copiedAtIndex = isNew ? etcd.status.raftIndex : this.#copiedAtIndex;
      this.#receivedSnapshots = receivedSnapshots;
    }
  }

  /** Writes to the volume in the background, one write at a time, because a hung disk never returns. */
  #probeVolume(isNeeded: boolean, nowMs: number): Performance {
    const { atMs = Number.NEGATIVE_INFINITY, isPending = false, error } = this.#probe ?? {};
    if (!isNeeded) {
      this.#probe = isPending ? this.#probe : undefined;
      return {};
    }

    if (!isPending && nowMs - atMs >= STALLED_MS) {
      this.#probe = { atMs: nowMs, isPending: true, error };
      void this.#deps.volume.probeWrite().then((result) => {
        this.#probe = { atMs: nowMs, isPending: false, error: result };
      });
    }

    const blockedMs = isPending ? nowMs - atMs : 0;
    return {
      ...(error !== undefined && { writeError: error }),
      ...(blockedMs >= STALLED_MS && {
        isDiskStalled: true,
        diskPace: { quickerMs: blockedMs, slowerMs: blockedMs },
      }),
    };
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

function isStatusLate(etcd: LocalEtcd): boolean {
  return etcd.kind === 'unresponsive' && etcd.error === undefined && etcd.isDenied !== true;
}

/** Returns whether etcd shows a symptom that its disk could cause. */
function isLateOrFailing({ etcd, nowMs }: MemberView, last: MemberView | undefined): boolean {
  switch (etcd.kind) {
    case 'at-gate':
      return etcd.failedStarts > 0;
    case 'starting':
      return !etcd.alive && nowMs - etcd.sinceMs >= STALLED_MS;
    case 'running':
      return (
        etcd.status.leaderId !== null &&
        !etcd.status.isLearner &&
        last?.history.stage === 'serving' &&
        last.nowMs - last.askedAtMs >= LATE_MS
      );
    default:
      return isStatusLate(etcd);
  }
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
