/** The interface between Kubernetes API calls and the HTTP client that sends them. */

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
type ApiStream = { readonly kind: 'streaming'; readonly chunks: AsyncIterable<Uint8Array> };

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
