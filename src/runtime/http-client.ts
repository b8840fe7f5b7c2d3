/**
 * An HTTP client with limits on time and size. It distinguishes a refused connection, which proves that the address is
 * reachable, from a missing response, which proves nothing.
 */
import {
  type ClientRequest,
  Agent as HttpAgent,
  type IncomingMessage,
  request as openPlain,
  type RequestOptions,
} from 'node:http';
import { type AgentOptions, Agent as HttpsAgent, request as openSecure } from 'node:https';
import type { LookupFunction } from 'node:net';
import { finished } from 'node:stream/promises';
import { withAbortScope } from './abort-signals.ts';
import { errorCode, errorText } from './error-text.ts';
import { noResponseText, readResponseText, sendHttpRequest } from './http-response.ts';
import type { TlsMaterial } from './tls-material.ts';
import { trustAnchors } from './trust-anchors.ts';

type HttpRequest = {
  readonly method?: 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';
  readonly url: string;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly body?: string | Uint8Array;
  /** The name to expect in the server's certificate instead of the URL's host. */
  readonly serverName?: string;
  /** The CAs to trust, in PEM, instead of the system's CAs or those of `identity`. */
  readonly ca?: string;
  /** The timeout for the entire exchange, from connecting to the last byte. */
  readonly timeoutMs: number;
  /** A larger response is treated as no response. */
  readonly bodyBytesMax?: number;
  /**
   * Receives each line of a response with status 200 as it arrives, and the result has only the rest as its body. The timeout and
   * the size limit then apply to each line.
   */
  readonly onLine?: (line: string) => void;
};

export type HttpClientResult =
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly header: (name: string) => string;
      readonly body: string;
    }
  /** The address is reachable, but no process listens on the port. */
  | { readonly kind: 'refused' }
  /** The host name does not resolve. */
  | { readonly kind: 'unresolved'; readonly why: string }
  /** The request timed out or the connection broke. The server may or may not have executed the request. */
  | { readonly kind: 'unknown'; readonly why: string };

export type HttpClient = {
  send(request: HttpRequest, signal: AbortSignal): Promise<HttpClientResult>;
  close(): Promise<void>;
};

export type HttpClientOptions = {
  /** Returns the client certificate and the trusted CAs for HTTPS. Called for every request. */
  readonly identity?: () => TlsMaterial | undefined;
  /** The DNS lookup function. The default is the system's resolver. */
  readonly lookup?: LookupFunction;
  /** The maximum number of connections to one server. Further requests are queued. */
  readonly connectionsMax?: number;
  /** Accepts any server certificate, as the peers of an etcd with `--peer-auto-tls` do. */
  readonly acceptsSelfSigned?: boolean;
};

/** The default limit. Typical bodies are member lists, statuses and API objects of a few KiB; metrics are the largest. */
const BODY_BYTES_MAX = 1024 * 1024;
/** One agent talks to at most eight peers, two ports each, and the API server. */
const CONNECTIONS_PER_ORIGIN_MAX = 4;
/** An idle connection stays open slightly longer than the longest regular polling interval. */
const KEEP_ALIVE_MS = 10_000;

/**
 * Creates a client on Node's http module, which is already loaded and needs no WebAssembly. WebAssembly would cost an
 * agent 10 MB (ADR 0007).
 */
export function createHttpClient(options: HttpClientOptions = {}): HttpClient {
  const { identity, lookup, connectionsMax = CONNECTIONS_PER_ORIGIN_MAX } = options;
  const pool = { keepAlive: true, maxSockets: connectionsMax, timeout: KEEP_ALIVE_MS };
  const plain = new HttpAgent(pool);
  const secure = new SecurePool(
    { ...pool, rejectUnauthorized: options.acceptsSelfSigned !== true },
    identity,
  );

  return {
    send: (request, signal) => {
      const isSecure = request.url.startsWith('https:');
      const open = isSecure ? openSecure : openPlain;
      const requestOptions: RequestOptions = {
        agent: isSecure ? secure.agent() : plain,
        ...(lookup === undefined ? {} : { lookup }),
      };
      return withAbortScope(signal, (scope, stop) => {
        const timer = setTimeout(
          () => stop(new DOMException('no answer in time', 'TimeoutError')),
          request.timeoutMs,
        );
        return send(open, requestOptions, { ...request, timer }, scope).finally(() => clearTimeout(timer));
      });
    },
    close: async () => {
      plain.destroy();
      secure.close();
    },
  };
}

/** The connection pool for one TLS identity. Connections of a previous identity are not reused. */
class SecurePool {
  readonly #options: AgentOptions;
  readonly #identity: () => TlsMaterial | undefined;
  #shown: TlsMaterial | undefined;
  #agent: HttpsAgent;

  constructor(options: AgentOptions, identity: () => TlsMaterial | undefined = () => undefined) {
    this.#options = options;
    this.#identity = identity;
    this.#agent = new HttpsAgent(options);
  }

  agent(): HttpsAgent {
    const material = this.#identity();
    if (material !== undefined && material !== this.#shown) {
      const { certificate: cert, key, ca } = material;
      // Closes the connections of the previous identity, including those with requests in flight.
      this.#agent.destroy();
      this.#agent = new HttpsAgent({ ...this.#options, cert, key, ca: trustAnchors(ca) });
      this.#shown = material;
    }
    return this.#agent;
  }

  close(): void {
    this.#agent.destroy();
  }
}

async function send(
  open: typeof openPlain,
  requestOptions: RequestOptions,
  request: HttpRequest & { readonly timer: NodeJS.Timeout },
  signal: AbortSignal,
): Promise<HttpClientResult> {
  const { url, method = 'GET', headers = {}, body, serverName, ca, onLine, timer } = request;
  const { bodyBytesMax = BODY_BYTES_MAX } = request;
  let exchange: ClientRequest | undefined;

  try {
    const server = {
      ...(serverName === undefined ? {} : { servername: serverName }),
      ...(ca === undefined ? {} : { ca: trustAnchors(ca) }),
    };
    exchange = open(url, { ...requestOptions, ...server, method, headers: { ...headers }, signal });

    const response = await sendHttpRequest(exchange, body, signal);
    const text =
      onLine === undefined || response.statusCode !== 200
        ? await readResponseText(bodyBytesMax, response)
        : await readLines(bodyBytesMax, response, (line) => {
            timer.refresh();
            onLine(line);
          });
    return {
      kind: 'answered',
      status: response.statusCode ?? 0,
      header: (name) => headerOf(response, name),
      body: text,
    };
  } catch (error) {
    // A server can close an idle connection just as it is reused; etcd's peer port does so after 5 s. Each retry
    // removes a connection from the pool, and all attempts share one timeout.
    if (method === 'GET' && exchange?.reusedSocket && errorCode(error) === 'ECONNRESET' && !signal.aborted) {
      return send(open, requestOptions, request, signal);
    }
    return failureOf(signal.aborted ? signal.reason : error);
  }
}

/** Passes each line of the body to `onLine`. Returns the text after the last line break. */
async function readLines(
  bytesMax: number,
  response: IncomingMessage,
  onLine: (line: string) => void,
): Promise<string> {
  // The idle timer of the connection pool would wake the process once more for each line.
  response.socket.setTimeout(0);
  let rest = '';
  response.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = `${rest}${chunk}`.split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > bytesMax) {
      response.destroy(new Error(`a line of the response is larger than ${bytesMax} bytes`));
      return;
    }
    for (const line of lines) {
      onLine(line);
    }
  });
  await finished(response);
  return rest;
}

function headerOf(response: IncomingMessage, name: string): string {
  const value = response.headers[name.toLowerCase()];
  return Array.isArray(value) ? (value[0] ?? '') : (value ?? '');
}

function failureOf(error: unknown): HttpClientResult {
  const code = errorCode(error);
  if (code === 'ECONNREFUSED') {
    return { kind: 'refused' };
  }
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') {
    return { kind: 'unresolved', why: errorText(error) };
  }
  return { kind: 'unknown', why: noResponseText(error) };
}
