import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http';
import type { Server as SecureServer } from 'node:https';
import { TLSSocket } from 'node:tls';
import type { Registry } from 'prom-client';
import type { EtcdPerformanceApi } from '../../adapters/etcd/read-performance-metrics.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { signalWithTimeout } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import {
  createBoundedSecureServer,
  createBoundedServer,
  type HttpServerTimeouts,
} from '../../runtime/http-server-with-limits.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import type { LeaveVerdict } from '../decide/leave/prestop-decision-types.ts';
import type { RecoveryDataEndpoints } from './recovery-data-endpoints.ts';
import type { StatusPublisher } from './status-long-poll-publisher.ts';

export type StatusServerDeps = StartedDeps & {
  readonly board: StatusPublisher;
  readonly registry: Registry;
  readonly logger: Logger;
  /** Checks whether a linearizable read through the local etcd succeeds now. */
  readonly isReady: (signal: AbortSignal) => Promise<{ readonly ready: boolean; readonly why: string }>;
  /** Checks whether this member can connect to the peer port of another ordinal. */
  readonly canReach: (ordinal: number, signal: AbortSignal) => Promise<boolean>;
  /** Reads the counters of the local etcd now. */
  readonly etcdPace?: EtcdPerformanceApi;
  /** Makes the agent read the formation record in its next cycle. */
  readonly recheck: () => void;
  /** Runs the preStop hook. Concurrent calls share one verdict. */
  readonly leave: () => Promise<LeaveVerdict>;
  /** Omitted if the data would be sent in plain text while the rest of the cluster's traffic is encrypted. */
  readonly heldData?: Pick<RecoveryDataEndpoints, 'answer'> | undefined;
  readonly signal: AbortSignal;
};

/** In the playground, eight other agents with four connections each share one address. */
const CONNECTION_LIMITS = { connections: 128, perAddress: 64 } as const;
/** The maximum duration of a long poll, whatever the client requests. */
const WAIT_MS_MAX = 60_000;

/** A client that follows the status is disconnected if it leaves this much unread. */
const UNREAD_BYTES_MAX = 64 * 1024;

const DATA_PATH = '/data/';

type EndpointSet = 'all' | 'probes' | 'metrics';

type Reply = {
  readonly status: number;
  readonly body: string;
  readonly contentType: string;
  /** Further lines of the body, each of which is sent as soon as it exists. */
  readonly rest?: AsyncIterable<string>;
};
type Route = (url: URL, signal: AbortSignal) => Promise<Reply>;

/**
 * Creates the agent's plain HTTP server. It serves all endpoints, only the probes and hooks (if the others require a
 * client certificate), or only the metrics.
 *
 * - `/livez`: the process is alive. Never queries etcd, so that an unhealthy etcd cannot get its agent restarted.
 * - `/readyz`: voter of a formed cluster, and a linearizable read works. For users and dashboards, not probes.
 * - `/started`: whether clients may be sent to etcd. This is the startup probe of the etcd container. `?wait=20s`
 *   waits for the start.
 * - `/status`: the full status as JSON. `?since=ETAG&wait=30s` waits for a change. With `&follow`, the response
 *   stays open, and has one line for each change and for each wait that has passed. It fails with 503 while the loop hangs.
 * - `/reach?ordinal=N`: whether this member can connect to member N.
 * - `/links`: the members to which this voter's etcd is connected now.
 * - `/recheck`: makes the agent read the formation record in its next cycle. It changes nothing else.
 * - `/leave`: the preStop hook of the etcd container.
 * - `/metrics`: Prometheus metrics.
 * - `/data/list`, `/data/files/…`: the data directory, while etcd is stopped for a recovery.
 */
export function createStatusServer(
  deps: StatusServerDeps,
  endpoints: EndpointSet = 'all',
  timeouts?: HttpServerTimeouts,
): Server {
  return createBoundedServer(CONNECTION_LIMITS, listenerOf(deps, endpoints), timeouts);
}

/** Serves all endpoints over TLS, to clients with a certificate from the agents' CA and a common name in `names`. */
export function createSecureStatusServer(
  deps: StatusServerDeps,
  material: TlsMaterial,
  names: readonly string[],
  timeouts?: HttpServerTimeouts,
): SecureServer {
  const listener = listenerOf(deps, 'all');
  const guarded: RequestListener = (request, response) => {
    if (names.includes(clientCommonNameOf(request))) {
      listener(request, response);
    } else {
      response.writeHead(403, { 'content-type': 'text/plain; charset=utf-8' });
      response.end('the common name of this client certificate is not allowed to access the agent\n');
    }
  };
  return createBoundedSecureServer(CONNECTION_LIMITS, material, guarded, timeouts);
}

/** Returns the common name of the client certificate, which TLS has already verified. */
function clientCommonNameOf({ socket }: IncomingMessage): string {
  const subject = socket instanceof TLSSocket ? socket.getPeerCertificate().subject : undefined;
  return typeof subject?.CN === 'string' ? subject.CN : '';
}

function listenerOf(deps: StatusServerDeps, endpoints: EndpointSet): RequestListener {
  const routes = routesOf(deps, endpoints);
  return (request, response) => {
    handleRequest(deps, routes, request, response).catch((error: unknown) => {
      deps.logger.warn({ err: error, path: request.url }, `request failed: ${errorText(error)}`);
      response.destroy();
    });
  };
}

function routesOf(deps: StatusServerDeps, endpoints: EndpointSet): ReadonlyMap<string, Route> {
  switch (endpoints) {
    case 'all':
      return new Map([...probeRoutesOf(deps), ...protectedRoutesOf(deps), ...metricsRoutesOf(deps)]);
    case 'probes':
      return probeRoutesOf(deps);
    case 'metrics':
      return metricsRoutesOf(deps);
  }
}

/** Returns the probe and hook routes. They reveal nothing sensitive, and the kubelet has no client certificate. */
function probeRoutesOf(deps: StatusServerDeps): ReadonlyMap<string, Route> {
  return new Map<string, Route>([
    ['/livez', async () => text(200, 'ok\n')],
    ['/readyz', async (_url, signal) => readiness(await deps.isReady(signal))],
    ['/started', async (url, signal) => started(deps, url, signal)],
    ['/leave', async () => json(200, summaryOf(await deps.leave()))],
  ]);
}

function protectedRoutesOf(deps: StatusServerDeps): ReadonlyMap<string, Route> {
  return new Map<string, Route>([
    ['/status', async (url, signal) => status(deps, url, signal)],
    [
      '/recheck',
      async () => {
        deps.recheck();
        return text(202, 'accepted\n');
      },
    ],
    ['/links', async (_url, signal) => links(deps, signal)],
    ['/reach', async (url, signal) => reach(deps, url, signal)],
  ]);
}

/**
 * Returns the metrics route. Metrics contain only counts, durations and fixed label values: no names, keys or values.
 */
function metricsRoutesOf(deps: StatusServerDeps): ReadonlyMap<string, Route> {
  return new Map<string, Route>([
    [
      '/metrics',
      async () => ({
        status: 200,
        body: await deps.registry.metrics(),
        contentType: deps.registry.contentType,
      }),
    ],
  ]);
}

async function handleRequest(
  deps: StatusServerDeps,
  routes: ReadonlyMap<string, Route>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  request.resume();
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());

  const url = URL.parse(request.url ?? '/', 'http://agent');
  if (url?.pathname.startsWith(DATA_PATH) === true && routes.has('/status') && deps.heldData !== undefined) {
    await deps.heldData.answer(
      url.pathname.slice(DATA_PATH.length - 1),
      url.searchParams.get('member'),
      response,
    );
    return;
  }
  const reply =
    url === null
      ? text(400, 'the request URL is invalid\n')
      : await replyTo(
          request,
          routes.get(url.pathname),
          url,
          AbortSignal.any([deps.signal, disconnected.signal]),
        );

  if (response.destroyed) {
    return;
  }
  response.writeHead(reply.status, { 'content-type': reply.contentType, 'cache-control': 'no-store' });
  if (reply.rest === undefined) {
    response.end(reply.body);
    return;
  }

  response.write(reply.body);
  for await (const line of reply.rest) {
    if (response.writableLength > UNREAD_BYTES_MAX) {
      response.destroy();
      return;
    }
    response.write(line);
  }
  response.end();
}

async function replyTo(
  request: IncomingMessage,
  route: Route | undefined,
  url: URL,
  signal: AbortSignal,
): Promise<Reply> {
  if (route === undefined) {
    return text(404, `no such endpoint: ${url.pathname}\n`);
  }
  if (request.method !== 'GET' && !(request.method === 'POST' && url.pathname === '/leave')) {
    return text(405, 'method not allowed; use GET\n');
  }
  return route(url, signal);
}

function readiness(answer: { readonly ready: boolean; readonly why: string }): Reply {
  return text(answer.ready ? 200 : 503, `${answer.why}\n`);
}

async function started(deps: StatusServerDeps, url: URL, signal: AbortSignal): Promise<Reply> {
  const waitMs = waitMsOf(url);
  if (waitMs === undefined) {
    return invalidWait(url);
  }
  return (await waitUntilStarted(deps, waitMs, signal))
    ? text(200, 'ok\n')
    : text(503, 'etcd is not serving yet\n');
}

async function status(deps: StatusServerDeps, url: URL, signal: AbortSignal): Promise<Reply> {
  const since = url.searchParams.get('since');
  const waitMs = waitMsOf(url);
  if (waitMs === undefined) {
    return invalidWait(url);
  }
  const first = since === null ? deps.board.status : await deps.board.waitForChange(since, waitMs, signal);
  const { staleness } = deps.board;
  if (staleness !== undefined) {
    return text(503, `${staleness}\n`);
  }

  const reply = json(200, first);
  return url.searchParams.has('follow') && waitMs > 0
    ? { ...reply, rest: followStatus(deps.board, first.etag, waitMs, signal) }
    : reply;
}

async function* followStatus(
  board: StatusPublisher,
  since: string,
  waitMs: number,
  signal: AbortSignal,
): AsyncIterable<string> {
  for (let etag = since; !board.isFull; ) {
    const next = await board.waitForChange(etag, waitMs, signal);
    if (signal.aborted || board.staleness !== undefined) {
      return;
    }
    etag = next.etag;
    yield json(200, next).body;
  }
}

async function reach(deps: StatusServerDeps, url: URL, signal: AbortSignal): Promise<Reply> {
  const parameter = url.searchParams.get('ordinal') ?? '';
  const ordinal = Number(parameter);
  if (!/^[0-9]$/.test(parameter) || ordinal > ORDINAL_MAX) {
    return text(400, `ordinal is "${parameter}"; it must be 0 to ${ORDINAL_MAX}\n`);
  }
  return json(200, { reachable: await deps.canReach(ordinal, signal) });
}

async function links({ board, etcdPace }: StatusServerDeps, signal: AbortSignal): Promise<Reply> {
  const { name, etcd } = board.status;
  const { memberId, isLearner, leaderId } = etcd;
  const connectedTo =
    isLearner || leaderId === null ? undefined : (await etcdPace?.read(signal))?.activePeers;
  return connectedTo === undefined
    ? text(503, 'etcd is not a serving voter\n')
    : json(200, { name, memberId, connectedTo });
}

function invalidWait({ searchParams }: URL): Reply {
  return text(400, `wait is "${searchParams.get('wait')}"; it must be a number of seconds, such as 30s\n`);
}

function waitMsOf({ searchParams }: URL): number | undefined {
  const match = /^([0-9]{1,4})s?$/.exec(searchParams.get('wait') ?? '0s');
  return match === null ? undefined : Math.min(Number(match[1]) * 1_000, WAIT_MS_MAX);
}

function summaryOf(verdict: LeaveVerdict): { verdict: string; reason: string; message: string } {
  return { verdict: verdict.kind, reason: verdict.reason, message: verdict.message };
}

function json(statusCode: number, value: unknown): Reply {
  return { status: statusCode, body: `${JSON.stringify(value)}\n`, contentType: 'application/json' };
}

function text(statusCode: number, body: string): Reply {
  return { status: statusCode, body, contentType: 'text/plain; charset=utf-8' };
}

type StartedDeps = {
  readonly board: Pick<StatusPublisher, 'status' | 'waitForChange'>;
  /** Checks whether etcd serves its client port and has no startup defragmentation pending. */
  readonly hasStarted: (signal: AbortSignal) => Promise<boolean>;
};

/** An etcd that rejects its agent can start without any change of the status. */
const RECHECK_MS = 1_000;

/**
 * Returns whether etcd has started, after waiting up to `waitMs` for it. The wait includes the promotion of a learner,
 * so that the readiness probe that follows succeeds too.
 */
async function waitUntilStarted(
  { board, hasStarted }: StartedDeps,
  waitMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const deadline = signalWithTimeout(signal, waitMs);
  // The count also ends the loop if the board has too many waiters and returns immediately.
  for (let rechecks = 0; rechecks * RECHECK_MS < waitMs && !deadline.aborted; ) {
    const { etag, etcd } = board.status;
    if (etcd.state !== 'at-gate' && !etcd.isLearner && (await hasStarted(signal))) {
      return true;
    }
    rechecks += (await board.waitForChange(etag, RECHECK_MS, deadline)).etag === etag ? 1 : 0;
  }
  return hasStarted(signal);
}
