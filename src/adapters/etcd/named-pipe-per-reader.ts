/**
 * A named pipe that gives each reader a separate pipe: as soon as a reader connects, a spare pipe replaces it at the
 * path. A busy reader is therefore never mistaken for the next one, and a new reader never continues where a dead one
 * stopped.
 */
import { closeSync, renameSync } from 'node:fs';
import { makePipe, moveAside, openForReader } from './named-pipe.ts';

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
