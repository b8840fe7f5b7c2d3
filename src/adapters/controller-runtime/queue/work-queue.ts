import { type BackoffRule, backoffDelayMs } from '../../../runtime/backoff.ts';
import type { Clock } from '../../../runtime/clock.ts';

/** The result of processing a key. */
export type WorkResult =
  /** Nothing more to do until the key is added again. */
  | { readonly kind: 'done' }
  /** Process the key again after this time, unless it is added sooner. */
  | { readonly kind: 'again'; readonly afterMs: number }
  /**
   * The work failed with a known cause. It is retried with a backoff that grows with each consecutive
   * failure, or after `afterMs` if that is sooner.
   */
  | { readonly kind: 'failed'; readonly why: string; readonly afterMs?: number };

/**
 * Requests another reconcile at a wall-clock time, unless a change triggers one sooner. The earliest
 * request of a reconcile wins, and undefined requests nothing.
 */
export type RequeueAt = (atMs: number | undefined) => void;

/** A notification from the queue, for metrics and logs. */
export type QueueNotification =
  | { readonly kind: 'started'; readonly key: string; readonly waitedMs: number }
  /** After a failure, `retryInMs` is set, and `error` is the thrown value or the cause. */
  | {
      readonly kind: 'finished';
      readonly key: string;
      readonly result: 'done' | 'again' | 'failed' | 'thrown';
      readonly durationMs: number;
      readonly error?: unknown;
      readonly retryInMs?: number;
    }
  /** The work timed out and was canceled. Its worker continues with other keys. */
  | { readonly kind: 'overdue'; readonly key: string }
  /** The key was dropped because the queue is full. */
  | { readonly kind: 'dropped'; readonly key: string };

const PRIORITIES = ['urgent', 'normal', 'routine'] as const;

export type Priority = (typeof PRIORITIES)[number];

export type WorkQueueOptions = {
  /** Never called concurrently for the same key. `signal` fires when the queue closes or the work times out. */
  readonly work: (key: string, signal: AbortSignal) => Promise<WorkResult>;
  /**
   * Called each time that a key is added while all workers are busy, and for all keys when the queue starts. A waiting
   * key can only move up. By default, all keys have the same priority.
   */
  readonly priorityOf?: (key: string) => Priority;
  /** The number of keys that are processed concurrently. */
  readonly workers: number;
  readonly clock: Clock;
  readonly random: () => number;
  readonly onNotification?: (notification: QueueNotification) => void;
  readonly backOff?: BackoffRule;
  /** After this time, the work is canceled and its worker takes other keys. */
  readonly workMsMax?: number;
  /** The maximum number of keys that wait for a worker or for a delay. */
  readonly keysMax?: number;
};

export type WorkQueue = {
  /**
   * Adds a key to be processed as soon as a worker is free. A waiting key is not added twice. Returns false if the
   * queue is full or closed.
   */
  add(key: string): boolean;
  /** Adds a key after a delay. The earliest requested time wins, and processing the key sooner cancels the delay. */
  addAfter(key: string, afterMs: number): boolean;
  /** Returns the number of keys that wait for a worker. */
  depth(): number;
  /** Processes keys until `signal` fires and all work in progress has finished. */
  run(signal: AbortSignal): Promise<void>;
};

/** The first retry is almost immediate. A cluster that keeps failing is retried every 30 seconds. */
const BACK_OFF: BackoffRule = { baseMs: 200, capMs: 30_000 };
/** Processing a key takes a few calls of up to 15 s each, and normally finishes in a fraction of a second. */
const WORK_MS_MAX = 120_000;
/** A guard against bugs: far more than the number of clusters that one operator manages. */
const KEYS_MAX = 20_000;
/** Delays are capped because setTimeout fires immediately for delays of 2^31 ms or more. */
const DELAY_MS_MAX = 86_400_000;

/** One in this many keys is the one that has waited longest, whatever its priority, so that no key starves. */
const OLDEST_EVERY = 8;

/** Creates a queue in which each key is processed by only one worker at a time. */
export function createWorkQueue(options: WorkQueueOptions): WorkQueue {
  return new KeyedQueue(options);
}

class KeyedQueue implements WorkQueue {
  readonly #options: WorkQueueOptions;
  readonly #notify: (notification: QueueNotification) => void;
  /** The keys that wait for a worker, in order of arrival, with their arrival times. */
  readonly #ready = new Map<string, number>();
  /** The same keys by priority. A key that has moved up also stays at its lower priority. */
  readonly #ranked = { urgent: new Set<string>(), normal: new Set<string>(), routine: new Set<string>() };
  readonly #delayed = new Map<string, Delay>();
  readonly #active = new Map<string, Run>();
  readonly #drained = Promise.withResolvers<void>();
  /** The number of consecutive failures for each key. */
  readonly #failures = new Map<string, number>();
  readonly #closing = new AbortController();
  #isRunning = false;
  #busyWorkers = 0;
  #dispatched = 0;

  constructor(options: WorkQueueOptions) {
    this.#options = options;
    this.#notify = options.onNotification ?? (() => {});
  }

  add(key: string): boolean {
    if (this.#closing.signal.aborted) {
      return false;
    }
    this.#cancelDelay(key);
    const run = this.#active.get(key);
    if (run !== undefined) {
      run.isDirty = true;
      return true;
    }
    if (!this.#ready.has(key)) {
      if (!this.#hasCapacity(key)) {
        return false;
      }
      this.#ready.set(key, this.#options.clock.nowMs());
      this.#dispatch();
    }
    if (this.#isRunning && this.#ready.has(key)) {
      this.#rank(key);
    }
    return true;
  }

  addAfter(key: string, afterMs: number): boolean {
    if (afterMs <= 0 || this.#closing.signal.aborted) {
      return this.add(key);
    }
    const dueMs = this.#options.clock.nowMs() + afterMs;
    const delay = this.#delayed.get(key);
    const isSooner = this.#ready.has(key) || this.#active.get(key)?.isDirty === true;
    if (isSooner || (delay !== undefined && delay.dueMs <= dueMs)) {
      return true;
    }
    this.#cancelDelay(key);
    if (!this.#hasCapacity(key)) {
      return false;
    }
    const timer = setTimeout(() => this.add(key), Math.min(afterMs, DELAY_MS_MAX));
    this.#delayed.set(key, { dueMs, timer });
    return true;
  }

  depth(): number {
    return this.#ready.size;
  }

  async run(signal: AbortSignal): Promise<void> {
    const close = (): void => this.#close();
    signal.addEventListener('abort', close, { once: true });
    if (signal.aborted) {
      this.#close();
    } else {
      for (const key of this.#ready.keys()) {
        this.#rank(key);
      }
      this.#isRunning = true;
      this.#dispatch();
    }
    await this.#drained.promise;
  }

  #close(): void {
    this.#isRunning = false;
    for (const key of [...this.#delayed.keys()]) {
      this.#cancelDelay(key);
    }
    this.#ready.clear();
    this.#closing.abort();
    this.#checkDrained();
  }

  #hasCapacity(key: string): boolean {
    const hasCapacity = this.#ready.size + this.#delayed.size < (this.#options.keysMax ?? KEYS_MAX);
    if (!hasCapacity) {
      this.#notify({ kind: 'dropped', key });
    }
    return hasCapacity;
  }

  #cancelDelay(key: string): void {
    clearTimeout(this.#delayed.get(key)?.timer);
    this.#delayed.delete(key);
  }

  #rank(key: string): void {
    try {
      this.#ranked[this.#options.priorityOf?.(key) ?? 'normal'].add(key);
    } catch {
      // The work for this key reports the error. Other keys must not suffer.
      this.#ranked.normal.add(key);
    }
  }

  #dispatch(): void {
    while (this.#isRunning && this.#ready.size > 0 && this.#busyWorkers < this.#options.workers) {
      this.#dispatched += 1;
      const ranks = PRIORITIES.map((priority) => this.#ranked[priority]);
      const highest = this.#dispatched % OLDEST_EVERY === 0 ? undefined : ranks.find(({ size }) => size > 0);
      const [key = ''] = highest ?? this.#ready.keys();
      const sinceMs = this.#ready.get(key) ?? 0;
      for (const keys of [this.#ready, ...ranks]) {
        keys.delete(key);
      }
      void this.runKey(key, sinceMs);
    }
  }

  async runKey(key: string, sinceMs: number): Promise<void> {
    const { clock, workMsMax = WORK_MS_MAX } = this.#options;
    const run: Run = { isDirty: false, isOverdue: false };
    const startedMs = clock.nowMs();
    const overdue = new AbortController();
    this.#active.set(key, run);
    this.#busyWorkers += 1;
    this.#notify({ kind: 'started', key, waitedMs: startedMs - sinceMs });
    const timer = setTimeout(() => {
      run.isOverdue = true;
      this.#busyWorkers -= 1;
      this.#notify({ kind: 'overdue', key });
      overdue.abort();
      this.#dispatch();
    }, workMsMax).unref();
    const result = await this.#work(key, AbortSignal.any([this.#closing.signal, overdue.signal]));
    clearTimeout(timer);
    this.#busyWorkers -= run.isOverdue ? 0 : 1;
    this.#active.delete(key);
    this.#checkDrained();
    const durationMs = clock.nowMs() - startedMs;
    this.#notify({ kind: 'finished', key, durationMs, ...this.#takeResult(key, result) });
    if (run.isDirty) {
      this.add(key);
    }
    this.#dispatch();
  }

  #checkDrained(): void {
    if (this.#closing.signal.aborted && this.#active.size === 0) {
      this.#drained.resolve();
    }
  }

  async #work(key: string, signal: AbortSignal): Promise<WorkResult | Thrown> {
    try {
      return await this.#options.work(key, signal);
    } catch (error) {
      return { kind: 'thrown', error };
    } finally {
      // Work that changes nothing needs no I/O. Thousands of such keys in a row would block the renewal of the Lease.
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #takeResult(key: string, result: WorkResult | Thrown): FinishedFields {
    if (result.kind === 'done' || result.kind === 'again') {
      this.#failures.delete(key);
      if (result.kind === 'again') {
        this.addAfter(key, result.afterMs);
      }
      return { result: result.kind };
    }
    const failures = (this.#failures.get(key) ?? 0) + 1;
    this.#failures.set(key, failures);
    const backoffMs = backoffDelayMs(this.#options.backOff ?? BACK_OFF, failures, this.#options.random);
    const retryInMs = Math.min(
      backoffMs,
      (result.kind === 'failed' ? result.afterMs : undefined) ?? backoffMs,
    );
    this.addAfter(key, retryInMs);
    return { result: result.kind, error: result.kind === 'thrown' ? result.error : result.why, retryInMs };
  }
}

type Delay = { readonly dueMs: number; readonly timer: NodeJS.Timeout };
/** One run of the work for one key. */
type Run = { isDirty: boolean; isOverdue: boolean };
type Thrown = { readonly kind: 'thrown'; readonly error: unknown };
type FinishedFields = Pick<
  Extract<QueueNotification, { kind: 'finished' }>,
  'result' | 'error' | 'retryInMs'
>;
