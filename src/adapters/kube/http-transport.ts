/** The Kubernetes API client of the operator, the Jobs and the plugin. */
import { isDeepStrictEqual } from 'node:util';
import { unlessAborted } from '../../runtime/abort-signals.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readResponseText } from '../../runtime/http-response.ts';
import type { ApiCredentials } from './api-credentials.ts';
import {
  type ApiResponse,
  type ApiStream,
  type ApiTransport,
  type AuthenticatedRequest,
  createExchange,
  responseOf,
  type Send,
  sendAuthenticated,
} from './api-transport.ts';
import { ConnectionPool, type PendingResponse } from './connection-pool.ts';

/** Enough for all workers and a few concurrent lists. More requests would only queue at the API server. */
const CALLS_MAX = 8;
/** No error response is larger than this. */
const ERROR_BYTES_MAX = 64 * 1024;
/** The error codes for a connection that the server has reset or closed. */
const CONNECTION_LOST = ['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'];

/** Creates a client for one API server. Watches have their own connections, so that other calls never wait for them. */
export function createHttpTransport(credentials: ApiCredentials): ApiTransport {
  const calls = createClient(credentials, CALLS_MAX);
  const watches = createClient(credentials, null);
  const call: Send = async (request, signal) =>
    answerOf(await calls.send(request, signal), request.bodyBytesMax);
  const watch: Send<ApiStream> = async (request, signal) => {
    const response = await watches.send(request, signal);
    return response.statusCode === 200
      ? { kind: 'streaming', chunks: response.body }
      : answerOf(response, ERROR_BYTES_MAX);
  };
  return {
    exchange: createExchange(credentials.read, call, 'retry'),
    stream: async (request, signal) => {
      const start = new AbortController();
      const timer = setTimeout(
        () => start.abort(new DOMException('the request timed out', 'TimeoutError')),
        request.timeoutMs,
      );
      const either = AbortSignal.any([signal, start.signal]);
      return sendAuthenticated(credentials.read, watch, request, either).finally(() => clearTimeout(timer));
    },
    close: async () => {
      await Promise.all([calls.close(), watches.close()]);
    },
  };
}

type Client = {
  send(request: AuthenticatedRequest, signal: AbortSignal): Promise<PendingResponse>;
  close(): Promise<void>;
};

/** Sends requests through a pool, which is replaced if the certificates change or if its connections are stale. */
function createClient(credentials: ApiCredentials, connectionsMax: number | null): Client {
  const pools = new Set<ConnectionPool>();
  let current: ConnectionPool | undefined;
  let isClosed = false;

  const retire = (pool: ConnectionPool): void => {
    if (pool === current) {
      current = undefined;
      void pool.drain().then(() => pools.delete(pool));
    }
  };

  const send: Client['send'] = async (request, signal) => {
    if (isClosed) {
      throw new Error('the client is closed');
    }
    if (current !== undefined && !isDeepStrictEqual(current.tls, request.tls)) {
      retire(current);
    }
    current ??= new ConnectionPool(credentials, request.tls, connectionsMax);
    const pool = current;
    pools.add(pool);

    const mayRepeat = request.method === 'GET' && pool.hasAnswered;
    try {
      // undici reports an abort only after it has a connection for the request.
      return await unlessAborted(pool.send(request, signal), signal);
    } catch (error) {
      if (!mayRepeat || !CONNECTION_LOST.includes(errorCode(error) ?? '')) {
        throw error;
      }
      // The other idle connections were probably closed at the same time.
      retire(pool);
      return send(request, signal);
    }
  };

  return {
    send,
    close: async () => {
      isClosed = true;
      await Promise.all([...pools].map((pool) => pool.destroy()));
    },
  };
}

async function answerOf(
  { statusCode, headers, body }: PendingResponse,
  bytesMax: number,
): Promise<ApiResponse> {
  return responseOf(statusCode, String(headers['retry-after']), await readResponseText(bytesMax, body));
}
