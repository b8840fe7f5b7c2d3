import type { ServerResponse } from 'node:http';
import { createDataEndpoints, type DataEndpoints } from '../../adapters/transfer/serve-data-directory.ts';

/** Serves the member's data to a recovery Job while etcd is prevented from writing to that data. */
export class RecoveryDataEndpoints {
  readonly #member: string;
  #directory: string | undefined;
  #endpoints: Promise<DataEndpoints> | undefined;

  constructor(member: string) {
    this.#member = member;
  }

  /** Sets the data directory to serve. Undefined stops serving. */
  offer(directory: string | undefined): void {
    if (directory !== this.#directory) {
      this.#directory = directory;
      this.#endpoints = undefined;
    }
  }

  /**
   * Handles a request. `path` is `/list`, or `/files/` followed by a path from that list. The caller names the
   * `member` that it wants, because the address that it has dialed may now belong to another one.
   */
  async answer(path: string, member: string | null, response: ServerResponse): Promise<void> {
    if (this.#directory === undefined || (member ?? this.#member) !== this.#member) {
      response.writeHead(409, { 'content-type': 'text/plain; charset=utf-8' });
      response.end(`${this.#member} serves only its own data, and only during a recovery\n`);
      return;
    }
    this.#endpoints ??= createDataEndpoints(this.#directory);
    try {
      (await this.#endpoints).answer(path, response);
    } catch (error) {
      this.#endpoints = undefined;
      throw error;
    }
  }
}
