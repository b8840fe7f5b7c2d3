/** Serves simple HTTP endpoints, such as `/healthz`, `/readyz` and `/metrics`. */
import type { RequestListener, Server } from 'node:http';
import { pipeline, Readable } from 'node:stream';
import { createBoundedServer, type HttpServerTimeouts } from '../../../runtime/http-server-with-limits.ts';
import { type ListenAddress, listenAt } from '../../../runtime/listen-address.ts';

export type EndpointResponse = {
  readonly status: number;
  /** Pieces are generated only as fast as the client reads them. */
  readonly body: string | Iterable<string>;
  readonly contentType: string;
};

/** The handler for each path. If a handler throws, the response is a 500 with the error message. */
export type Endpoints = Readonly<Record<string, () => Promise<EndpointResponse>>>;

/** Probes and Prometheus need one connection each. */
const CONNECTION_LIMITS = { connections: 64, perAddress: 32 } as const;

/** Serves `endpoints` at `address` until the server is closed. Rejects if the address is in use. */
export async function serveEndpoints(
  endpoints: Endpoints,
  address: ListenAddress,
  timeouts?: HttpServerTimeouts,
): Promise<Server> {
  const listener: RequestListener = (request, response) => {
    request.resume();
    const path = URL.parse(request.url ?? '/', 'http://operator')?.pathname ?? '/';
    void handleRequest(endpoints, request.method ?? 'GET', path).then((endpoint) => {
      response.writeHead(endpoint.status, {
        'content-type': endpoint.contentType,
        'cache-control': 'no-store',
      });
      // After an error, the connection is closed, so the client sees that the response is incomplete.
      pipeline(Readable.from(endpoint.body, { highWaterMark: 1 }), response, () => undefined);
    });
  };
  const server = createBoundedServer(CONNECTION_LIMITS, listener, timeouts);
  await listenAt(server, address);
  return server;
}

async function handleRequest(endpoints: Endpoints, method: string, path: string): Promise<EndpointResponse> {
  const endpoint = Object.hasOwn(endpoints, path) ? endpoints[path] : undefined;
  if (endpoint === undefined) {
    return plainTextResponse(
      404,
      `not found: ${path}; available endpoints: ${Object.keys(endpoints).join(', ')}\n`,
    );
  }
  if (method !== 'GET' && method !== 'HEAD') {
    return plainTextResponse(405, 'method not allowed; use GET\n');
  }
  try {
    return await endpoint();
  } catch (error) {
    return plainTextResponse(500, `${error instanceof Error ? error.message : String(error)}\n`);
  }
}

/** Builds a plain text response. */
export function plainTextResponse(status: number, body: string): EndpointResponse {
  return { status, body, contentType: 'text/plain; charset=utf-8' };
}
