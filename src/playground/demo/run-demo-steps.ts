/** Runs the demo steps in order, and waits after each step until the cluster is fully healthy again. */

import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import { clientUrlOf, memberNameOf, ordinalsOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import { pause, signalWithTimeout } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { LocalCluster } from '../local/local-cluster.ts';
import type { BackupSteps } from './backup-steps.ts';
import { type DesiredMember, findMemberProblems, verifyMemberLists } from './cluster-health.ts';
import type { StepReport } from './demo-report.ts';
import { type DemoStep, isBackupStep } from './demo-steps.ts';
import { membersOf } from './member-states.ts';
import { type MembershipCallCount, totalOf } from './membership-call-count.ts';
import { runStep, type StepDeps } from './run-step.ts';
import type { WriteLedger } from './write-ledger.ts';

export type RunStepsDeps = Pick<StepDeps, 'cluster' | 'watch' | 'writer' | 'maintenance' | 'random'> & {
  readonly members: MemberApi;
  readonly ledger: WriteLedger;
  readonly backups: Pick<BackupSteps, 'run'>;
  readonly calls: MembershipCallCount;
  readonly nowMs: () => number;
  /** When the cluster was requested, which is the start of the `form` step. */
  readonly demoStartedMs: number;
  /** Whether to wait before a step until etcd accepts membership changes. */
  readonly settle: boolean;
  readonly onProgress: (index: number, progress: StepProgress) => void;
  /** Awaited after each step. Its duration does not count toward the step. */
  readonly afterStep: () => Promise<void>;
  /** Receives the deadline of the current step, so that the caller can extend it for restart backoffs. */
  readonly onDeadline: (deadline: StepDeadline) => void;
};

export type StepProgress =
  | { readonly kind: 'settling' }
  | { readonly kind: 'running'; readonly startedMs: number; readonly ordinal: number | null }
  | { readonly kind: 'done'; readonly report: StepReport };

/** On a healthy cluster, a step takes less than a tenth of this, even on a busy machine. */
const STEP_LIMIT_MS = 60_000;

/** The poll interval for changes that have no event, such as the first member list after a promotion. */
const POLL_MS = 50;

/**
 * The `HealthInterval` of etcd 3.5 to 3.7 (server/etcdserver/server.go), plus half a second for the delay until the
 * demo observes a connection. With strict-reconfig-check, etcd rejects adding or removing members while its peer
 * connections are younger than that interval.
 */
const SETTLE_MS = 5_500;

/**
 * Runs `steps`, starting with the step that forms the cluster, and stops after a failed step. Throws only if `signal`
 * is aborted.
 */
export async function runDemoSteps(
  steps: readonly DemoStep[],
  deps: RunStepsDeps,
  signal: AbortSignal,
): Promise<readonly StepReport[]> {
  const reports: StepReport[] = [];
  for (const [index, step] of steps.entries()) {
    const settledMs = await settle(step, index, deps, signal);
    const taken = await measureStep(step, index, settledMs, deps, signal);
    // A hibernated cluster keeps its cluster ID.
    const report = { ...taken, clusterId: taken.clusterId ?? reports.at(-1)?.clusterId ?? null };
    reports.push(report);
    deps.onProgress(index, { kind: 'done', report });
    await deps.afterStep();
    if (report.problem !== null) {
      break;
    }
  }
  return reports;
}

async function settle(
  step: DemoStep,
  index: number,
  deps: RunStepsDeps,
  signal: AbortSignal,
): Promise<number> {
  if (!deps.settle || step.kind === 'form' || step.kind === 'wait' || isBackupStep(step)) {
    return 0;
  }
  const youngestMs = Math.max(0, ...membersOf(deps.watch.states).map((each) => each.etcdServesSinceMs ?? 0));
  const leftMs = youngestMs + SETTLE_MS - Date.now();
  if (leftMs <= 0) {
    return 0;
  }
  deps.onProgress(index, { kind: 'settling' });
  await pause(leftMs, signal);
  signal.throwIfAborted();
  return leftMs;
}

async function measureStep(
  step: DemoStep,
  index: number,
  settledMs: number,
  deps: RunStepsDeps,
  signal: AbortSignal,
): Promise<StepReport> {
  const { ledger, calls, cluster, nowMs } = deps;
  ledger.beginStep();
  calls.take();

  const startedMs = step.kind === 'form' ? deps.demoStartedMs : nowMs();
  const limitMs = limitOf(step, cluster.replicas());
  using deadline = new StepDeadline(limitMs);
  deps.onDeadline(deadline);
  deps.onProgress(index, { kind: 'running', startedMs, ordinal: null });
  const onChosen = (ordinal: number): void => deps.onProgress(index, { kind: 'running', startedMs, ordinal });

  const limited = AbortSignal.any([signal, deadline.signal]);
  const end = await runToCompletion(step, deps, onChosen, deadline, limited);

  signal.throwIfAborted();
  const { counts, lastAtMs } = calls.take();
  return {
    step: step.text,
    seconds: rounded((nowMs() - startedMs) / 1000),
    longestWriteGapMs: Math.round(ledger.totals(nowMs()).longestGapInStepMs),
    writerPaused: deps.writer.isPaused,
    memberCalls: totalOf(counts),
    memberCallsByKind: counts,
    lastMemberCallSeconds: lastAtMs === null ? null : rounded((lastAtMs - startedMs) / 1000),
    voters: end.voters,
    clusterId: end.clusterId,
    settledSeconds: rounded(settledMs / 1000),
    backOffSeconds: rounded((deadline.limitMs - limitMs) / 1000),
    result: end.result,
    problem: end.problem,
  };
}

type StepOutcome = Pick<StepReport, 'voters' | 'clusterId' | 'result' | 'problem'>;

async function runToCompletion(
  step: DemoStep,
  deps: RunStepsDeps,
  onChosen: (ordinal: number) => void,
  deadline: StepDeadline,
  signal: AbortSignal,
): Promise<StepOutcome> {
  const waitUntilHealthy = async (limited: AbortSignal): Promise<void> => {
    await waitForHealthyCluster(deps, limited);
  };
  try {
    const result = isBackupStep(step)
      ? await deps.backups.run(step, waitUntilHealthy, signal)
      : await runStep(step, { ...deps, waitUntilHealthy, onChosen }, signal).then(() => null);
    return { ...(await waitForHealthyCluster(deps, signal)), result, problem: null };
  } catch (error) {
    const why = deadline.signal.aborted
      ? `the cluster is not fully healthy after ${deadline.limitMs / 1000} s: ${currentProblems(deps).join('; ') || errorText(error)}`
      : errorText(error);
    return { voters: 0, clusterId: null, result: null, problem: `${step.text}: ${why}` };
  }
}

/**
 * Resolves when exactly the desired members are serving, and a write that started after that is acknowledged.
 * @throws Error that describes the remaining problems, if `signal` is aborted
 */
export async function waitForHealthyCluster(
  deps: Pick<RunStepsDeps, 'cluster' | 'watch' | 'members' | 'writer'>,
  signal: AbortSignal,
): Promise<{ readonly voters: number; readonly clusterId: string | null }> {
  const { cluster, watch, members, writer } = deps;
  const desired = desiredMembers(cluster);
  let why = '';
  for (;;) {
    if (signal.aborted) {
      throw new Error(why);
    }
    const missing = findMemberProblems(watch.states, desired);
    why = missing.join('; ');
    if (missing.length === 0 && desired.length === 0) {
      return { voters: 0, clusterId: null };
    }
    if (missing.length === 0) {
      const verification = await verifyMemberLists(members, desired, signal);
      if (verification.kind === 'whole') {
        await writer.waitForNewAcknowledgment(signal);
        return verification;
      }
      why = verification.why;
    }
    await watch.changed(signalWithTimeout(signal, POLL_MS));
  }
}

function desiredMembers(cluster: LocalCluster): readonly DesiredMember[] {
  const { names } = cluster.template;
  return ordinalsOf(cluster.replicas()).map((ordinal) => ({
    ordinal,
    name: memberNameOf(names, ordinal),
    clientUrl: clientUrlOf(names, ordinal),
    peerUrl: peerUrlOf(names, ordinal),
  }));
}

function currentProblems({ cluster, watch }: RunStepsDeps): readonly string[] {
  return findMemberProblems(watch.states, desiredMembers(cluster));
}

function limitOf(step: DemoStep, replicas: number): number {
  switch (step.kind) {
    case 'wait':
      return step.seconds * 1000 + STEP_LIMIT_MS;
    case 'roll':
      return replicas * STEP_LIMIT_MS;
    case 'restore':
    case 'recover':
      // The data is built first, and then all members join as they do when the cluster forms.
      return 2 * STEP_LIMIT_MS;
    default:
      return STEP_LIMIT_MS;
  }
}

function rounded(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}

/** The timeout of a step. It can be extended for expected delays, such as a restart backoff. */
export class StepDeadline implements Disposable {
  readonly #controller = new AbortController();
  readonly #startedMs = performance.now();
  #limitMs: number;
  #timer: NodeJS.Timeout;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
    this.#timer = this.#arm();
  }

  /** Aborted when the deadline is reached. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get limitMs(): number {
    return this.#limitMs;
  }

  extend(ms: number): void {
    clearTimeout(this.#timer);
    this.#limitMs += ms;
    this.#timer = this.#arm();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }

  #arm(): NodeJS.Timeout {
    const leftMs = this.#startedMs + this.#limitMs - performance.now();
    return setTimeout(() => this.#controller.abort(), Math.max(0, leftMs));
  }
}
