/**
 * One container of a Pod: a process that is restarted whenever it exits, as the kubelet does with restartPolicy Always.
 *
 *     created ──start──▶ running ──exit──▶ waiting ──backoff over──▶ running …
 *                           │                 │
 *                           └──stop or kill───┴──▶ ended (final)
 */

import { type ChildProcess, spawn } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  mkdirSync,
  openSync,
  readFileSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { killGroup } from '../../runtime/run-external-command.ts';
import { afterRestart, type BackOff, type BackOffRule, restartDelayMs } from './restart-backoff.ts';

export type ContainerCommand = {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
};

/** How a process exited. Both fields are null if it failed to start. */
export type Exit = { readonly code: number | null; readonly signal: NodeJS.Signals | null };

export type ContainerView = {
  readonly state: 'created' | 'running' | 'waiting' | 'ended';
  /** Null unless the container is running. */
  readonly pid: number | null;
  /** When the process was last started, in milliseconds since the epoch. Null before the first start. */
  readonly startedAtMs: number | null;
  readonly restarts: number;
  readonly lastExit: Exit | null;
};

type ContainerOptions = {
  readonly command: ContainerCommand;
  readonly backOff: BackOffRule;
  readonly log: ContainerLog;
  /**
   * Receives the process's stdout through a pipe. The process must tolerate a broken pipe, which most programs do not.
   */
  readonly onStdout?: (chunk: Buffer) => void;
  /** Called before each start to create the files that the process needs. */
  readonly prepare: () => void;
  readonly onStarted: (pid: number, restarts: number) => void;
  readonly onExited: (pid: number | null, exit: Exit) => void;
  readonly onWaiting: (delayMs: number) => void;
  /** Called after the process has exited, with the tail of its output. */
  readonly onClosed?: (exit: Exit, logTail: string) => void;
};

/** The kubelet's limit on a termination message (`MaxContainerTerminationMessageLogLength`). */
const TERMINATION_MESSAGE_BYTES_MAX = 2_048;

/** How often the log is checked for rotation. The log can exceed its limit between two checks. */
const TRIM_LOG_MS = 10_000;

export class ContainerProcess {
  readonly #options: ContainerOptions;
  readonly #ended = Promise.withResolvers<void>();
  #state: ContainerView['state'] = 'created';
  #child: ChildProcess | undefined;
  #backOff: BackOff | undefined;
  #starts = 0;
  #startedAtMs: number | null = null;
  #lastExit: Exit | null = null;
  #mayRestart = true;
  #timer: NodeJS.Timeout | undefined;
  #trimming: NodeJS.Timeout | undefined;

  constructor(options: ContainerOptions) {
    this.#options = options;
  }

  view(): ContainerView {
    return {
      state: this.#state,
      pid: this.#state === 'running' ? (this.#child?.pid ?? null) : null,
      startedAtMs: this.#startedAtMs,
      restarts: Math.max(0, this.#starts - 1),
      lastExit: this.#lastExit,
    };
  }

  /** Starts the process for the first time. Does nothing if the container has already been asked to stop. */
  start(): void {
    if (this.#state === 'created' && this.#mayRestart) {
      this.#spawn();
    }
  }

  /** Sends `signal` to the process without affecting restarts. Returns false if no process is running. */
  signal(signal: NodeJS.Signals): boolean {
    return this.#state === 'running' && this.#child?.kill(signal) === true;
  }

  /** Prevents further restarts. A running process keeps running. */
  forbidRestart(): void {
    this.#mayRestart = false;
    clearTimeout(this.#timer);
    if (this.#state !== 'running') {
      this.#end();
    }
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Resolves when the process has exited; it is not restarted. */
  async stop(graceMs: number): Promise<void> {
    this.forbidRestart();
    this.signal('SIGTERM');
    const killTimer = setTimeout(() => this.signal('SIGKILL'), graceMs);
    await this.#ended.promise;
    clearTimeout(killTimer);
  }

  /** Sends SIGKILL immediately. Resolves when the process has exited; it is not restarted. */
  kill(): Promise<void> {
    this.forbidRestart();
    this.signal('SIGKILL');
    return this.#ended.promise;
  }

  #spawn(): void {
    const { command, onStdout, log, prepare, onClosed } = this.#options;
    if (this.#starts > 0) {
      this.#backOff = afterRestart(this.#backOff, performance.now(), this.#options.backOff);
    }
    this.#starts += 1;
    this.#startedAtMs = Date.now();
    this.#state = 'running';

    try {
      prepare();
    } catch (error) {
      log.write(`failed to prepare the container: ${String(error)}\n`);
    }
    const before = log.size();
    const output = log.open() ?? 'ignore';
    // Use a separate session, so that Ctrl-C reaches only the supervisor, which then shuts down gracefully.
    const child: ChildProcess = spawn(command.file, command.args, {
      cwd: command.cwd,
      env: command.env,
      stdio: ['ignore', onStdout === undefined ? output : 'pipe', output],
      detached: true,
    });
    if (output !== 'ignore') {
      closeSync(output);
    }

    this.#child = child;
    this.#trimming = setInterval(log.trim, TRIM_LOG_MS).unref();
    // The streams are missing if this process is out of file descriptors (EMFILE). An 'error' event follows.
    child.stdout?.on('data', (chunk: Buffer) => {
      log.write(chunk);
      onStdout?.(chunk);
    });

    child.once('close', (code, signal) =>
      onClosed?.({ code, signal }, log.tailSince(before, TERMINATION_MESSAGE_BYTES_MAX)),
    );
    child.once('exit', (code, signal) => this.#onExit(child.pid, { code, signal }));
    child.on('error', (error) => {
      log.write(`failed to start ${command.file}: ${error.message}\n`);
      if (child.pid === undefined) {
        this.#onExit(undefined, { code: null, signal: null });
      }
    });
    if (child.pid !== undefined) {
      this.#options.onStarted(child.pid, this.#starts - 1);
    }
  }

  #onExit(pid: number | undefined, exit: Exit): void {
    this.#child = undefined;
    clearInterval(this.#trimming);
    this.#lastExit = exit;
    // The kernel does the same when the first process of a container exits.
    killGroup(pid);
    this.#state = 'waiting';
    this.#options.onExited(pid ?? null, exit);
    if (!this.#mayRestart) {
      this.#end();
      return;
    }
    const delayMs = restartDelayMs(this.#backOff, performance.now(), this.#options.backOff);
    if (delayMs > 0) {
      this.#options.onWaiting(delayMs);
    }
    // Use a timer even if there is no delay, so that a program that fails to start does not cause recursion.
    this.#timer = setTimeout(() => this.#spawn(), delayMs);
  }

  #end(): void {
    this.#state = 'ended';
    this.#ended.resolve();
  }
}

/** The output of a container, stored in a file with a size limit, like the kubelet's container logs. */
type ContainerLog = {
  /** Never throws, because a log that cannot be written (a full disk) must not stop the container. */
  readonly write: (chunk: Buffer | string) => void;
  /**
   * Opens a file descriptor that a process can write to directly, so that logging continues if the supervisor dies. The
   * caller closes the descriptor. Returns undefined if the file cannot be opened.
   */
  readonly open: () => number | undefined;
  /** Rotates the log if it exceeds the limit. Call this periodically while a process writes to the file directly. */
  readonly trim: () => void;
  /** Returns the current size in bytes. */
  readonly size: () => number;
  /** Returns at most the last `bytesMax` bytes that were written since the log had `size` bytes. */
  readonly tailSince: (size: number, bytesMax: number) => string;
};

/** The kubelet's `containerLogMaxSize`. One rotated file is kept, as `PATH.1`. */
const LOG_BYTES_MAX = 10 * 1024 * 1024;

/** Opens the log at `path` for appending. The log is rotated when it exceeds `bytesMax` bytes. */
export function openContainerLog(path: string, bytesMax: number = LOG_BYTES_MAX): ContainerLog {
  attempt(() => mkdirSync(dirname(path), { recursive: true }));
  // Copy and truncate instead of renaming, so that a process that has the file open keeps writing to it.
  const trim = (): void =>
    attempt(() => {
      if (sizeOf(path) > bytesMax) {
        copyFileSync(path, `${path}.1`);
        truncateSync(path);
      }
    });
  return {
    write: (chunk) => {
      trim();
      attempt(() => appendFileSync(path, chunk));
    },
    open: () => attempt(() => openSync(path, 'a')),
    trim,
    size: () => attempt(() => sizeOf(path)) ?? 0,
    tailSince: (size, bytesMax) =>
      attempt(() => {
        const log = readFileSync(path);
        // If the log was rotated in the meantime, all of its content is new.
        const isEmptied = log.length < size;
        return log.subarray(Math.max(isEmptied ? 0 : size, log.length - bytesMax)).toString();
      }) ?? '',
  };
}

/** Runs `action` and ignores errors. If the disk is full or the directory was removed, only log lines are lost. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    // The error cannot be reported, because the log itself has failed.
    return undefined;
  }
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}
