/**
 * A client that writes continuously to the serving members, one put at a time and each under a new key. A put that gets
 * no response is counted as unknown and is not retried. The next put immediately goes to the next member.
 */

import { pause, unlessAborted } from '../../runtime/abort-signals.ts';
import type { KeyValueApi } from './etcd3-key-value-api.ts';
import { DEMO_KEYS, type WriteLedger } from './write-ledger.ts';

/** About 200 puts per second: enough to detect a gap of 10 ms, while leaving most of the machine to etcd. */
const PUT_INTERVAL_MS = 5;

/** The minimum time before the next round, after a put has failed on every member in turn. */
const ROUND_PAUSE_MS = 20;

/** Nine members with two errors each. Further errors in the same outage are not reported. */
const REPORTED_MAX = 18;

type WriterDeps = {
  readonly api: KeyValueApi;
  readonly ledger: WriteLedger;
  readonly nowMs: () => number;
  /** Returns the client URLs of the serving members, in a stable order. */
  readonly endpoints: () => readonly string[];
  /** Called when a gap ends. */
  readonly onGap: (gapMs: number) => void;
  /** Called when a put gets no response. It is called once per member and reason until a put is acknowledged. */
  readonly onUnanswered: (endpoint: string, why: string) => void;
};

export class ContinuousWriteClient {
  readonly #deps: WriterDeps;
  #nextAcknowledgment = Promise.withResolvers<void>();
  #nextNumber = 1;
  #endpoint: string | undefined;
  #failedInARow = 0;
  readonly #reported = new Set<string>();
  #resumed = Promise.withResolvers<void>();
  #isPaused = true;
  #inFlight: Promise<unknown> = Promise.resolve();

  constructor(deps: WriterDeps) {
    this.#deps = deps;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Writes until `signal` is aborted, except while paused. The writer is initially paused. */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#resumed.resolve(), { once: true });
    while (!signal.aborted) {
      if (this.#isPaused) {
        await this.#resumed.promise;
      } else {
        await this.#writeNext(signal);
      }
    }
  }

  /** Pauses the writer after the put that is in flight. */
  pause(): void {
    if (!this.#isPaused) {
      this.#isPaused = true;
      this.#resumed = Promise.withResolvers();
      this.#deps.ledger.recordPaused();
    }
  }

  /** Resolves when no put is in flight. */
  async idle(): Promise<void> {
    await this.#inFlight;
  }

  /** Resumes the writer. If any write has been acknowledged before, a gap counts from now. */
  resume(): void {
    if (this.#isPaused) {
      this.#isPaused = false;
      const { ledger, nowMs } = this.#deps;
      if (ledger.acknowledged.total > 0) {
        ledger.recordResumed(nowMs());
      }
      this.#resumed.resolve();
    }
  }

  /** Resolves when a put that starts after this call is acknowledged. */
  async waitForNewAcknowledgment(signal: AbortSignal): Promise<void> {
    const from = this.#nextNumber;
    while (this.#deps.ledger.acknowledged.largest < from) {
      await unlessAborted(this.#nextAcknowledgment.promise, signal);
    }
    signal.throwIfAborted();
  }

  async #writeNext(signal: AbortSignal): Promise<void> {
    const { nowMs } = this.#deps;
    const startedMs = nowMs();
    const endpoint = this.#chooseEndpoint();
    if (endpoint === undefined) {
      await pause(ROUND_PAUSE_MS, signal);
      return;
    }
    const put = this.#put(endpoint, signal);
    this.#inFlight = put;
    if (await put) {
      await pause(Math.max(0, startedMs + PUT_INTERVAL_MS - nowMs()), signal);
    } else if (this.#failedInARow % Math.max(1, this.#deps.endpoints().length) === 0) {
      await pause(Math.max(0, startedMs + ROUND_PAUSE_MS - nowMs()), signal);
    }
  }

  /** Returns the endpoint to write to. It stays with one member for as long as that member serves and responds. */
  #chooseEndpoint(): string | undefined {
    const endpoints = this.#deps.endpoints();
    if (this.#endpoint === undefined || !endpoints.includes(this.#endpoint)) {
      this.#endpoint = endpoints[0];
    }
    return this.#endpoint;
  }

  async #put(endpoint: string, signal: AbortSignal): Promise<boolean> {
    const { api, ledger, nowMs, onGap } = this.#deps;
    const number = this.#nextNumber++;
    const answer = await api.put(endpoint, DEMO_KEYS.keyOf(number), DEMO_KEYS.textOf(number), signal);
    if (answer.kind === 'unknown') {
      ledger.recordUnanswered(answer.why);
      this.#failedInARow += 1;
      this.#reportUnanswered(endpoint, answer.why);
      this.#failOver(endpoint);
      return false;
    }
    this.#failedInARow = 0;
    this.#reported.clear();
    onGap(ledger.recordAcknowledged(number, answer.clusterId, nowMs()));
    if (this.#isPaused) {
      // The writer was paused while this put was in flight, so the time after it is not a gap.
      ledger.recordPaused();
    }
    this.#nextAcknowledgment.resolve();
    this.#nextAcknowledgment = Promise.withResolvers();
    return true;
  }

  #reportUnanswered(endpoint: string, why: string): void {
    const what = `${endpoint} ${why}`;
    if (!this.#reported.has(what) && this.#reported.size < REPORTED_MAX) {
      this.#reported.add(what);
      this.#deps.onUnanswered(endpoint, why);
    }
  }

  #failOver(from: string): void {
    const endpoints = this.#deps.endpoints();
    this.#endpoint = endpoints[(endpoints.indexOf(from) + 1) % Math.max(1, endpoints.length)];
  }
}
