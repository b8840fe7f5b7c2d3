/**
 * Implements the gate as a named pipe. etcd runs with `--config-file=PIPE` and blocks on opening it:
 *
 *     idle ──a reader opens the pipe──▶ asked ──answer──▶ idle
 *                                         │
 *                                         └──the reader dies──▶ idle, or asked by the next start
 *
 * If the agent dies, the pipe closes, and etcd would treat an empty file as "all defaults". The gate therefore
 * writes the document's first byte, `{`, in the same tick in which it opens the pipe. An early close then leaves an
 * incomplete JSON object, which makes etcd 3.5, 3.6 and 3.7 exit before they touch a disk or a port.
 */
import { closeSync } from 'node:fs';
import { signalWithTimeout } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import { PerReaderPipe, writeAll, writeSome } from './named-pipe.ts';
import {
  type EtcdGate,
  type GateAnswer,
  type GateState,
  GateUnusableError,
} from './startup-gate-interface.ts';

type NamedPipeGateDeps = {
  /** etcd's `--config-file`. The gate also creates `PATH.spare`. */
  readonly path: string;
  /** The minor version of the etcd that reads the pipe. etcd 3.5 reads the file twice on each start. */
  readonly etcdMinor: number;
  /** Milliseconds on a monotonic clock. */
  nowMs(): number;
  /** Called after each change of `state()`. */
  onChange(): void;
  /** Called with a sentence to log. */
  onWarning(message: string): void;
};

/** The interval while a start is expected: a tenth of etcd's fastest startup time, 0.1 s. */
const POLL_SOON_MS = 10;

/**
 * The interval while etcd runs. It is short compared to a container restart (1 s), and costs 0.2% of a core (measured).
 */
const POLL_IDLE_MS = 250;

/** An unusable gate needs manual intervention, so there is no need to poll quickly. */
const POLL_UNUSABLE_MS = 1_000;

/** How long a dead reader may go unnoticed. A new start is noticed immediately. */
const HEARTBEAT_MS = 1_000;

/** etcd 3.5 opens the file again within milliseconds, but a CPU-starved process may need a second. */
const SECOND_READ_WINDOW_MS = 1_000;

/** A waiting etcd reads immediately. A process that does not read is suspended, and has to start over. */
const DRAIN_LIMIT_MS = 2_000;

/** Documents are 1 to 2 KB. The limit fits the usual pipe buffer of 64 KiB. */
const DOCUMENT_BYTES_MAX = 32_768;

const OPENING = Buffer.from('{');
const HEARTBEAT = Buffer.from(' ');

/** Ends the YAML document. */
const ENDING = '\n...\n';

type Reader = { readonly fd: number; readonly sinceMs: number; readonly beatMs: number };

export class NamedPipeGate implements EtcdGate {
  readonly #deps: NamedPipeGateDeps;
  readonly #pipe: PerReaderPipe;
  #signal: AbortSignal = AbortSignal.abort();
  #timer: NodeJS.Timeout | undefined;
  #ticking = false;
  #soon = true;
  #reader: Reader | undefined;
  #problem: GateUnusableError | undefined;
  #secondRead: { readonly document: string; readonly untilMs: number } | undefined;

  constructor(deps: NamedPipeGateDeps) {
    this.#deps = deps;
    this.#pipe = new PerReaderPipe(deps.path, deps.onWarning);
  }

  async start(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    this.#signal = signal;
    signal.addEventListener('abort', () => this.#stop(), { once: true });
    await this.#tick();
    signal.throwIfAborted();
    if (this.#problem !== undefined) {
      this.#stop();
      throw this.#problem;
    }
  }

  state(): GateState {
    if (this.#reader !== undefined) {
      return { kind: 'asked', sinceMs: this.#reader.sinceMs };
    }
    return this.#problem === undefined ? { kind: 'idle' } : { kind: 'unusable', error: this.#problem };
  }

  async answer(document: string): Promise<GateAnswer> {
    if (!document.startsWith('{') || Buffer.byteLength(document) > DOCUMENT_BYTES_MAX) {
      throw new TypeError(
        `the etcd configuration must be a JSON object of at most ${DOCUMENT_BYTES_MAX} bytes`,
      );
    }
    const reader = this.#reader;
    if (reader === undefined) {
      return { kind: 'gone' };
    }
    this.#reader = undefined;
    this.#deps.onChange();
    if (!(await this.#writeRest(reader.fd, document))) {
      return { kind: 'gone' };
    }
    if (this.#deps.etcdMinor === 5) {
      this.#secondRead = { document, untilMs: this.#deps.nowMs() + SECOND_READ_WINDOW_MS };
      this.#schedule();
    }
    return { kind: 'answered' };
  }

  expectSoon(soon: boolean): void {
    this.#soon = soon;
    this.#schedule();
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (!this.#ticking && !this.#signal.aborted) {
      this.#timer = setTimeout(() => void this.#tick(), this.#pollIntervalMs());
    }
  }

  #pollIntervalMs(): number {
    if (this.#problem !== undefined) {
      return POLL_UNUSABLE_MS;
    }
    const expected = this.#reader === undefined && (this.#soon || this.#awaitsSecondRead());
    return expected ? POLL_SOON_MS : POLL_IDLE_MS;
  }

  async #tick(): Promise<void> {
    this.#ticking = true;
    try {
      this.#checkReader();
      if (!this.#pipe.hasSpare) {
        await this.#pipe.makeSpare(this.#signal);
      }
      this.#acceptReader();
      if (!this.#pipe.hasSpare) {
        await this.#pipe.makeSpare(this.#signal);
      }
      this.#setProblem(undefined);
    } catch (error) {
      this.#setProblem(asUnusable(this.#deps.path, error));
    }
    this.#ticking = false;
    this.#schedule();
  }

  #acceptReader(): void {
    const fd = this.#signal.aborted ? undefined : this.#pipe.accept(OPENING);
    if (fd === undefined) {
      return;
    }
    this.#closeReader();
    const second = this.#awaitsSecondRead() ? this.#secondRead : undefined;
    this.#secondRead = undefined;
    if (second !== undefined) {
      void this.#writeRest(fd, second.document);
      return;
    }
    const nowMs = this.#deps.nowMs();
    this.#reader = { fd, sinceMs: nowMs, beatMs: nowMs };
    this.#deps.onChange();
  }

  /** Detects a dead reader by writing a space, which etcd ignores. The write fails if the reader is gone. */
  #checkReader(): void {
    const reader = this.#reader;
    const nowMs = this.#deps.nowMs();
    if (reader === undefined || nowMs - reader.beatMs < HEARTBEAT_MS) {
      return;
    }
    this.#reader = { ...reader, beatMs: nowMs };
    if (writeSome(reader.fd, HEARTBEAT) === 'gone') {
      this.#closeReader();
      this.#deps.onChange();
    }
  }

  /** Returns whether the reader received the complete document. If not, it has an incomplete JSON object and exits. */
  async #writeRest(fd: number, document: string): Promise<boolean> {
    const rest = Buffer.from(document.slice(OPENING.length) + ENDING);
    try {
      return await writeAll(fd, rest, signalWithTimeout(this.#signal, DRAIN_LIMIT_MS));
    } finally {
      closeSync(fd);
    }
  }

  #awaitsSecondRead(): boolean {
    return this.#secondRead !== undefined && this.#deps.nowMs() <= this.#secondRead.untilMs;
  }

  #closeReader(): void {
    if (this.#reader !== undefined) {
      closeSync(this.#reader.fd);
      this.#reader = undefined;
    }
  }

  #stop(): void {
    this.#signal = AbortSignal.abort();
    clearTimeout(this.#timer);
    this.#closeReader();
  }

  #setProblem(problem: GateUnusableError | undefined): void {
    const before = this.#problem;
    this.#problem = this.#signal.aborted ? undefined : problem;
    if (before?.message !== this.#problem?.message) {
      this.#deps.onChange();
    }
  }
}

function asUnusable(path: string, error: unknown): GateUnusableError {
  if (error instanceof GateUnusableError) {
    return error;
  }
  return new GateUnusableError(
    `the named pipe ${path} cannot be used: ${errorText(error)}`,
    'make sure that the agent can write to its directory, and that the file system supports named pipes',
    error,
  );
}
