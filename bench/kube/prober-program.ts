/**
 * An HTTP server that runs in a Pod in the benchmark namespace and accesses the clusters as a client. It can import
 * only Node's built-in modules. Times are epoch milliseconds on the Pod's clock.
 *
 * In a request, `door` is the endpoint of a cluster or member: `{base, tls}`.
 *
 * - `GET /now` returns the current time.
 * - `POST /whole` `{door, voters, without}` responds when etcd lists exactly `voters` members and has then
 *   acknowledged a write. All members must be voters that have started, and none may have the ID `without`.
 * - `POST /serves` `{door}` responds when the member has served a linearizable read.
 * - `POST /writable` `{door}` responds when etcd has acknowledged a write.
 * - `POST /throughput` `{clientUrls}` writes over gRPC as fast as possible, and returns the writes per second.
 * - `POST /members` `{door}` returns the member IDs.
 * - `POST /writing` `{door}` starts writing continuously.
 * - `POST /written` stops writing and returns the statistics.
 */
import { Agent, createServer, request as requestPlain, type ServerResponse } from 'node:http';
import { type ClientHttp2Session, connect } from 'node:http2';
import { request as requestSecure, Agent as SecureAgent } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** Much shorter than the measured times, but long enough to use little CPU. */
const POLL_MS = 50;
const REQUEST_MS_MAX = 1_000;
/** Shorter than the timeout of the API server's proxy. The caller repeats a request that times out. */
const ANSWER_MS_MAX = 25_000;

/** Each writer sends one write at a time. With several writers, one hanging write does not look like an outage. */
const WRITERS = 8;
const WRITE_INTERVAL_MS = 40;

const THROUGHPUT_WRITERS = 64;
const THROUGHPUT_MS = 4_000;

export type Endpoint = {
  readonly base: string;
  /** The client certificate and the CA. Undefined for a cluster without TLS. */
  readonly tls?: {
    readonly cert: string;
    readonly key: string;
    readonly ca: string;
    readonly servername: string;
  };
};

type ProbeRequest = {
  readonly door: Endpoint;
  readonly clientUrls?: readonly string[];
  readonly voters?: number;
  readonly without?: string;
};

const plainAgent = new Agent({ keepAlive: true, maxSockets: WRITERS });
const secureAgents = new Map<string, SecureAgent>();
let writing: Writing | undefined;

createServer((incoming, response) => {
  // Node.js closes an idle connection. The API server proxy could reuse it at that moment, and does not retry a POST.
  response.shouldKeepAlive = false;
  json(incoming)
    .catch(() => ({}))
    .then((request) => handle(incoming.url ?? '/', request as ProbeRequest, response))
    .catch((error: unknown) => response.writeHead(500).end(String(error)));
}).listen(Number(process.env['PORT']));

async function handle(path: string, request: ProbeRequest, response: ServerResponse): Promise<void> {
  switch (path) {
    case '/now':
      return reply(response, { atMs: Date.now() });
    case '/whole':
      return reply(response, await until(() => isHealthy(request)));
    case '/serves':
      return reply(response, await until(() => serves(request.door)));
    case '/writable':
      return reply(response, await until(() => put(request.door, 'whole')));
    case '/throughput':
      return reply(response, { perSecond: await measureThroughput(request.clientUrls ?? []) });
    case '/members':
      return reply(response, { ids: (await listMembers(request.door)).map(({ ID }) => ID) });
    case '/writing':
      writing = startWriting(request.door);
      return reply(response, {});
    case '/written':
      return reply(response, (await writing?.stop()) ?? {});
    default:
      response.writeHead(404).end();
  }
}

function reply(response: ServerResponse, value: unknown): void {
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(value));
}

/** Returns the time at which `check` first returned true, or no time after a timeout. */
async function until(check: () => Promise<boolean>): Promise<{ readonly atMs?: number }> {
  const deadlineMs = Date.now() + ANSWER_MS_MAX;
  while (Date.now() < deadlineMs) {
    if (await check().catch(() => false)) {
      return { atMs: Date.now() };
    }
    await sleep(POLL_MS);
  }
  return {};
}

type Member = { readonly ID: string; readonly name?: string; readonly isLearner?: boolean };

async function listMembers(endpoint: Endpoint): Promise<readonly Member[]> {
  const parsed = (await post(endpoint, '/v3/cluster/member/list', { linearizable: true })) as {
    readonly members?: readonly Member[];
  };
  return parsed.members ?? [];
}

async function isHealthy({ door: endpoint, voters, without }: ProbeRequest): Promise<boolean> {
  const members = await listMembers(endpoint);
  const hasExpectedMembers =
    members.length === voters &&
    members.every(({ ID, name = '', isLearner = false }) => ID !== without && name !== '' && !isLearner);
  return hasExpectedMembers && (await put(endpoint, 'whole'));
}

async function serves(endpoint: Endpoint): Promise<boolean> {
  await post(endpoint, '/v3/kv/range', { key: base64('whole') });
  return true;
}

async function put(endpoint: Endpoint, key: string): Promise<boolean> {
  await post(endpoint, '/v3/kv/put', { key: base64(`bench/${key}`), value: base64('1') });
  return true;
}

async function measureThroughput(clientUrls: readonly string[]): Promise<number> {
  // A connection error also fails each call on that connection.
  const sessions = clientUrls.map((url) => connect(url).on('error', () => {}));
  let acknowledged = 0;
  const startedMs = Date.now();
  const runWriter = async (number: number): Promise<void> => {
    while (Date.now() < startedMs + THROUGHPUT_MS) {
      await putOverGrpc(sessions[number % sessions.length] as ClientHttp2Session, `bench/writer-${number}`);
      acknowledged += 1;
    }
  };
  try {
    await Promise.all(Array.from({ length: THROUGHPUT_WRITERS }, (_, number) => runWriter(number)));
    return (acknowledged * 1_000) / (Date.now() - startedMs);
  } finally {
    for (const session of sessions) {
      session.destroy();
    }
  }
}

/** The JSON gateway would cost more CPU time than the write. `key` is also the value, and has at most 60 ASCII characters. */
function putOverGrpc(session: ClientHttp2Session, key: string): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const field = (tag: number): number[] => [tag, key.length, ...Buffer.from(key)];
  const putRequest = [...field(0x0a), ...field(0x12)];
  let status: unknown;
  session
    .request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Put',
      'content-type': 'application/grpc',
      te: 'trailers',
    })
    .on('trailers', (trailers) => {
      status = trailers['grpc-status'];
    })
    .on('error', reject)
    .on('close', () =>
      status === '0' ? resolve() : reject(new Error(`etcd did not acknowledge a write of ${key}`)),
    )
    .resume()
    .end(Buffer.from([0, 0, 0, 0, putRequest.length, ...putRequest]));
  return promise;
}

export type Written = {
  readonly acknowledged: number;
  readonly failed: number;
  readonly longestGapMs: number;
};
type Writing = { readonly stop: () => Promise<Written> };

function startWriting(endpoint: Endpoint): Writing {
  let isStopped = false;
  let acknowledged = 0;
  let failed = 0;
  let lastMs = Date.now();
  let longestGapMs = 0;
  const runWriter = async (number: number): Promise<void> => {
    await sleep((number * WRITE_INTERVAL_MS) / WRITERS);
    while (!isStopped) {
      const isDone = await put(endpoint, `lane-${number}`).catch(() => false);
      const nowMs = Date.now();
      if (isDone) {
        acknowledged += 1;
        longestGapMs = Math.max(longestGapMs, nowMs - lastMs);
        lastMs = nowMs;
      } else {
        failed += 1;
      }
      await sleep(WRITE_INTERVAL_MS);
    }
  };
  const writers = Array.from({ length: WRITERS }, (_, number) => runWriter(number));
  return {
    stop: async () => {
      isStopped = true;
      await Promise.all(writers);
      return { acknowledged, failed, longestGapMs };
    },
  };
}

/** Calls etcd's JSON gateway and returns the response body. Rejects unless the status is 200. */
async function post({ base, tls }: Endpoint, path: string, body: unknown): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown>();
  const url = new URL(path, base);
  const options = { method: 'POST', signal: AbortSignal.timeout(REQUEST_MS_MAX) };
  const outgoing =
    tls === undefined
      ? requestPlain(url, { ...options, agent: plainAgent })
      : requestSecure(url, { ...options, agent: secureAgentOf(tls) });
  outgoing.on('error', reject);
  outgoing.on('response', (incoming) => {
    json(incoming).then(
      (parsed) =>
        incoming.statusCode === 200 ? resolve(parsed) : reject(new Error(`${incoming.statusCode}`)),
      reject,
    );
  });
  outgoing.end(JSON.stringify(body));
  return promise;
}

function secureAgentOf(tls: NonNullable<Endpoint['tls']>): SecureAgent {
  const agent =
    secureAgents.get(tls.key) ?? new SecureAgent({ keepAlive: true, maxSockets: WRITERS, ...tls });
  secureAgents.set(tls.key, agent);
  return agent;
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
