/** Runs in a Pod, and writes the load that `LOAD` describes. The program can import only Node.js modules. */

import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { GatewayClient } from './gateway-client.ts';

export type Load = {
  readonly writes: number;
  /** The number of different keys. */
  readonly keys: number;
  readonly valueBytes: number;
  /** The number of writes in each transaction. */
  readonly batch?: number;
  /** Compacts the history after this many writes. */
  readonly compactEvery?: number;
};

const REQUEST_MS_MAX = 60_000;
const WORKERS = 4;

const { writes, keys, valueBytes, batch = 1, compactEvery }: Load = JSON.parse(process.env['LOAD'] ?? '');
const value = randomBytes(valueBytes).toString('base64');
let next = 0;
let report: object = {};

async function write(): Promise<void> {
  const client = new GatewayClient({ host: process.env['HOST'] ?? '', tlsFolder: '/none', user: undefined });
  while (next < writes) {
    const first = next;
    next += batch;
    const success = Array.from({ length: batch }, (_, index) => ({
      requestPut: { key: btoa(`load/${(first + index) % keys}`), value },
    }));
    const { header } = JSON.parse(await client.ask('/v3/kv/txn', { success }, REQUEST_MS_MAX));
    if (compactEvery !== undefined && first % compactEvery === 0) {
      await client.ask('/v3/kv/compaction', { revision: header.revision }, REQUEST_MS_MAX);
    }
  }
}

createServer((_request, response) => response.end(JSON.stringify(report))).listen(process.env['PORT']);
report = await Promise.all(Array.from({ length: WORKERS }, write)).then(
  () => ({ result: 'done' }),
  (error) => ({ result: `after ${next} writes: ${error}` }),
);
