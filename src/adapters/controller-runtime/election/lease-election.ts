import type { Clock } from '../../../runtime/clock.ts';
import { type Attempt, LeaseLock, type LeaseLockOptions } from './lease-lock.ts';

type ElectionTimes = {
  /** Another process may take a Lease that has not changed for this long. */
  readonly leaseDurationMs: number;
  /**
   * A leader stops if it cannot renew for this long. This is shorter than the lease duration, so that the leader stops
   * before another process can lead.
   */
  readonly renewDeadlineMs: number;
  /** The delay after a failed attempt. */
  readonly retryPeriodMs: number;
  /**
   * The interval between renewals. client-go renews every retry period, which would cause most of an idle operator's
   * requests.
   */
  readonly renewPeriodMs: number;
};

/** With client-go's 15 s and 10 s, an operator on an overloaded node loses its Lease (docs/reference/benchmarks.md). */
const ELECTION_TIMES: ElectionTimes = {
  leaseDurationMs: 30_000,
  renewDeadlineMs: 25_000,
  retryPeriodMs: 2_000,
  renewPeriodMs: 5_000,
};

/** A notification about a leader change or a failed attempt. */
export type ElectionNotification =
  | { readonly kind: 'leading' }
  | { readonly kind: 'following'; readonly holder: string }
  | { readonly kind: 'attempt-failed'; readonly why: string }
  | { readonly kind: 'lost'; readonly why: string };

type LeaseElectionOptions = Omit<LeaseLockOptions, 'durationMs' | 'clock'> & {
  readonly clock: Clock;
  readonly random: () => number;
  /** Resolves after `ms` have passed on `clock`, or when the signal fires. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly times?: ElectionTimes;
  readonly onNotification?: (notification: ElectionNotification) => void;
};

/** The period during which this process is the leader. */
export type Term = {
  /** Fires when the Lease is lost or the process shuts down. All work must then stop immediately. */
  readonly signal: AbortSignal;
};

/**
 * How an election ended. After `lost`, the process must stop working, because another process may already be the
 * leader.
 */
export type ElectionOutcome = 'stopped' | 'lost';

/**
 * Acquires the Lease, runs `lead` while renewing the Lease, and releases the Lease once `signal` has fired and `lead`
 * has returned. The election also ends if `lead` returns on its own. Errors from `lead` are rethrown.
 */
export async function runLeaseElection(
  options: LeaseElectionOptions,
  lead: (term: Term) => Promise<void>,
  signal: AbortSignal,
): Promise<ElectionOutcome> {
  const election = new Election(options);
  const heldUntilMs = await election.acquire(signal);
  return heldUntilMs === undefined ? 'stopped' : election.lead(lead, heldUntilMs, signal);
}

/** A candidate adds up to this multiple of the retry period to its wait (client-go's `JitterFactor`). */
const JITTER = 1.2;
/** If releasing the Lease takes longer than this, the Lease is left to expire. */
const RELEASE_MS = 2_000;

class Election {
  readonly #options: LeaseElectionOptions;
  readonly #times: ElectionTimes;
  readonly #lock: LeaseLock;
  readonly #notify: (notification: ElectionNotification) => void;
  #reportedHolder: string | undefined;

  constructor(options: LeaseElectionOptions) {
    this.#options = options;
    this.#times = options.times ?? ELECTION_TIMES;
    this.#lock = new LeaseLock({ ...options, durationMs: this.#times.leaseDurationMs });
    this.#notify = options.onNotification ?? (() => {});
  }

  /**
   * Returns the time until which this process is guaranteed to hold the Lease, or undefined if `signal` fired first.
   */
  async acquire(signal: AbortSignal): Promise<number | undefined> {
    const { clock, random, pause } = this.#options;
    const { renewDeadlineMs, retryPeriodMs } = this.#times;
    while (!signal.aborted) {
      const startedMs = clock.nowMs();
      const attempt = await this.#attempt(renewDeadlineMs / 2, signal);
      if (attempt.kind === 'held') {
        // Counted from before the request, because other candidates count from after it was applied.
        return startedMs + renewDeadlineMs;
      }
      this.#notifyAttempt(attempt, signal);
      await pause(retryPeriodMs * (1 + JITTER * random()), signal);
    }
    return undefined;
  }

  async lead(
    lead: (term: Term) => Promise<void>,
    firstHeldUntilMs: number,
    signal: AbortSignal,
  ): Promise<ElectionOutcome> {
    const over = new AbortController();
    const held = { untilMs: firstHeldUntilMs };
    const termSignal = AbortSignal.any([signal, over.signal]);
    this.#notify({ kind: 'leading' });
    const work = (
      signal.aborted ? Promise.resolve() : Promise.resolve({ signal: termSignal }).then(lead)
    ).finally(() => over.abort());
    // The work is awaited below. Until then, an error must not count as an unhandled rejection.
    work.catch(() => undefined);
    const end = await this.#renew(held, termSignal);
    if (end === 'lost') {
      over.abort();
      return 'lost';
    }
    return this.#finish(work, held);
  }

  /** Renews until the term's signal fires or the deadline has passed. */
  async #renew(held: { untilMs: number }, signal: AbortSignal): Promise<ElectionOutcome> {
    const { clock, pause } = this.#options;
    const { renewDeadlineMs, retryPeriodMs, renewPeriodMs } = this.#times;
    for (let periodMs = renewPeriodMs; ; ) {
      await pause(Math.min(periodMs, Math.max(0, held.untilMs - clock.nowMs())), signal);
      if (signal.aborted) {
        return 'stopped';
      }
      const startedMs = clock.nowMs();
      const leftMs = held.untilMs - startedMs;
      const attempt: Attempt =
        leftMs > 0
          ? await this.#attempt(Math.min(leftMs, renewDeadlineMs / 2), signal)
          : { kind: 'failed', why: 'the leader election Lease was not renewed before the renew deadline' };
      if (attempt.kind === 'held') {
        held.untilMs = startedMs + renewDeadlineMs;
        periodMs = renewPeriodMs;
      } else if (signal.aborted) {
        return 'stopped';
      } else if (attempt.kind === 'held-by-another' || clock.nowMs() >= held.untilMs) {
        this.#notify({ kind: 'lost', why: whyOf(attempt) });
        return 'lost';
      } else {
        this.#notifyAttempt(attempt, signal);
        periodMs = retryPeriodMs;
      }
    }
  }

  /**
   * Makes one attempt, which ends at the deadline even if its request hangs. An attempt gets half of the renew deadline
   * (as in client-go's `NewFromKubeconfig`), so that there is time for another after one hanging connection.
   */
  async #attempt(deadlineMs: number, signal: AbortSignal): Promise<Attempt> {
    const done = new AbortController();
    const bounded = AbortSignal.any([signal, done.signal]);
    const deadline = this.#options.pause(deadlineMs, bounded).then((): Attempt => {
      return { kind: 'failed', why: 'the API server did not respond to the Lease request in time' };
    });
    const attempt = await Promise.race([this.#lock.hold(bounded), deadline]);
    done.abort();
    return attempt;
  }

  /** Waits for the work to stop for as long as no other process can become the leader, and then releases the Lease. */
  async #finish(work: Promise<void>, held: { readonly untilMs: number }): Promise<ElectionOutcome> {
    const { clock, pause } = this.#options;
    const waiting = new AbortController();
    const leftMs = Math.max(0, held.untilMs - clock.nowMs());
    const isOver = await Promise.race([
      work.then(
        () => true,
        () => true,
      ),
      pause(leftMs, waiting.signal).then(() => false),
    ]);
    waiting.abort();
    if (isOver) {
      const releasing = new AbortController();
      await Promise.race([this.#lock.release(releasing.signal), pause(RELEASE_MS, releasing.signal)]);
      releasing.abort();
      await work;
    }
    return 'stopped';
  }

  #notifyAttempt(attempt: Exclude<Attempt, { kind: 'held' }>, signal: AbortSignal): void {
    if (attempt.kind === 'failed') {
      if (!signal.aborted) {
        this.#notify({ kind: 'attempt-failed', why: attempt.why });
      }
    } else if (attempt.holder !== this.#reportedHolder) {
      this.#reportedHolder = attempt.holder;
      this.#notify({ kind: 'following', holder: attempt.holder });
    }
  }
}

function whyOf(attempt: Exclude<Attempt, { kind: 'held' }>): string {
  return attempt.kind === 'failed' ? attempt.why : `${attempt.holder} holds the Lease`;
}

/** How long the work may take to stop after the Lease is lost. It stops once its in-flight calls have returned. */
const STOP_TIMEOUT_MS = 15_000;

/** `stuck` means that the work continued after the Lease was lost, and only exiting the process stops it. */
export type LeadershipOutcome = 'stopped' | 'stuck';

/**
 * Runs `lead` while this process is the leader, and rejoins the election whenever the Lease is lost, for example when
 * the API server restarts. Exiting instead would cause a growing restart backoff. Errors from `lead` are rethrown.
 */
export async function leadWhenElected(
  options: LeaseElectionOptions,
  lead: (term: Term) => Promise<void>,
  signal: AbortSignal,
): Promise<LeadershipOutcome> {
  for (;;) {
    let work: Promise<void> = Promise.resolve();
    const end = await runLeaseElection(
      options,
      (term) => {
        work = lead(term);
        return work;
      },
      signal,
    );
    if (end === 'stopped') {
      return 'stopped';
    }
    if (!(await stopsInTime(work, options))) {
      return 'stuck';
    }
  }
}

/** Returns whether the work stops in time. Errors are ignored, because they come from canceled calls. */
async function stopsInTime(work: Promise<void>, { pause }: LeaseElectionOptions): Promise<boolean> {
  const waiting = new AbortController();
  const ended = work.then(
    () => true,
    () => true,
  );
  const isOver = await Promise.race([ended, pause(STOP_TIMEOUT_MS, waiting.signal).then(() => false)]);
  waiting.abort();
  return isOver;
}
