/**
 * A fake Kubernetes API server for the agents of one local cluster, served over plain HTTP on a loopback address. This
 * file handles sockets, limits and fault injection. The request handling is in fake-api-request-handler.ts.
 */

import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { createBoundedServer, type HttpServerTimeouts } from '../../runtime/http-server-with-limits.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import {
  API_BODY_BYTES_MAX,
  type ApiAnswer,
  answerApiRequest,
  errorResponse,
} from './fake-api-request-handler.ts';
import type { ApiState, ApiStore } from './fake-api-state.ts';
import { listenOn, readBody, sendJson } from './server-sockets.ts';

/** A fault to inject into the fake API server. It can be set and cleared at any time. */
export type ApiFault =
  | { readonly kind: 'none' }
  /** Every connection is reset without a response, as if the API server were down. */
  | { readonly kind: 'unreachable' }
  /** Every request gets this status code and a Status object. Nothing is read or written. */
  | { readonly kind: 'status'; readonly code: number }
  /** Every request is delayed by this time before it is processed. */
  | { readonly kind: 'slow'; readonly delayMs: number }
  /** Writes are applied, but the connection is reset before the client gets the response. Reads succeed. */
  | { readonly kind: 'lose-acks' }
  /** Writes are denied, as if by RBAC or an admission policy. Reads succeed. */
  | { readonly kind: 'forbid-writes' }
  /** Reads return the state from when the fault was set. Writes apply to the current state. */
  | { readonly kind: 'stale-reads' };

/** An active fault, and the state at the time it was set. */
type ArmedFault = { readonly fault: ApiFault; readonly snapshot: ApiState };

/** The limit on an injected delay, so that the supervisor can always stop. */
const FAULT_DELAY_MS_MAX = 60_000;

export type FakeApiServer = {
  /** For example, `http://127.80.7.2:16443`. */
  readonly url: string;
  readonly setFault: (fault: ApiFault) => void;
  /** Closes all connections. It is safe to call twice. */
  readonly close: () => Promise<void>;
};

/** Far more connections than nine agents and a user with curl need at the same time. */
const LIMITS = { connections: 256 } as const;

/**
 * Serves `store` on `address` and `port`.
 * @throws LocalClusterError `ADDRESS_IN_USE`
 */
export async function startFakeApiServer(options: {
  readonly store: ApiStore;
  readonly address: string;
  /** 0 picks a free port. */
  readonly port: number;
  readonly fault?: ApiFault | undefined;
  readonly now?: () => number;
  readonly timeouts?: HttpServerTimeouts;
}): Promise<FakeApiServer> {
  const { store, now = Date.now } = options;
  const stopping = new AbortController();
  let armed: ArmedFault = { fault: options.fault ?? { kind: 'none' }, snapshot: store.read() };
  const listener: RequestListener = (request, response) => {
    const context: Context = { store, armed, now, stopped: stopping.signal };
    // The client disconnected or the server is stopping, so no response can be sent.
    serve(request, response, context).catch(() => response.destroy());
  };

  const server = createBoundedServer(LIMITS, listener, options.timeouts);
  const port = await listenOn(server, { host: options.address, port: options.port });

  return {
    url: `http://${urlHostOf(options.address)}:${port}`,
    setFault: (fault) => {
      armed = { fault, snapshot: store.read() };
      if (fault.kind === 'unreachable') {
        server.closeAllConnections();
      }
    },
    close: () => {
      stopping.abort();
      // The only possible error is that the server was already closed.
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeAllConnections();
      return closed;
    },
  };
}

type Context = {
  readonly store: ApiStore;
  readonly armed: ArmedFault;
  readonly now: () => number;
  readonly stopped: AbortSignal;
};

async function serve(request: IncomingMessage, response: ServerResponse, context: Context): Promise<void> {
  const { fault } = context.armed;
  const answer = fault.kind === 'unreachable' ? undefined : await executeRequest(request, context);
  if (answer === undefined) {
    request.socket.destroy();
  } else {
    sendJson(response, answer.code, answer.json);
  }
}

/** Executes a request under the active fault. Returns undefined if the fault loses the response. */
async function executeRequest(
  request: IncomingMessage,
  { store, armed: { fault, snapshot }, now, stopped }: Context,
): Promise<ApiAnswer | undefined> {
  const { method = '', url = '/', headers } = request;
  const isWrite = method !== 'GET';
  const reject = (code: number, reason: string, message: string): ApiAnswer =>
    errorResponse(store.read(), code, reason, message);

  const body = await readBody(request, API_BODY_BYTES_MAX);
  if (fault.kind === 'status') {
    return reject(fault.code, 'ServiceUnavailable', 'injected fault: the API server fails all requests');
  }
  if (fault.kind === 'forbid-writes' && isWrite) {
    return reject(403, 'Forbidden', 'injected fault: the agent is not permitted to write');
  }
  if (fault.kind === 'slow') {
    await delay(Math.min(fault.delayMs, FAULT_DELAY_MS_MAX), undefined, { signal: stopped });
  }
  if (body === 'too-large') {
    return reject(413, 'RequestEntityTooLarge', `Request entity too large: limit is ${API_BODY_BYTES_MAX}`);
  }

  const contentType = headers['content-type']?.split(';')[0]?.trim() ?? '';
  const received = { method, path: new URL(url, 'http://api').pathname, contentType, body };
  if (fault.kind === 'stale-reads' && !isWrite) {
    return answerApiRequest(snapshot, received, now());
  }

  let answer = answerApiRequest(store.read(), received, now());
  try {
    store.update(() => answer.state);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    answer = reject(500, 'InternalError', `the fake API server failed to store the write: ${why}`);
  }
  return fault.kind === 'lose-acks' && isWrite ? undefined : answer;
}
