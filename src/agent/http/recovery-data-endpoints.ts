import type { ServerResponse } from 'node:http';
import { createDataEndpoints, type DataEndpoints } from '../../adapters/transfer/serve-data-directory.ts';

/** Serves the member's data to a recovery Job while etcd is prevented from writing to that data. */
export class RecoveryDataEndpoints {
  #directory: string | undefined;
  #endpoints: Promise<DataEndpoints> | undefined;

  /** Sets the data directory to serve. Undefined stops serving. */
  offer(directory: string | undefined): void {
    if (directory !== this.#directory) {
      this.#directory = directory;
      this.#endpoints = undefined;
    }
  }

  /** Handles a request. `path` is `/list`, or `/files/` followed by a path from that list. */
  async answer(path: string, response: ServerResponse): Promise<void> {
    if (this.#directory === undefined) {
      response.writeHead(409, { 'content-type': 'text/plain; charset=utf-8' });
      response.end('this member serves its data only during a recovery\n');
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
