import { type Decision, isSameDecision } from '../model/agent-decision.ts';
import type { DecisionHistory, MemberView } from '../model/agent-observed-state.ts';
import type { Clock } from '../runtime/clock.ts';
import { errorText } from '../runtime/error-text.ts';
import type { Log } from '../runtime/logger.ts';
import type { ActionResult } from './act/action-result.ts';
import type { AgentMetrics } from './agent-metrics.ts';
import type { Rules } from './decide/decision-functions.ts';
import { shouldKeepComparing, votersToWatch } from './decide/running/leader-maintenance-tasks.ts';
import { emptyHistory, recordFailure, recordSuccess } from './decide/update-decision-history.ts';
import type { Observer } from './observe/collect-observations.ts';
import type { HashComparison } from './observe/hash-comparison.ts';
import { pauseAfterRejection, pollIntervalOf } from './poll-interval.ts';
import type { Waker } from './waker.ts';

/** An action that fails on every retry, and the time of its first failure. */
type PersistentFailure = {
  readonly decision: Decision;
  readonly sinceMs: number;
  readonly failure: Extract<ActionResult, { kind: 'failed' }>;
};

/** A single conflict or an API server restart clears within this time, and is not worth reporting. */
const REPORT_AFTER_MS = 5_000;

/** Returns the persistent failure after `decision` was applied with `result`, or undefined if nothing is failing. */
function trackPersistentFailure(
  before: PersistentFailure | undefined,
  decision: Decision,
  result: ActionResult,
  nowMs: number,
): PersistentFailure | undefined {
  switch (result.kind) {
    case 'done':
    case 'answered-gate':
      return undefined;
    case 'failed': {
      const isSame = before !== undefined && isSameDecision(before.decision, decision);
      return { decision, sinceMs: isSame ? before.sinceMs : nowMs, failure: result };
    }
    default:
      return before;
  }
}

/**
 * Returns the decision as it is reported to users: once a failure has persisted, the message includes its cause. The
 * agent still applies the original decision, whose reason is recorded on the volume.
 */
function withPersistentFailure(
  decision: Decision,
  failing: PersistentFailure | undefined,
  nowMs: number,
): Decision {
  if (failing === undefined || !isSameDecision(failing.decision, decision)) {
    return decision;
  }
  const { why, reason = decision.reason } = failing.failure;
  return nowMs - failing.sinceMs < REPORT_AFTER_MS
    ? decision
    : {
        ...decision,
        reason,
        message: `${decision.message} This action keeps failing: ${why.replace(/\.$/, '')}.`,
      };
}

type ControlLoopDeps = {
  readonly rules: Pick<Rules, 'decide' | 'updateHistory' | 'handlingOf'>;
  readonly clock: Clock;
  readonly logger: Log;
  readonly metrics: Pick<AgentMetrics, 'recordDecision'>;
  readonly observer: Observer;
  readonly waker: Waker;
  readonly hashes: Pick<HashComparison, 'check' | 'abandon' | 'watchRevisions'>;
  readonly applyDecision: (
    view: MemberView,
    decision: Decision,
    signal: AbortSignal,
  ) => Promise<ActionResult>;
  readonly onDecision: (view: MemberView, decision: Decision, sinceMs: number) => void;
  readonly onGateAnswered: () => void;
  readonly onDataQuarantined: () => void;
  /** True while the preStop hook of a terminating Pod runs. The loop then only observes, and lets etcd restart. */
  readonly isLeaving: () => boolean;
};

/**
 * The minimum time between the start of a failed action and its retry: a full disk does not clear instantly. A change
 * that raft dropped has already taken this long, so the loop continues immediately.
 */
const FAILED_PAUSE_MS = 1_000;
/** Keeps a wait whose cause alternates from flooding the log. */
const RELOG_MS_MIN = 10_000;

/**
 * The agent's only control loop: observe, decide, perform at most one action, repeat. The rest of the process can only
 * wake the loop.
 */
export class ControlLoop {
  readonly #deps: ControlLoopDeps;
  #history: DecisionHistory;
  #toConfirm: Decision | undefined;
  #failing: PersistentFailure | undefined;
  #current: { readonly decision: Decision; readonly sinceMs: number } | undefined;
  #logged = { words: '', atMs: 0 };

  constructor(deps: ControlLoopDeps) {
    this.#deps = deps;
    this.#history = emptyHistory(deps.clock.nowMs());
  }

  /** Whether the defragmentation for this start is still pending. etcd may already be responding. */
  get isDefragDue(): boolean {
    return this.#history.startDefrag !== null;
  }

  /** Runs the loop until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const pauseMs = await this.#runIterationSafely(signal);
      if (pauseMs > 0) {
        await this.#deps.waker.sleep(pauseMs, signal);
      }
    }
  }

  /** Runs one iteration and catches its errors. A bug must not terminate the process that holds the gate. */
  async #runIterationSafely(signal: AbortSignal): Promise<number> {
    try {
      return await this.#runIteration(signal);
    } catch (error) {
      if (!signal.aborted) {
        this.#deps.logger.error({ err: error }, `control loop iteration failed: ${errorText(error)}`);
      }
      return FAILED_PAUSE_MS;
    }
  }

  /** Runs one iteration, and returns how long to pause before the next. */
  async #runIteration(signal: AbortSignal): Promise<number> {
    const { rules, observer, hashes, isLeaving } = this.#deps;
    const confirming = this.#toConfirm !== undefined;
    // The hook may change state that was observed before the hook finished.
    const wasLeaving = isLeaving();
    const history = { ...this.#history, hashCheck: hashes.check };
    const view = await observer.observe(history, confirming, signal);
    if (signal.aborted) {
      // Shutdown interrupted the observation, so logging a decision based on it would be misleading.
      return 0;
    }

    const decision = rules.decide(view);
    this.#history = rules.updateHistory(view, decision);
    const course = rules.handlingOf(decision, this.#toConfirm);
    this.#toConfirm = course.kind === 'confirm' ? decision : undefined;
    this.#publishDecision(view, withPersistentFailure(decision, this.#failing, view.nowMs));
    if (isLeaving() || !shouldKeepComparing(view)) {
      hashes.abandon();
    } else {
      hashes.watchRevisions(votersToWatch(view, decision), signal);
    }

    if (course.kind === 'confirm') {
      return 0;
    }
    // A leaving member needs a running etcd, and may have to wait for it to start.
    const isPausedByHook = (wasLeaving || isLeaving()) && decision.kind !== 'resume';
    if (course.kind === 'rest' || isPausedByHook) {
      const intervalMs = pollIntervalOf(decision, view.nowMs - (this.#current?.sinceMs ?? view.nowMs));
      // A slow etcd has already paced the loop, and must be measured again soon.
      return decision.stage === 'serving' && view.nowMs - view.askedAtMs >= intervalMs / 2
        ? intervalMs / 4
        : intervalMs;
    }
    if (observer.hasReusedAnswers) {
      // This Pod may have been replaced since, and its successor may be joining under the same name (F16).
      observer.invalidate();
      return 0;
    }
    return this.#act(view, decision, signal);
  }

  async #act(view: MemberView, decision: Decision, signal: AbortSignal): Promise<number> {
    const { logger, observer, clock, applyDecision } = this.#deps;
    const startedMs = clock.nowMs();
    const result = await applyDecision(view, decision, signal);
    observer.invalidate();
    this.#failing = trackPersistentFailure(this.#failing, decision, result, clock.nowMs());

    switch (result.kind) {
      case 'done':
        this.#history = recordSuccess(this.#history, decision);
        if (decision.kind === 'set-data-aside') {
          this.#deps.onDataQuarantined();
        }
        return 0;
      case 'answered-gate':
        this.#deps.onGateAnswered();
        return 0;
      case 'refused':
        return pauseAfterRejection(result.refusal);
      case 'outdated':
        logger.warn(
          { decision: decision.kind, reason: decision.reason, ageMs: result.ageMs },
          `skipped ${decision.kind}: the agent stalled for ${Math.round(result.ageMs / 1_000)} s after observing the cluster, so the decision may be outdated; observing again`,
        );
        return 0;
      case 'failed':
        this.#history = recordFailure(
          { ...view, history: this.#history, nowMs: clock.nowMs() },
          decision,
          result.why,
        );
        logger.warn(
          { decision: decision.kind, reason: decision.reason },
          `${decision.kind} failed: ${result.why}`,
        );
        return Math.max(0, FAILED_PAUSE_MS - (clock.nowMs() - startedMs));
    }
  }

  /** Publishes the decision. Counts it only if it changed, and logs it if it changed or a wait has a new cause. */
  #publishDecision(view: MemberView, decision: Decision): void {
    const { logger, metrics, onDecision } = this.#deps;
    const before = this.#current?.decision;
    const isNew = before === undefined || !isSameDecision(before, decision);
    if (isNew) {
      this.#current = { decision, sinceMs: view.nowMs };
      metrics.recordDecision(decision);
    }
    // A changing number in a message is not a new cause.
    const words = decision.message.replaceAll(/\d+/g, '');
    const hasNewCause =
      decision.kind === 'wait' &&
      words !== this.#logged.words &&
      view.nowMs - this.#logged.atMs >= RELOG_MS_MIN;
    if (isNew || hasNewCause) {
      this.#logged = { words, atMs: view.nowMs };
      logger.info(
        { decision: decision.kind, reason: decision.reason, stage: decision.stage },
        decision.message,
      );
    }
    onDecision(view, decision, this.#current?.sinceMs ?? view.nowMs);
  }
}
