import { pause } from '../../../runtime/abort-signals.ts';
import { type BackoffRule, backoffDelayMs } from '../../../runtime/backoff.ts';
import type { Clock } from '../../../runtime/clock.ts';
import { failureText, isRejection } from '../../kube/api-call-outcome.ts';
import type { RecordClient } from '../../kube/object-client-interface.ts';
import {
  EVENT,
  type EventDetails,
  type EventSource,
  type EventSubject,
  eventName,
  writeEvent,
} from './build-event-object.ts';

type EventRecorderOptions = {
  readonly events: Pick<RecordClient, 'create' | 'update'>;
  readonly source: EventSource;
  readonly clock: Clock;
  readonly random: () => number;
  readonly onNotification?: (notification: RecorderNotification) => void;
  readonly rules?: RecorderRules;
};

/** A notification about the outcome of an Event, for metrics. */
export type RecorderNotification =
  | { readonly kind: 'written' }
  /** The Event was counted but not written, because its object is rate-limited or the queue is full. */
  | { readonly kind: 'withheld'; readonly why: 'too-many' | 'no-room' }
  | { readonly kind: 'lost'; readonly why: string };

export type RecorderRules = {
  /** A repetition within this time increments the count of the existing Event instead of creating a new Event. */
  readonly windowMs: number;
  /** The rate limit for each object. */
  readonly bucket: BucketRule;
  /** The maximum number of Events that wait to be written. */
  readonly pendingMax: number;
  /** The maximum number of Events that are cached to count repetitions. */
  readonly tallyMax: number;
  readonly backOff: BackoffRule;
};

/** Writes Events in the background. An Event that cannot be written never fails its caller. */
export type EventRecorder = {
  /** Queues an Event and returns immediately. Never throws. */
  record(subject: EventSubject, details: EventDetails): void;
  /** Writes queued Events until `signal` fires, and then flushes the queue for up to one more second. */
  run(signal: AbortSignal): Promise<void>;
};

/**
 * client-go counts repetitions over 10 minutes, and allows each object a burst of 25 Events and then one every 5
 * minutes. quorate reports each step of a scale-up, so it allows a few more. The queue holds everything that a thousand
 * clusters report when they are created at once: about 6,000 Events of half a kilobyte.
 */
export const RECORDER_RULES: RecorderRules = {
  windowMs: 600_000,
  bucket: { tokens: 30, refillMs: 20_000 },
  pendingMax: 10_000,
  tallyMax: 10_000,
  backOff: { baseMs: 500, capMs: 10_000 },
};

/** An Event is dropped after this many attempts. If it occurs again, it is retried. */
const ATTEMPTS_MAX = 4;
/** How long queued Events are still written after shutdown begins. */
const FLUSH_TIMEOUT_MS = 1_000;

/** One Event about one object, and how often it occurred. */
type Tally = {
  readonly subject: EventSubject;
  readonly details: EventDetails;
  readonly name: string;
  readonly first: string;
  last: string;
  lastAtMs: number;
  count: number;
  isWritten: boolean;
};

/** Creates a recorder. Nothing is written until `run` is called. */
export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  return new TallyingRecorder(options);
}

class TallyingRecorder implements EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #rules: RecorderRules;
  /** Ordered from least to most recently used. */
  readonly #tallies = new Map<string, Tally>();
  readonly #buckets = new Map<string, Bucket>();
  readonly #pending = new Set<Tally>();
  #wake: () => void = () => {};

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    this.#rules = options.rules ?? RECORDER_RULES;
  }

  record(subject: EventSubject, details: EventDetails): void {
    const tally = this.#count(subject, details);
    if (this.#pending.has(tally)) {
      return;
    }
    if (this.#pending.size >= this.#rules.pendingMax) {
      this.#notify({ kind: 'withheld', why: 'no-room' });
      return;
    }
    const bucket = takeToken(this.#rules.bucket, this.#buckets.get(subject.uid), this.#options.clock.nowMs());
    if (bucket === undefined) {
      this.#notify({ kind: 'withheld', why: 'too-many' });
      return;
    }
    putLast(this.#buckets, subject.uid, bucket, this.#rules.tallyMax);
    this.#pending.add(tally);
    this.#wake();
  }

  async run(signal: AbortSignal): Promise<void> {
    const end = new AbortController();
    const onAbort = (): void => {
      this.#wake();
      setTimeout(() => end.abort(), FLUSH_TIMEOUT_MS).unref();
    };
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) {
      onAbort();
    }
    while (!end.signal.aborted && !(signal.aborted && this.#pending.size === 0)) {
      const [tally] = this.#pending;
      if (tally === undefined) {
        await this.#waitForOne(signal);
      } else {
        this.#pending.delete(tally);
        await this.#write(tally, end.signal);
      }
    }
  }

  #count(subject: EventSubject, details: EventDetails): Tally {
    const { clock, random } = this.#options;
    const key = JSON.stringify([subject.uid, details.type, details.reason, details.message]);
    const last = clock.timestamp();
    const lastAtMs = clock.nowMs();
    const known = this.#tallies.get(key);
    const isKnown = known !== undefined && lastAtMs - known.lastAtMs < this.#rules.windowMs;
    const suffix = Math.floor(random() * 2 ** 48).toString(16);
    const tally: Tally = isKnown
      ? known
      : {
          subject,
          details,
          name: eventName(subject, suffix),
          first: last,
          last,
          lastAtMs,
          count: 0,
          isWritten: false,
        };
    tally.last = last;
    tally.lastAtMs = lastAtMs;
    tally.count += 1;
    putLast(this.#tallies, key, tally, this.#rules.tallyMax);
    return tally;
  }

  async #write(tally: Tally, signal: AbortSignal): Promise<void> {
    const { random } = this.#options;
    for (let attempt = 1; !signal.aborted; attempt++) {
      const failure = await this.#attempt(tally, signal);
      if (failure === undefined) {
        this.#notify({ kind: 'written' });
        return;
      }
      if (failure.isFinal || attempt === ATTEMPTS_MAX) {
        this.#notify({ kind: 'lost', why: failure.text });
        return;
      }
      await pause(backoffDelayMs(this.#rules.backOff, attempt, random), signal);
    }
  }

  /** Makes one attempt to write the Event. Returns undefined on success. */
  async #attempt(tally: Tally, signal: AbortSignal): Promise<WriteFailure | undefined> {
    const { events, source } = this.#options;
    const event = writeEvent(tally.name, tally.subject, tally.details, tally, source);
    // An Event expires after an hour. Updating an expired Event re-creates it (`AllowCreateOnUpdate`).
    const written = tally.isWritten
      ? await events.update(EVENT, event, signal)
      : await events.create(EVENT, event, signal);
    switch (written.kind) {
      case 'done':
        tally.isWritten = true;
        return undefined;
      case 'conflict':
        // An earlier attempt succeeded, although its response was lost.
        tally.isWritten = true;
        return { isFinal: false, text: failureText(written) };
      case 'unknown':
        return { isFinal: false, text: failureText(written) };
      default: {
        const isBusy = written.kind === 'refused' && !isRejection(written);
        return { isFinal: !isBusy, text: failureText(written) };
      }
    }
  }

  async #waitForOne(signal: AbortSignal): Promise<void> {
    const woken = Promise.withResolvers<void>();
    this.#wake = () => woken.resolve();
    if (!signal.aborted && this.#pending.size === 0) {
      await woken.promise;
    }
    this.#wake = () => {};
  }

  #notify(notification: RecorderNotification): void {
    this.#options.onNotification?.(notification);
  }
}

type WriteFailure = { readonly isFinal: boolean; readonly text: string };

/** Moves the entry to the end of the map, and evicts the oldest entries if there are too many. */
function putLast<T>(map: Map<string, T>, key: string, value: T, sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  for (const first of map.keys()) {
    if (map.size <= sizeMax) {
      return;
    }
    map.delete(first);
  }
}

/** Allows a burst, and then one more token every `refillMs`. */
type BucketRule = {
  /** The capacity of the bucket. */
  readonly tokens: number;
  /** The time that it takes to add one token. */
  readonly refillMs: number;
};

/** A bucket is full before its first use. */
export type Bucket = { readonly tokens: number; readonly atMs: number };

/** Takes a token at `nowMs` and returns the new state of the bucket, or undefined if the bucket is empty. */
export function takeToken(rule: BucketRule, bucket: Bucket | undefined, nowMs: number): Bucket | undefined {
  const refilled = bucket === undefined ? rule.tokens : (nowMs - bucket.atMs) / rule.refillMs;
  const tokens = Math.min(rule.tokens, (bucket?.tokens ?? 0) + refilled);
  return tokens < 1 ? undefined : { tokens: tokens - 1, atMs: nowMs };
}
