/** Low-level operations on a named pipe, and a pipe that separates its readers. */

import { execFile } from 'node:child_process';
import { closeSync, constants, fstatSync, lstatSync, openSync, renameSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { pause } from '../../runtime/abort-signals.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { GateUnusableError } from './startup-gate-interface.ts';

/** The result of opening the pipe for writing. */
type OpenResult =
  | { readonly kind: 'reader'; readonly fd: number }
  | { readonly kind: 'no-reader' }
  | { readonly kind: 'missing' }
  /** The path exists but is not a pipe. */
  | { readonly kind: 'occupied' };

/** mkfifo makes one system call. A process that takes this long is stuck on its file system. */
const MKFIFO_TIMEOUT_MS = 2_000;

/** etcd may run as another user. The configuration contains paths to keys, never the keys themselves. */
const PIPE_MODE = '0644';

/** The maximum number of files moved out of the way. More would mean that another program keeps writing to the path. */
const ASIDE_MAX = 10;

/** The pause before retrying a write to a full pipe. An active reader drains the pipe in less time. */
const DRAIN_RETRY_MS = 10;

/**
 * Opens the pipe for writing if a reader is waiting, and immediately writes `first`, because a reader that reaches the
 * end of the pipe before `first` sees an empty file. Throws on unexpected errors.
 */
export function openForReader(path: string, first: Uint8Array): OpenResult {
  let fd: number;
  try {
    fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
  } catch (error) {
    return openResultOf(error);
  }
  if (!fstatSync(fd).isFIFO()) {
    closeSync(fd);
    return { kind: 'occupied' };
  }
  if (writeSome(fd, first) !== first.length) {
    closeSync(fd);
    return { kind: 'no-reader' };
  }
  return { kind: 'reader', fd };
}

/** Returns the number of bytes written, 0 if the pipe is full, or `gone` if the pipe has no reader. */
export function writeSome(fd: number, data: Uint8Array): number | 'gone' {
  try {
    return writeSync(fd, data);
  } catch (error) {
    return errorCode(error) === 'EAGAIN' ? 0 : 'gone';
  }
}

/** Writes all of `data`. Returns false if the reader disappears or `signal` aborts first. */
export async function writeAll(fd: number, data: Uint8Array, signal: AbortSignal): Promise<boolean> {
  let rest = data;
  while (!signal.aborted) {
    const written = writeSome(fd, rest);
    if (written === 'gone') {
      return false;
    }
    rest = rest.subarray(written);
    if (rest.length === 0) {
      return true;
    }
    await pause(DRAIN_RETRY_MS, signal);
  }
  return false;
}

/** Creates a pipe at a path that the agent owns, or reuses the pipe that a previous agent left there. */
export async function makePipe(path: string, signal: AbortSignal): Promise<void> {
  if (lstatSync(path, { throwIfNoEntry: false })?.isFIFO() === true) {
    return;
  }
  try {
    await promisify(execFile)('mkfifo', ['-m', PIPE_MODE, path], { signal, timeout: MKFIFO_TIMEOUT_MS });
  } catch (cause) {
    const remedy = 'make sure that mkfifo is installed and that the agent can write to the directory';
    throw new GateUnusableError(`failed to create a named pipe at ${path}`, remedy, cause);
  }
}

/** Renames the file at the pipe's path to an unused name in the same directory, and returns the new path. */
function moveAside(path: string): string {
  for (let number = 1; number <= ASIDE_MAX; number++) {
    const aside = `${path}.aside-${number}`;
    if (lstatSync(aside, { throwIfNoEntry: false }) === undefined) {
      renameSync(path, aside);
      return aside;
    }
  }
  throw new GateUnusableError(
    `the named pipe ${path} was replaced by another file ${ASIDE_MAX} times`,
    `find out which program writes to this path, and delete ${path}.aside-*`,
  );
}

function openResultOf(error: unknown): OpenResult {
  switch (errorCode(error)) {
    case 'ENXIO':
      return { kind: 'no-reader' };
    case 'ENOENT':
      return { kind: 'missing' };
    // A symbolic link or a directory.
    case 'ELOOP':
    case 'EMLINK':
    case 'EISDIR':
      return { kind: 'occupied' };
    default:
      throw error;
  }
}

/**
 * A named pipe that gives each reader a separate pipe: as soon as a reader connects, a spare pipe replaces it at the
 * path. A busy reader is therefore never mistaken for the next one, and a new reader never continues where a dead one
 * stopped.
 */
export class PerReaderPipe {
  readonly #path: string;
  readonly #sparePath: string;
  readonly #onWarning: (message: string) => void;
  #hasSpare = false;

  constructor(path: string, onWarning: (message: string) => void) {
    this.#path = path;
    this.#sparePath = `${path}.spare`;
    this.#onWarning = onWarning;
  }

  /** Readers are accepted only while a spare exists. */
  get hasSpare(): boolean {
    return this.#hasSpare;
  }

  /** Creates the spare. Rejects with `GateUnusableError`. */
  async makeSpare(signal: AbortSignal): Promise<void> {
    await makePipe(this.#sparePath, signal);
    this.#hasSpare = true;
  }

  /**
   * Accepts a waiting reader: writes `first` and returns the descriptor of the writing end. Returns undefined if no
   * reader is waiting. Re-creates the pipe if it is missing. Throws file system errors.
   */
  accept(first: Uint8Array): number | undefined {
    if (!this.#hasSpare) {
      return undefined;
    }
    const opening = openForReader(this.#path, first);
    switch (opening.kind) {
      case 'no-reader':
        return undefined;
      case 'reader':
        this.#replaceWithSpare(opening.fd);
        return opening.fd;
      case 'occupied':
        this.#onWarning(`${this.#path} was not a named pipe; moved it to ${moveAside(this.#path)}`);
        this.#install();
        return undefined;
      case 'missing':
        this.#install();
        return undefined;
    }
  }

  /**
   * Replaces the pipe with the spare. If the spare was deleted, this start fails on incomplete input, and the next poll
   * creates a new spare.
   */
  #replaceWithSpare(fd: number): void {
    try {
      this.#install();
    } catch (error) {
      closeSync(fd);
      throw error;
    }
  }

  #install(): void {
    this.#hasSpare = false;
    renameSync(this.#sparePath, this.#path);
  }
}
