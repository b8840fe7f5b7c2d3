/**
 * The interface between Kubernetes API calls and the HTTP client that sends them, and the rules that hold for every
 * client: authentication, retries and redaction.
 */
import { systemClock } from '../../runtime/clock.ts';
import { noResponseText } from '../../runtime/http-response.ts';
import type { ApiCredentials, Credentials } from './api-credentials.ts';

export type ApiRequest = {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path and query. */
  readonly path: string;
  /** JSON, with the media type in `contentType`. */
  readonly body?: string;
  readonly contentType?: string;
  /** For `exchange`, the timeout for the entire request. For `stream`, the timeout until the response starts. */
  readonly timeoutMs: number;
  /** A larger response is treated as no response. */
  readonly bodyBytesMax: number;
};

export type ApiResponse =
  | {
      readonly kind: 'answered';
      readonly status: number;
      /** From the `Retry-After` header. */
      readonly retryAfterMs?: number;
      readonly body: string;
    }
  /** There was no complete response, so the request may or may not have been applied. */
  | { readonly kind: 'unknown'; readonly why: string };

/** A response body that may stream for minutes. Reading rejects if the connection breaks or the signal fires. */
export type ApiStream = { readonly kind: 'streaming'; readonly chunks: AsyncIterable<Uint8Array> };

export type ApiTransport = {
  /** Sends a request and waits for the complete response. Never rejects. */
  exchange(request: ApiRequest, signal: AbortSignal): Promise<ApiResponse>;
  /**
   * Returns a stream if the status is 200, and the response otherwise. Never rejects. The stream lasts until `signal`
   * fires.
   */
  stream(request: ApiRequest, signal: AbortSignal): Promise<ApiStream | ApiResponse>;
  /** Aborts all requests in progress. */
  close(): Promise<void>;
};

export type AuthenticatedRequest = ApiRequest & Credentials;

/**
 * An HTTP client for one API server. It repeats a GET if the server has closed a reused connection, because only the
 * client knows its connections. Rejects if there is no response.
 */
export type Send<Stream = never> = (
  request: AuthenticatedRequest,
  signal: AbortSignal,
) => Promise<ApiResponse | Stream>;

/**
 * Sends a request with the current credentials. After a 401, which means that nothing was applied, the credentials are
 * reloaded and the request is retried once. Never rejects.
 */
export async function sendAuthenticated<Stream extends ApiStream = never>(
  read: ApiCredentials['read'],
  send: Send<Stream>,
  request: ApiRequest,
  signal: AbortSignal,
): Promise<ApiResponse | Stream> {
  const attempt = async (after: 'nothing' | 'refusal'): Promise<ApiResponse | Stream> => {
    const { headers, tls } = await read(after, signal);
    const answer = await send({ ...request, tls, headers: { ...headersOf(request), ...headers } }, signal);
    if (answer.kind !== 'answered' || answer.status < 400) {
      return answer;
    }
    return answer.status === 401 && after === 'nothing'
      ? attempt('refusal')
      : { ...answer, body: withoutToken(answer.body, headers) };
  };
  try {
    return await attempt('nothing');
  } catch (error) {
    return { kind: 'unknown', why: noResponseText(signal.aborted ? signal.reason : error) };
  }
}

/**
 * Builds `ApiTransport.exchange` on an HTTP client. After a 429, which means that nothing was applied, `retry` repeats
 * the request if the server's `Retry-After` delay fits within the timeout. An earlier retry would be rejected again.
 */
export function createExchange(
  read: ApiCredentials['read'],
  send: Send,
  ifThrottled: 'retry' | 'return',
): ApiTransport['exchange'] {
  return (request, signal) =>
    systemClock.bounded(request.timeoutMs, signal, async (bounded) => {
      const endMs = systemClock.nowMs() + request.timeoutMs;
      for (;;) {
        const answer = await sendAuthenticated(read, send, request, bounded);
        const pauseMs = ifThrottled === 'retry' ? throttledMsOf(answer) : undefined;
        if (pauseMs === undefined || systemClock.nowMs() + pauseMs >= endMs) {
          return answer;
        }
        await systemClock.pause(pauseMs, bounded);
      }
    });
}

/** Returns the delay that a 429 asks for. */
export function throttledMsOf(answer: ApiResponse): number | undefined {
  return answer.kind === 'answered' && answer.status === 429 ? answer.retryAfterMs : undefined;
}

/** API servers send `Retry-After` in whole seconds. Dates, which HTTP also allows, are ignored. */
export function responseOf(status: number, retryAfter: string, body: string): ApiResponse {
  const seconds = /^\d{1,5}$/.test(retryAfter) ? Number(retryAfter) : 0;
  return { kind: 'answered', status, ...(seconds === 0 ? {} : { retryAfterMs: seconds * 1_000 }), body };
}

function headersOf({ contentType, body }: ApiRequest): Credentials['headers'] {
  return {
    accept: 'application/json',
    'user-agent': 'quorate',
    ...(contentType === undefined ? {} : { 'content-type': contentType }),
    // Node does not add this header to DELETE requests automatically.
    ...(body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) }),
  };
}

/** Redacts the bearer token, because error messages are shown to users and a proxy may quote the request in them. */
function withoutToken(text: string, sentHeaders: Credentials['headers']): string {
  const token = /^Bearer (.+)$/i.exec(String(sentHeaders['authorization']))?.[1];
  return token === undefined ? text : text.replaceAll(token, '(token)');
}
