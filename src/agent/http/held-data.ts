import type { ServerResponse } from 'node:http';
import { type DataPages, dataPages } from '../../adapters/transfer/serve-data.ts';

/** Serves the member's data to the Job of a recovery, for as long as etcd cannot write to that data. */
export class HeldData {
  #directory: string | undefined;
  #pages: Promise<DataPages> | undefined;

  /** Sets the data directory to serve. Undefined stops serving. */
  offer(directory: string | undefined): void {
    if (directory !== this.#directory) {
      this.#directory = directory;
      this.#pages = undefined;
    }
  }

  /** `path` begins with a slash: `/list`, or `/files/` and a path of that list. */
  async answer(path: string, response: ServerResponse): Promise<void> {
    if (this.#directory === undefined) {
      response.writeHead(409, { 'content-type': 'text/plain; charset=utf-8' });
      response.end('this member serves its data only while a recovery needs it\n');
      return;
    }
    this.#pages ??= dataPages(this.#directory);
    try {
      (await this.#pages).answer(path, response);
    } catch (error) {
      this.#pages = undefined;
      throw error;
    }
  }
}
