/**
 * Runs steps on one side of a comparison. The runner creates its cluster on first use and again after a failure, and
 * lets the cluster settle before each step.
 */
import { pause } from '../../src/runtime/abort-signals.ts';
import { errorText } from '../../src/runtime/error-text.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { type Sample, sampleOnce } from '../harness/sample.ts';
import type { BenchStep } from './bench-step.ts';
import { type JoinTimeline, lastFirstDecisionMs } from './join-timeline.ts';
import { makeMemberLeader, waitForLeaderAmong } from './leadership.ts';
import type { StepTime, TestCluster } from './test-cluster.ts';
import type { WriteGap } from './traffic.ts';

export type StepResult = WriteGap & {
  readonly ms: number;
  /** The duration after the last new agent made its first decision. Null if the step started no agent. */
  readonly afterAgentStartMs: number | null;
  readonly joins: readonly JoinTimeline[];
};

/**
 * etcd rejects membership changes until its peer connections are 5 s old (`HealthInterval`, etcd 3.5 to 3.7). The extra
 * second ensures that no step has to wait for this.
 */
export const SETTLE_MS = 6_000;

/** Far longer than any step takes, even with the delays that etcd 3.5 imposes on membership changes. */
const STEP_TIMEOUT_MS = 60_000;

/** After this many failures, the remaining steps are skipped so that the benchmark finishes in time. */
const FAILURES_MAX = 3;

/** Starts a cluster of `size` members and waits until it has formed. */
type OpenCluster = (size: number, signal: AbortSignal) => Promise<TestCluster>;

export class StepRunner {
  readonly #open: OpenCluster;
  readonly #settleMs: number;
  #cluster: TestCluster | undefined;
  #changedAtMs = 0;
  #failures = 0;
  #lastFailure = '';

  constructor(open: OpenCluster, settleMs: number) {
    this.#open = open;
    this.#settleMs = settleMs;
  }

  /** Creates the cluster if necessary, and transfers leadership to the member that `step` requires. */
  async prepare(step: BenchStep, signal: AbortSignal): Promise<void> {
    if (this.#failures >= FAILURES_MAX) {
      return;
    }
    const prepared = await sampleOnce(
      async (limitedSignal) => {
        this.#cluster ??= await this.#openCluster(step.from, limitedSignal);
        if (step.kind === 'scale' && step.leader !== null) {
          await makeMemberLeader(
            this.#cluster,
            ordinalsBelow(this.#cluster.size()),
            step.leader,
            limitedSignal,
          );
          this.#markChanged();
        }
      },
      STEP_TIMEOUT_MS,
      signal,
    );
    if (prepared.kind === 'failed') {
      await this.#fail(`failed to prepare the step: ${prepared.why}`);
    }
  }

  /** Waits until the cluster has been idle for long enough, then runs the step. */
  async run(step: BenchStep, signal: AbortSignal): Promise<Sample<StepResult>> {
    const cluster = this.#cluster;
    if (cluster === undefined) {
      const abandoned = this.#failures >= FAILURES_MAX ? `skipped after ${FAILURES_MAX} failures: ` : '';
      return { kind: 'failed', why: abandoned + this.#lastFailure };
    }
    await pause(Math.max(0, this.#changedAtMs + this.#settleMs - performance.now()), signal);
    signal.throwIfAborted();
    const sample = await sampleOnce(
      (limitedSignal) => runStepWithTraffic(cluster, step, limitedSignal),
      STEP_TIMEOUT_MS,
      signal,
    );
    this.#markChanged();
    if (sample.kind === 'failed') {
      await this.#fail(sample.why);
    }
    return sample;
  }

  async close(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    await cluster?.close();
  }

  async #openCluster(size: number, signal: AbortSignal): Promise<TestCluster> {
    const cluster = await this.#open(size, signal);
    this.#markChanged();
    return cluster;
  }

  #markChanged(): void {
    this.#changedAtMs = performance.now();
  }

  /** Discards the cluster, whose state is unknown after a failure. The next step creates a new cluster. */
  async #fail(why: string): Promise<void> {
    this.#failures += 1;
    this.#lastFailure = why;
    try {
      await this.close();
    } catch (error) {
      this.#lastFailure += `; also failed to stop the cluster: ${errorText(error)}`;
    }
  }
}

async function runStepWithTraffic(
  cluster: TestCluster,
  step: BenchStep,
  signal: AbortSignal,
): Promise<StepResult> {
  const { value, ...gap } = await cluster.traffic.during(async () => {
    const time = await performStep(cluster, step, signal);
    // The write gap also covers the effects of the step, such as the shutdown of a removed member.
    await cluster.untilQuiet(signal);
    return time;
  }, signal);
  const agentsStartedMs = lastFirstDecisionMs(value.joins);
  return {
    ...value,
    ...gap,
    afterAgentStartMs: agentsStartedMs === null ? null : value.ms - agentsStartedMs,
  };
}

async function performStep(cluster: TestCluster, step: BenchStep, signal: AbortSignal): Promise<StepTime> {
  switch (step.kind) {
    case 'scale':
      return cluster.scale(step.to, signal);
    case 'roll':
      return cluster.roll(signal);
    case 'lose-disk': {
      const ordinals = ordinalsBelow(cluster.size());
      const leader = await waitForLeaderAmong(cluster, ordinals, signal);
      const followers = ordinals.filter((ordinal) => ordinal !== leader);
      return cluster.loseDisk(step.role === 'leader' ? leader : Math.max(...followers), signal);
    }
  }
}
