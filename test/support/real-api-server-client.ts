import { Agent, request } from 'undici';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

/** A minimal API server client that sends exactly what the test passes. */
export type RealApiClient = AsyncDisposable & {
  /** Sends a request. A string `body` is sent as YAML, and any other body as JSON. */
  send(method: Method, path: string, body?: unknown, options?: RequestOptions): Promise<RealApiAnswer>;
  /** Watches the list at `path` until an object matches, and returns that object. */
  until(
    path: string,
    matches: (object: unknown) => boolean,
    signal?: AbortSignal,
    timeoutMs?: number,
  ): Promise<unknown>;
};

type RequestOptions = {
  readonly signal?: AbortSignal | undefined;
  /** For patches, such as `application/merge-patch+json`. */
  readonly contentType?: string;
  /** The Accept header, to request a representation other than the object itself. */
  readonly accept?: string;
  /** The user to impersonate. */
  readonly user?: string;
};

export type RealApiAnswer = {
  readonly status: number;
  /** The parsed JSON, or the raw text if the body is not JSON. */
  readonly body: unknown;
  /** The Warning headers of the response, such as warnings about unknown fields. */
  readonly warnings: readonly string[];
};

/** Long enough for any test request on the slowest machine. */
const REQUEST_TIMEOUT_MS = 60_000;

export function createRealApiClient(server: {
  readonly url: string;
  readonly token: string;
  readonly ca: string;
}): RealApiClient {
  const dispatcher = new Agent({ connect: { ca: server.ca } });
  const call = (
    method: Method,
    path: string,
    body: string | null,
    options: RequestOptions & { contentType: string; timeoutMs?: number | undefined },
  ) => {
    const deadline = AbortSignal.timeout(options.timeoutMs ?? REQUEST_TIMEOUT_MS);
    const { signal, contentType, user, accept = 'application/json' } = options;
    const headers = {
      authorization: `Bearer ${server.token}`,
      accept,
      'content-type': contentType,
      ...(user === undefined ? {} : { 'impersonate-user': user }),
    };
    return request(`${server.url}${path}`, {
      method,
      dispatcher,
      headers,
      body,
      signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]),
    });
  };
  return {
    send: async (method, path, body, options) => {
      const isYaml = typeof body === 'string';
      const bytes = body === undefined ? null : isYaml ? body : JSON.stringify(body);
      const contentType = isYaml ? 'application/yaml' : 'application/json';
      const answer = await call(method, path, bytes, { contentType, ...options });
      const warning = answer.headers['warning'] ?? [];
      return {
        status: answer.statusCode,
        body: parsed(await answer.body.text()),
        warnings: typeof warning === 'string' ? [warning] : warning,
      };
    },
    until: async (path, matches, signal, timeoutMs) => {
      const options = { signal, timeoutMs, contentType: 'application/json' };
      const answer = await call('GET', `${path}?watch=true`, null, options);
      for await (const line of linesOf(answer.body)) {
        const object = valueAt(parsed(line), 'object');
        if (matches(object)) {
          return object;
        }
      }
      throw new Error(`the watch of ${path} ended before any object matched`);
    },
    [Symbol.asyncDispose]: () => dispatcher.destroy(),
  };
}

/** Returns the value at `path`, such as `spec.size` or `items.0.status`, or undefined if there is none. */
export function valueAt(body: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>(
      (value, name) => (typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined),
      body,
    );
}

/** Yields the lines of a response. Leaving the loop closes the response. */
async function* linesOf(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
