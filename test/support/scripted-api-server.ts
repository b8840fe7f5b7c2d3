import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TestContext } from 'node:test';
import type { ApiCredentials } from '../../src/adapters/kube/api-credentials.ts';
import type { AnyObject } from './any-object.ts';
import { serveHttp } from './http-origin.ts';

/** A request to the scripted server. It gets no response until the test sends one. */
export type ScriptedRequest = {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
  /** Resolves when the client has disconnected or the response is complete. */
  readonly closed: Promise<void>;
  answer(status: number, body: unknown, headers?: Readonly<Record<string, string>>): void;
  /** Sends the response headers of a watch. */
  beginWatch(): void;
  /** Sends one watch event. */
  sendEvent(type: string, object: unknown): void;
  /** Sends raw text. */
  write(text: string): void;
  end(): void;
  /** Resets the connection, as happens when a server is killed. */
  reset(): void;
};

/** An API server whose responses the test sends one by one, so that it can misbehave in any way. */
export type ScriptedApiServer = {
  readonly origin: string;
  readonly credentials: ApiCredentials;
  /** Returns the next unhandled request, and waits for one if necessary. */
  next(): Promise<ScriptedRequest>;
  /** Returns the number of unhandled requests. */
  waiting(): number;
};

/** Starts a scripted server on a free port of 127.0.0.1 until the test ends. */
export async function serveScriptedApi(t: TestContext): Promise<ScriptedApiServer> {
  const unhandled: ScriptedRequest[] = [];
  const waiters: ((received: ScriptedRequest) => void)[] = [];
  const origin = await serveHttp(t, (request, response) => {
    void receive(request, response).then((received) => {
      const waiter = waiters.shift();
      if (waiter === undefined) {
        unhandled.push(received);
      } else {
        waiter(received);
      }
    });
  });
  return {
    origin,
    credentials: { server: origin, namespace: undefined, read: async () => ({ headers: {}, tls: {} }) },
    waiting: () => unhandled.length,
    next: () => {
      const received = unhandled.shift();
      return received === undefined
        ? new Promise((resolve) => waiters.push(resolve))
        : Promise.resolve(received);
    },
  };
}

async function receive(request: IncomingMessage, response: ServerResponse): Promise<ScriptedRequest> {
  const closed = Promise.withResolvers<void>();
  response.once('close', () => closed.resolve());
  let body = '';
  for await (const chunk of request.setEncoding('utf8')) {
    body += chunk;
  }
  const url = new URL(request.url ?? '/', 'http://server');
  return {
    method: request.method ?? '',
    path: url.pathname,
    query: url.searchParams,
    headers: request.headers,
    body,
    closed: closed.promise,
    answer: (status, json, headers = {}) => {
      const text = typeof json === 'string' ? json : JSON.stringify(json);
      response.writeHead(status, { 'content-type': 'application/json', ...headers });
      response.end(text);
    },
    beginWatch: () => {
      response.writeHead(200, { 'content-type': 'application/json' });
      response.flushHeaders();
    },
    sendEvent: (type, object) => response.write(`${JSON.stringify({ type, object })}\n`),
    write: (text) => response.write(text),
    end: () => response.end(),
    reset: () => request.socket.resetAndDestroy(),
  };
}

/** Returns an object as the server would store it. By default, its UID is derived from its name. */
export function aLiveObject(
  name: string,
  resourceVersion: number | string,
  more: { readonly uid?: string; readonly namespace?: string; readonly fields?: object } = {},
): AnyObject {
  const { uid = `uid-${name}`, namespace = 'ns', fields = {} } = more;
  return { metadata: { name, namespace, uid, resourceVersion: String(resourceVersion) }, ...fields };
}

/** Returns a page of a list (meta/v1 ListMeta and items). */
export function aPage(
  items: readonly AnyObject[],
  resourceVersion: number | string,
  continueToken?: string,
): object {
  const more = continueToken === undefined ? {} : { continue: continueToken };
  return { kind: 'List', metadata: { resourceVersion: String(resourceVersion), ...more }, items };
}

/** Returns a failure response (meta/v1 Status). */
export function aStatus(code: number, reason: string, message = `said ${reason}`): object {
  return { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message };
}
