import { pause } from '../../../runtime/abort.ts';
import { type BackOffRule, backOffDelayMs } from '../../../runtime/back-off.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { RecordKeeper } from '../../kube/object-api.ts';
import { failureText } from '../../kube/outcome.ts';
import {
  EVENT,
  type EventNote,
  type EventSource,
  type EventSubject,
  eventName,
  writeEvent,
} from './event-record.ts';
import { type Bucket, type BucketRule, takeToken } from './token-bucket.ts';

type EventRecorderOptions = {
  readonly events: Pick<RecordKeeper, 'create' | 'update'>;
  readonly source: EventSource;
  readonly clock: Clock;
  readonly random: () => number;
  readonly onNews?: (news: RecorderNews) => void;
  readonly rules?: RecorderRules;
};

/** What became of Events, for metrics. */
export type RecorderNews =
  | { readonly kind: 'written' }
  /** Counted but not written now: there were too many about this object, or too many are waiting. */
  | { readonly kind: 'withheld'; readonly why: 'too-many' | 'no-room' }
  | { readonly kind: 'lost'; readonly why: string };

export type RecorderRules = {
  /** The same Event within this time is counted, not written again. */
  readonly windowMs: number;
  /** Limits the writes about one object. */
  readonly bucket: BucketRule;
  /** Events that wait to be written. */
  readonly pendingMax: number;
  /** Events remembered for counting. */
  readonly tallyMax: number;
  readonly backOff: BackOffRule;
};

/** Writes Events in the background. An Event that cannot be written never fails its caller. */
export type EventRecorder = {
  /** Never throws, and returns at once. */
  record(subject: EventSubject, note: EventNote): void;
  /** Writes what was recorded until `signal` fires, and what is still waiting then for one second more. */
  run(signal: AbortSignal): Promise<void>;
};

/**
 * client-go counts repetitions over 10 minutes, and allows an object 25 Events and then one every 5 minutes. Our
 * Events tell each step of a growing cluster, so a few more are allowed. There is room for everything that a thousand
 * clusters report when they are created at once: some 6,000 Events of half a kilobyte.
 */
export const RECORDER_RULES: RecorderRules = {
  windowMs: 600_000,
  bucket: { tokens: 30, refillMs: 20_000 },
  pendingMax: 10_000,
  tallyMax: 10_000,
  backOff: { baseMs: 500, capMs: 10_000 },
};

/** After this many attempts an Event is given up; if it happens again, it is tried again. */
const ATTEMPTS_MAX = 4;
/** For Events that are still waiting when the process is told to stop. */
const LAST_WORDS_MS = 1_000;

/** One Event about one object, and how often it happened. */
type Tally = {
  readonly subject: EventSubject;
  readonly note: EventNote;
  readonly name: string;
  readonly first: string;
  last: string;
  lastAtMs: number;
  count: number;
  isWritten: boolean;
};

/** A recorder; nothing is written before `run`. */
export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  return new TallyingRecorder(options);
}

class TallyingRecorder implements EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #rules: RecorderRules;
  /** The least recently used first. */
  readonly #tallies = new Map<string, Tally>();
  readonly #buckets = new Map<string, Bucket>();
  readonly #pending = new Set<Tally>();
  #wake: () => void = () => {};

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    this.#rules = options.rules ?? RECORDER_RULES;
  }

  record(subject: EventSubject, note: EventNote): void {
    const tally = this.#count(subject, note);
    if (this.#pending.has(tally)) {
      return;
    }
    if (this.#pending.size >= this.#rules.pendingMax) {
      this.#tell({ kind: 'withheld', why: 'no-room' });
      return;
    }
    const bucket = takeToken(this.#rules.bucket, this.#buckets.get(subject.uid), this.#options.clock.nowMs());
    if (bucket === undefined) {
      this.#tell({ kind: 'withheld', why: 'too-many' });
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
      setTimeout(() => end.abort(), LAST_WORDS_MS).unref();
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

  #count(subject: EventSubject, note: EventNote): Tally {
    const { clock, random } = this.#options;
    const key = JSON.stringify([subject.uid, note.type, note.reason, note.message]);
    const last = clock.timestamp();
    const lastAtMs = clock.nowMs();
    const known = this.#tallies.get(key);
    const isKnown = known !== undefined && lastAtMs - known.lastAtMs < this.#rules.windowMs;
    const suffix = Math.floor(random() * 2 ** 48).toString(16);
    const tally: Tally = isKnown
      ? known
      : {
          subject,
          note,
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
      const why = await this.#attempt(tally, signal);
      if (why === undefined) {
        this.#tell({ kind: 'written' });
        return;
      }
      if (why.isFinal || attempt === ATTEMPTS_MAX) {
        this.#tell({ kind: 'lost', why: why.text });
        return;
      }
      await pause(backOffDelayMs(this.#rules.backOff, attempt, random), signal);
    }
  }

  /** Undefined when it is written. */
  async #attempt(tally: Tally, signal: AbortSignal): Promise<WriteFailure | undefined> {
    const { events, source } = this.#options;
    const event = writeEvent(tally.name, tally.subject, tally.note, tally, source);
    // An Event lives for an hour. Updating one that has expired creates it again (`AllowCreateOnUpdate`).
    const written = tally.isWritten
      ? await events.update(EVENT, event, signal)
      : await events.create(EVENT, event, signal);
    switch (written.kind) {
      case 'done':
        tally.isWritten = true;
        return undefined;
      case 'conflict':
        // An earlier attempt was carried out although no answer came back.
        tally.isWritten = true;
        return { isFinal: false, text: failureText(written) };
      case 'unknown':
        return { isFinal: false, text: failureText(written) };
      default: {
        const isBusy = written.kind === 'refused' && written.status === 429;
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

  #tell(news: RecorderNews): void {
    this.#options.onNews?.(news);
  }
}

type WriteFailure = { readonly isFinal: boolean; readonly text: string };

/** Puts the entry last, and removes the first ones if there are too many. */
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
