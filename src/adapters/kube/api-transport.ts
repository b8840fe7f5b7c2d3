/** How requests reach the API server: the port between our questions and HTTP. */

export type ApiRequest = {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path and query. */
  readonly path: string;
  /** JSON; `contentType` names the kind. */
  readonly body?: string;
  readonly contentType?: string;
  /** For `exchange` the whole exchange, for `stream` the time until the answer begins. */
  readonly timeoutMs: number;
  /** A larger answer counts as none. */
  readonly bodyBytesMax: number;
};

export type ApiAnswer =
  | {
      readonly kind: 'answered';
      readonly status: number;
      /** From the header `Retry-After`. */
      readonly retryAfterMs?: number;
      readonly body: string;
    }
  /** There was no complete answer: the request may or may not have been carried out. */
  | { readonly kind: 'unknown'; readonly why: string };

/** A body that may go on for minutes. Reading rejects when the connection breaks or the signal fires. */
type ApiStream = { readonly kind: 'streaming'; readonly chunks: AsyncIterable<Uint8Array> };

export type ApiTransport = {
  /** Sends a request and waits for the whole answer; never rejects. */
  exchange(request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer>;
  /**
   * Returns a stream if the answer is a 200, or else the answer; never rejects. The stream lasts until `signal`
   * fires.
   */
  stream(request: ApiRequest, signal: AbortSignal): Promise<ApiStream | ApiAnswer>;
  /** Ends whatever is under way. */
  close(): Promise<void>;
};
