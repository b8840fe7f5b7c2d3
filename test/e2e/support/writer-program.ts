/**
 * Runs in a Pod. Continuously writes numbered keys through the client Service, one at a time, and reads them all back
 * on request. The program can import only Node.js modules and the files that are mounted with it.
 * - `GET /progress?more=N&wait=SECONDS` returns the number of acknowledged writes, after `N` more or a timeout.
 * - `POST /section?name=…` starts a new section.
 * - `POST /finish` stops writing, reads all keys linearizably, and returns a report.
 */

import { createServer, type ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { keysBelow, WriteCheck, WriteLedger } from '../../../src/playground/demo/write-ledger.ts';
import { GatewayClient } from './gateway-client.ts';

const {
  HOST: host = '',
  TLS_FOLDER: tlsFolder = '',
  ETCD_USER: name = '',
  ETCD_PASSWORD: password,
} = process.env;
const port = Number(process.env['PORT']);
/** A write that is not acknowledged within this time is abandoned, and the next write uses a new connection. */
const WRITE_MS_MAX = 1_000;
/** A hundred writes per second detect every relevant gap and leave enough CPU for the cluster. */
const PACE_MS = 10;
const PAGE_KEYS = 1_000;
const READ_MS_MAX = 10_000;
const READ_TRIES_MAX = 20;
const READ_AGAIN_MS = 500;
const WAIT_SECONDS_MAX = 20;
const WHY_CHARS_MAX = 120;

const keys = keysBelow('e2e');
const ledger = new WriteLedger(Date.now());
ledger.recordResumed(Date.now());
const waiting = new Set<() => void>();
const etcd = new GatewayClient({
  host,
  tlsFolder,
  user: password === undefined ? undefined : { name, password },
});
let isFinishing = false;
const stopped = write();

createServer((incoming, response) => {
  incoming.resume();
  // Node.js closes a connection after five idle seconds. The API server proxy could reuse the connection at that
  // moment, and it does not retry a POST.
  response.shouldKeepAlive = false;
  const url = new URL(incoming.url ?? '/', 'http://writer');
  handle(url, response).catch((error: unknown) => {
    response.writeHead(500).end(String(error));
  });
}).listen(port);

async function handle(url: URL, response: ServerResponse): Promise<void> {
  switch (url.pathname) {
    case '/progress':
      await untilMore(Number(url.searchParams.get('more') ?? 0), Number(url.searchParams.get('wait') ?? 0));
      return answer(response, { acknowledged: ledger.acknowledged.total });
    case '/section':
      ledger.beginStep(url.searchParams.get('name') ?? '');
      return answer(response, {});
    case '/finish':
      isFinishing = true;
      await stopped;
      return answer(response, await report());
    default:
      response.writeHead(404).end();
  }
}

function answer(response: ServerResponse, value: unknown): void {
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(value));
}

async function untilMore(more: number, waitSeconds: number): Promise<void> {
  const target = ledger.acknowledged.total + more;
  const { promise, resolve } = Promise.withResolvers<void>();
  const check = (): void => {
    if (ledger.acknowledged.total >= target) {
      resolve();
    }
  };
  waiting.add(check);
  check();
  const timer = setTimeout(resolve, Math.min(waitSeconds, WAIT_SECONDS_MAX) * 1_000);
  await promise;
  clearTimeout(timer);
  waiting.delete(check);
}

/** Writes until the test finishes. No key is written twice, so that the outcome of each write is unambiguous. */
async function write(): Promise<void> {
  for (let number = 1; !isFinishing; number++) {
    const put = { key: base64(keys.keyOf(number)), value: base64(keys.textOf(number)) };
    try {
      await etcd.ask('/v3/kv/put', put, WRITE_MS_MAX);
      ledger.recordAcknowledged(number, undefined, Date.now());
      for (const check of waiting) {
        check();
      }
    } catch (error) {
      ledger.recordUnanswered(error instanceof Error ? error.message.slice(0, WHY_CHARS_MAX) : 'unknown');
    }
    await sleep(PACE_MS);
  }
}

async function report(): Promise<unknown> {
  const startedMs = Date.now();
  const check = await readAll();
  return {
    acknowledged: ledger.acknowledged.total,
    lost: check.lostOf(ledger.acknowledged),
    changed: check.changed,
    sections: ledger.steps,
    readMs: Date.now() - startedMs,
  };
}

/** Reads all keys page by page. The pages are consistent, because the writes have stopped. */
async function readAll(): Promise<WriteCheck> {
  const check = new WriteCheck(keys);
  let from = keys.prefix;
  for (;;) {
    const page = await readPage(from, base64(keys.end));
    check.recordStored(page.map(({ key, value }) => [text(key), text(value)]));
    const last = page.at(-1);
    if (page.length < PAGE_KEYS || last === undefined) {
      return check;
    }
    from = `${text(last.key)}\0`;
  }
}

type KeyValue = { readonly key: string; readonly value: string };

async function readPage(from: string, end: string): Promise<readonly KeyValue[]> {
  const range = { key: base64(from), range_end: end, limit: String(PAGE_KEYS) };
  for (let attempt = 1; ; attempt++) {
    try {
      const json: unknown = JSON.parse(await etcd.ask('/v3/kv/range', range, READ_MS_MAX));
      return typeof json === 'object' && json !== null && 'kvs' in json ? (json.kvs as KeyValue[]) : [];
    } catch (error) {
      if (attempt >= READ_TRIES_MAX) {
        throw error;
      }
      await sleep(READ_AGAIN_MS);
    }
  }
}

function base64(value: string): string {
  return Buffer.from(value, 'utf8').toString('base64');
}

function text(value: string): string {
  return Buffer.from(value, 'base64').toString('utf8');
}
