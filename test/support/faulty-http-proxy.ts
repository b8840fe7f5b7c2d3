import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';

/** The fault to apply to a request. */
export type Fault =
  | { readonly kind: 'none' }
  | { readonly kind: 'answer'; readonly status: number; readonly body: string }
  /** The request is accepted, but never gets a response. */
  | { readonly kind: 'silence' }
  /** The connection breaks after this many bytes of the request body were forwarded. */
  | { readonly kind: 'cut-request'; readonly afterBytes: number }
  /** The server handles the request, and the connection breaks after this many bytes of the response body. */
  | { readonly kind: 'cut-answer'; readonly afterBytes: number }
  /** Like `cut-answer`, but the connection stalls instead of breaking. */
  | { readonly kind: 'stuck-answer'; readonly afterBytes: number };

export type SeenRequest = {
  readonly method: string;
  readonly url: string;
  readonly bodyBytes: number;
  readonly headers: IncomingMessage['headers'];
};

export type FaultyProxy = AsyncDisposable & {
  /** Applies the result of `faultOf` to every later request whose URL contains `part`. */
  readonly injectFaults: (part: string, faultOf: (request: SeenRequest) => Fault) => void;
};

/** Starts an HTTP proxy on `host` for the server at `target`. Both use the same `port`. */
export async function startFaultyProxy(host: string, target: string, port: number): Promise<FaultyProxy> {
  const faults = new Map<string, (seen: SeenRequest) => Fault>();
  const faultOf = (seen: SeenRequest): Fault => {
    const [, found] = [...faults].find(([part]) => seen.url.includes(part)) ?? [];
    return found?.(seen) ?? { kind: 'none' };
  };
  const handle = (incoming: IncomingMessage, response: ServerResponse): void => {
    const { method = '', url = '', headers } = incoming;
    const fault = faultOf({ method, url, headers, bodyBytes: Number(headers['content-length'] ?? 0) });
    incoming.on('error', () => {});
    response.on('error', () => {});
    if (fault.kind === 'answer') {
      incoming.resume();
      response
        .writeHead(fault.status, {
          'content-type': fault.body.startsWith('{') ? 'application/json' : 'application/xml',
        })
        .end(fault.body);
    } else if (fault.kind === 'silence') {
      incoming.resume();
    } else {
      forward(incoming, response, { host: target, port }, fault);
    }
  };
  // Closing an idle connection would be an unplanned fault: a retry after a long backoff could meet a broken pipe.
  const server = createServer({ keepAliveTimeout: 0 }, handle);
  server.on('checkContinue', (incoming: IncomingMessage, response: ServerResponse) => {
    response.writeContinue();
    handle(incoming, response);
  });
  server.listen(port, host);
  await once(server, 'listening');
  return {
    injectFaults: (part, given) => void faults.set(part, given),
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
      await once(server, 'close');
    },
  };
}

function forward(
  incoming: IncomingMessage,
  response: ServerResponse,
  to: { readonly host: string; readonly port: number },
  fault: Fault,
): void {
  // The server verifies the signature against the original headers, including Host.
  const { expect: _, ...headers } = incoming.headers;
  const onward = request({ ...to, method: incoming.method, path: incoming.url, headers, agent: false });
  const cut = (): void => {
    incoming.socket.destroy();
    onward.destroy();
  };
  onward.on('error', cut);
  response.once('close', () => onward.destroy());
  onward.once('response', (answer) => {
    answer.on('error', cut);
    response.writeHead(answer.statusCode ?? 502, answer.headers);
    if (fault.kind === 'cut-answer' || fault.kind === 'stuck-answer') {
      response.flushHeaders();
      forwardPart(answer, response, fault.afterBytes, fault.kind === 'cut-answer' ? cut : () => {});
    } else {
      answer.pipe(response);
    }
  });
  if (fault.kind === 'cut-request') {
    forwardPart(incoming, onward, fault.afterBytes, cut);
  } else {
    incoming.pipe(onward);
  }
}

/** Forwards `count` bytes, and calls `onEnd` afterwards or when the stream ends. */
function forwardPart(
  from: IncomingMessage,
  to: NodeJS.WritableStream,
  count: number,
  onEnd: () => void,
): void {
  let left = count;
  from.on('data', (chunk: Buffer) => {
    if (left > 0) {
      to.write(chunk.subarray(0, left), () => (left <= 0 ? onEnd() : undefined));
      left -= chunk.length;
    }
  });
  if (count === 0) {
    onEnd();
  } else {
    from.once('end', onEnd);
  }
}
