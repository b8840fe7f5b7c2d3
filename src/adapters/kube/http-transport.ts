import { type IncomingMessage, request as openPlain, Agent as PlainAgent } from 'node:http';
import { request as openSecure, Agent as SecureAgent } from 'node:https';
import { pause, within } from '../../runtime/abort.ts';
import { answerTo, readAnswer, retryAfterMsOf, whyUnanswered } from '../../runtime/http-answer.ts';
import { trustAnchors } from '../../runtime/trust-anchors.ts';
import type { ApiCredentials, Credentials } from './api-credentials.ts';
import type { ApiAnswer, ApiRequest, ApiTransport } from './api-transport.ts';

/** Enough for all workers and a few lists at a time; more would only wait at the API server. */
const CALLS_MAX = 8;
/** Less than the 90 s after which the API server closes idle connections (1.34: apiserver's `secure_serving.go`). */
const IDLE_MS = 60_000;
/** After this much silence the kernel checks whether the other end is alive, then once a second, ten times. */
const KEEP_ALIVE_DELAY_MS = 15_000;
/** No error message is longer. */
const REFUSAL_BYTES_MAX = 64 * 1024;

/** An answer whose body is still to be read, and the headers that were sent for it. */
type Begun = { readonly response: IncomingMessage; readonly shown: Credentials['headers'] };

/**
 * HTTP/1.1 to one API server, over connections that are kept open, with Node's own client; undici would take 10 to 20
 * MB more. Watches have their own connections, so that calls never wait for them. If the credentials are refused
 * (401, before anything is done), they are read again and the request is repeated once. New certificates open new
 * connections.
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
  ): Promise<Begun> => {
    const { headers, tls } = await credentials.read(after, signal);
    if (isClosed) {
      throw new Error('the client is closed');
    }
    const exchange = (isSecure ? openSecure : openPlain)({
      // In a URL, IPv6 addresses are in brackets; here they are not.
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
    const response = await answerTo(exchange, request.body, signal);
    if (response.statusCode !== 401 || after === 'refusal') {
      return { response, shown: headers };
    }
    await readAnswer(REFUSAL_BYTES_MAX, response);
    return send(use, request, 'refusal', signal);
  };
  return {
    exchange: async (request, signal) => {
      const bounded = within(signal, request.timeoutMs);
      try {
        return await untilHeard(request.timeoutMs, bounded, async () =>
          answerOf(await send('calls', request, 'nothing', bounded), request.bodyBytesMax),
        );
      } catch (error) {
        return unknownAfter(bounded.aborted ? bounded.reason : error);
      }
    },
    stream: async (request, signal) => {
      const begin = new AbortController();
      const either = AbortSignal.any([signal, begin.signal]);
      const timer = setTimeout(() => begin.abort(timeout()), request.timeoutMs);
      try {
        const begun = await send('watches', request, 'nothing', either);
        return begun.response.statusCode === 200
          ? { kind: 'streaming', chunks: begun.response }
          : await answerOf(begun, REFUSAL_BYTES_MAX);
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
    // Node does not add it to DELETE requests by itself.
    ...(request.body === undefined ? {} : { 'content-length': Buffer.byteLength(request.body) }),
  };
}

async function answerOf({ response, shown }: Begun, bytesMax: number): Promise<ApiAnswer> {
  const { statusCode: status = 0 } = response;
  const retryAfterMs = retryAfterMsOf(response.headers['retry-after']);
  const body = await readAnswer(bytesMax, response);
  return {
    kind: 'answered',
    status,
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    body: status >= 400 ? withoutToken(body, shown) : body,
  };
}

/**
 * Asks again when a server with too many requests (429: nothing was done) says so, as long as that is within `timeoutMs`;
 * whoever asks sooner is refused again.
 */
async function untilHeard(
  timeoutMs: number,
  signal: AbortSignal,
  ask: () => Promise<ApiAnswer>,
): Promise<ApiAnswer> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    const answer = await ask();
    const pauseMs = answer.kind === 'answered' && answer.status === 429 ? answer.retryAfterMs : undefined;
    if (pauseMs === undefined || performance.now() + pauseMs >= endMs) {
      return answer;
    }
    await pause(pauseMs, signal);
  }
}

/** Error messages are shown to people, and a proxy may quote the request in them. */
function withoutToken(text: string, shown: Credentials['headers']): string {
  const token = /^Bearer (.+)$/i.exec(shown['authorization'] ?? '')?.[1];
  return token === undefined ? text : text.replaceAll(token, '(token)');
}

function timeout(): DOMException {
  return new DOMException('no answer in time', 'TimeoutError');
}

function unknownAfter(error: unknown): ApiAnswer {
  return { kind: 'unknown', why: whyUnanswered(error) };
}
