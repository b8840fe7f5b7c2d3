/**
 * Runs in a Pod, and writes one key after another through etcd's gRPC API, with the settings of etcdctl. After an error
 * it dials the next endpoint. `GET /` reports the acknowledged writes, and `GET /stop` also stops writing.
 */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type ClientHttp2Session, connect } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { keysBelow, WriteLedger } from '../../../src/playground/demo/write-ledger.ts';

const TIMEOUT_MS = 1_000;
/** etcd hashes the password. On a busy machine, abandoned attempts would keep it too busy to finish any. */
const AUTHENTICATE_TIMEOUT_MS = 5_000;
const PAUSE_MS = 40;
const {
  ETCDCTL_ENDPOINTS = '',
  ETCDCTL_USER,
  ETCDCTL_CACERT,
  ETCDCTL_CERT = '',
  ETCDCTL_KEY = '',
  PORT,
} = process.env;
const endpoints = ETCDCTL_ENDPOINTS.split(',');
const tls =
  ETCDCTL_CACERT === undefined
    ? {}
    : { ca: readFileSync(ETCDCTL_CACERT), cert: readFileSync(ETCDCTL_CERT), key: readFileSync(ETCDCTL_KEY) };
const keys = keysBelow('/w');
const ledger = new WriteLedger(Date.now());
let isStopped = false;

/** Sends a message whose fields 1 and 2 are short strings. */
async function call(
  session: ClientHttp2Session,
  method: string,
  fields: readonly string[],
  token?: string,
): Promise<Buffer> {
  const message = Buffer.concat(
    fields.map((text, index) => Buffer.of(((index + 1) << 3) | 2, text.length, ...Buffer.from(text))),
  );
  const headers = {
    ':method': 'POST',
    ':path': `/etcdserverpb.${method}`,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...(token && { token }),
  };
  const timeoutMs = method.startsWith('Auth/') ? AUTHENTICATE_TIMEOUT_MS : TIMEOUT_MS;
  const stream = session.request(headers, { signal: AbortSignal.timeout(timeoutMs) });
  let status: Readonly<Record<string, unknown>> = {};
  for (const event of ['response', 'trailers']) {
    stream.on(event, (received) => {
      status = received;
    });
  }
  stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
  const body = await buffer(stream);
  if (status['grpc-status'] !== '0') {
    throw new Error(String(status['grpc-message'] ?? 'the stream was closed'));
  }
  return body.subarray(5);
}

/** The token follows the response header. Each has a tag and a length, and the length of a JWT takes two bytes. */
function tokenIn(response: Buffer): string {
  const field = response.subarray(2 + (response[1] ?? 0));
  return field.subarray((field[1] ?? 0) < 0x80 ? 2 : 3).toString();
}

async function write(): Promise<void> {
  let number = 0;
  for (let attempt = 0; !isStopped; attempt++) {
    const session = connect(endpoints[attempt % endpoints.length] ?? '', tls).on('error', () => undefined);
    try {
      await once(session, 'connect', { signal: AbortSignal.timeout(TIMEOUT_MS) });
      const response =
        ETCDCTL_USER === undefined
          ? undefined
          : await call(session, 'Auth/Authenticate', ETCDCTL_USER.split(':'));
      const token = response && tokenIn(response);
      while (!isStopped) {
        number += 1;
        await call(session, 'KV/Put', [keys.keyOf(number), keys.textOf(number)], token);
        ledger.recordAcknowledged(number, undefined, Date.now());
        await delay(PAUSE_MS);
      }
    } catch (error) {
      ledger.recordUnanswered(String(error));
      await delay(PAUSE_MS);
    } finally {
      session.destroy();
    }
  }
}

const writing = write();
createServer(async ({ url }, response) => {
  if (url === '/stop') {
    isStopped = true;
    await writing;
  }
  const { acknowledged, steps } = ledger;
  response
    .writeHead(acknowledged.total === 0 ? 503 : 200)
    .end(
      url === '/ready' ? '' : JSON.stringify({ acknowledged: [...acknowledged], gap: steps[0]?.longestGap }),
    );
}).listen(Number(PORT));
