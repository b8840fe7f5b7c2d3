import { type IncomingMessage, request as openPlain, Agent as PlainAgent } from 'node:http';
import { request as openSecure, Agent as SecureAgent } from 'node:https';
import { pause } from '../../runtime/abort-signals.ts';
import { systemClock } from '../../runtime/clock.ts';
import {
  noResponseText,
  readResponseText,
  retryAfterMsOf,
  sendHttpRequest,
} from '../../runtime/http-response.ts';
import { trustAnchors } from '../../runtime/trust-anchors.ts';
import type { ApiCredentials, Credentials } from './api-credentials.ts';
import type { ApiRequest, ApiResponse, ApiTransport } from './api-transport.ts';

/** Enough for all workers and a few concurrent lists. More requests would only queue at the API server. */
const CALLS_MAX = 8;
/** Less than the 90 s after which the API server closes idle connections (1.34: apiserver's `secure_serving.go`). */
const IDLE_MS = 60_000;
/** After this much idle time, the kernel starts to send TCP keepalive probes: one per second, ten in total. */
const KEEP_ALIVE_DELAY_MS = 15_000;
/** No error response is larger than this. */
const ERROR_BYTES_MAX = 64 * 1024;

/** A response whose body has not been read yet, and the credential headers of its request. */
type PendingResponse = { readonly response: IncomingMessage; readonly sentHeaders: Credentials['headers'] };

/**
 * Creates an HTTP/1.1 client for one API server, with persistent connections. It uses Node's built-in client, because
 * undici would need 10 to 20 MB more. Watches have their own connections, so that other calls never wait for them.
 * After a 401, which means that nothing was applied, the credentials are reloaded and the request is retried once. New
 * certificates open new connections.
 */
export function createHttpTransport(credentials: ApiCredentials): ApiTransport {
  const server = new URL(credentials.server);
  const basePath = server.pathname.replace(/\/$/, '');
  const isSecure = server.protocol === 'https:';
  const Agent = isSecure ? SecureAgent : PlainAgent;
  const pool = { keepAlive: true, timeout: IDLE_MS };
  const agents = { calls: new Agent({ ...pool, maxSockets: CALLS_MAX }), watches: new Agent(pool) };
  let isClosed = false;
  const send = async (
    use: 'calls' | 'watches',
    request: ApiRequest,
    after: 'nothing' | 'refusal',
    signal: AbortSignal,
  ): Promise<PendingResponse> => {
    const { headers, tls } = await credentials.read(after, signal);
    if (isClosed) {
      throw new Error('the client is closed');
    }
    const exchange = (isSecure ? openSecure : openPlain)({
      // A URL has brackets around an IPv6 address, but this option must not.
      host: server.hostname.replace(/^\[(.*)\]$/, '$1'),
      port: server.port,
      method: request.method,
      path: `${basePath}${request.path}`,
      headers: { ...headersOf(request), ...headers },
      agent: agents[use],
      ...tls,
      ...(tls.ca === undefined ? {} : { ca: trustAnchors(tls.ca) }),
      signal,
    });
    exchange.on('socket', (socket) => socket.setKeepAlive(true, KEEP_ALIVE_DELAY_MS));
    const response = await sendHttpRequest(exchange, request.body, signal);
    if (response.statusCode !== 401 || after === 'refusal') {
      return { response, sentHeaders: headers };
    }
    await readResponseText(ERROR_BYTES_MAX, response);
    return send(use, request, 'refusal', signal);
  };
  return {
    exchange: (request, signal) =>
      systemClock.bounded(request.timeoutMs, signal, async (bounded) => {
        try {
          return await retryWhileThrottled(request.timeoutMs, bounded, async () =>
            answerOf(await send('calls', request, 'nothing', bounded), request.bodyBytesMax),
          );
        } catch (error) {
          return unknownAfter(bounded.aborted ? bounded.reason : error);
        }
      }),
    stream: async (request, signal) => {
      const startTimeout = new AbortController();
      const either = AbortSignal.any([signal, startTimeout.signal]);
      const timer = setTimeout(() => startTimeout.abort(timeout()), request.timeoutMs);
      try {
        const pending = await send('watches', request, 'nothing', either);
        return pending.response.statusCode === 200
          ? { kind: 'streaming', chunks: pending.response }
          : await answerOf(pending, ERROR_BYTES_MAX);
      } catch (error) {
        return unknownAfter(either.aborted ? either.reason : error);
      } finally {
        clearTimeout(timer);
      }
    },
    close: async () => {
      isClosed = true;
      agents.calls.destroy();
      agents.watches.destroy();
    },
  };
}

function headersOf(request: ApiRequest): Readonly<Record<string, string | number>> {
  return {
    accept: 'application/json',
    'user-agent': 'quorate',
    ...(request.contentType === undefined ? {} : { 'content-type': request.contentType }),
    // Node does not add this header to DELETE requests automatically.
    ...(request.body === undefined ? {} : { 'content-length': Buffer.byteLength(request.body) }),
  };
}

async function answerOf({ response, sentHeaders }: PendingResponse, bytesMax: number): Promise<ApiResponse> {
  const { statusCode: status = 0 } = response;
  const retryAfterMs = retryAfterMsOf(response.headers['retry-after']);
  const body = await readResponseText(bytesMax, response);
  return {
    kind: 'answered',
    status,
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    body: status >= 400 ? withoutToken(body, sentHeaders) : body,
  };
}

/**
 * Retries after a 429, which means that nothing was applied, if the server's `Retry-After` delay fits within
 * `timeoutMs`. An earlier retry would be rejected again.
 */
async function retryWhileThrottled(
  timeoutMs: number,
  signal: AbortSignal,
  attempt: () => Promise<ApiResponse>,
): Promise<ApiResponse> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    const answer = await attempt();
    const pauseMs = answer.kind === 'answered' && answer.status === 429 ? answer.retryAfterMs : undefined;
    if (pauseMs === undefined || performance.now() + pauseMs >= endMs) {
      return answer;
    }
    await pause(pauseMs, signal);
  }
}

/** Redacts the bearer token, because error messages are shown to users and a proxy may quote the request in them. */
function withoutToken(text: string, sentHeaders: Credentials['headers']): string {
  const token = /^Bearer (.+)$/i.exec(sentHeaders['authorization'] ?? '')?.[1];
  return token === undefined ? text : text.replaceAll(token, '(token)');
}

function timeout(): DOMException {
  return new DOMException('the request timed out', 'TimeoutError');
}

function unknownAfter(error: unknown): ApiResponse {
  return { kind: 'unknown', why: noResponseText(error) };
}
