import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import {
  type EndpointResponse,
  plainTextResponse,
} from '../../adapters/controller-runtime/endpoints/endpoint-server.ts';
import { errorText } from '../../runtime/error-text.ts';
import { readUpTo } from '../../runtime/http-response.ts';
import { createBoundedServerOnlyTlsServer } from '../../runtime/http-server-with-limits.ts';
import { type ListenAddress, listenAt } from '../../runtime/listen-address.ts';
import { REVIEW_PATH } from './webhook-registration.ts';

/** Handles the body of an admission review. */
export type ReviewHandler = (body: string, signal: AbortSignal) => Promise<EndpointResponse>;

/** The API server keeps one or two connections, and opens more under load. */
const CONNECTION_LIMITS = { connections: 64 } as const;
/** A review contains the object twice, before and after the change. quorate's objects are a few KiB each. */
const REVIEW_BYTES_MAX = 1024 * 1024;
/** Shorter than the API server's timeout, so that the API server logs the actual cause. */
const HANDLER_TIMEOUT_MS = 4_000;

/**
 * Serves reviews at `address` until the server is closed. Rejects if the address is in use. The server accepts
 * connections only after it has been given a certificate. Clients are not authenticated, because responses reveal only
 * the rules.
 */
export async function openWebhookServer(address: ListenAddress, handler: ReviewHandler): Promise<Server> {
  const server = createBoundedServerOnlyTlsServer(CONNECTION_LIMITS, (request, response) => {
    void handleRequest(request, handler).then(({ status, body, contentType }) => {
      // Otherwise the unread part of the body would be parsed as the next request.
      const closeHeader = request.complete ? {} : { connection: 'close' };
      response.writeHead(status, {
        'content-type': contentType,
        'cache-control': 'no-store',
        ...closeHeader,
      });
      response.end(body);
    });
  });
  await listenAt(server, address);
  return server;
}

/** Handles one request. Never rejects. */
async function handleRequest(request: IncomingMessage, handler: ReviewHandler): Promise<EndpointResponse> {
  const path = URL.parse(request.url ?? '/', 'https://operator')?.pathname;
  if (path !== REVIEW_PATH) {
    return plainTextResponse(404, `not found; the only endpoint is ${REVIEW_PATH}\n`);
  }
  if (request.method !== 'POST') {
    return plainTextResponse(405, 'method not allowed; use POST\n');
  }
  try {
    const body = await readUpTo(REVIEW_BYTES_MAX, request);
    return body === undefined
      ? plainTextResponse(413, `the request body exceeds the limit of ${REVIEW_BYTES_MAX} bytes\n`)
      : await handler(body, AbortSignal.timeout(HANDLER_TIMEOUT_MS));
  } catch (error) {
    return plainTextResponse(500, `${errorText(error)}\n`);
  }
}
