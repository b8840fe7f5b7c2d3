/** Sends the agent's requests to the API server with the current credentials, and honors `Retry-After`. */
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { HttpClient, HttpClientResult } from '../../runtime/http-client.ts';
import { retryAfterMsOf } from '../../runtime/http-response.ts';

/** The agent's token and the CAs that verify the API server. Each is omitted if it is not configured. */
export type ApiAccess = { readonly token?: string; readonly ca?: string };

export type ApiCallsDeps = {
  readonly http: HttpClient;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** Called for every request: the kubelet renews the token every hour, and the CA when Kubernetes rotates it. */
  readonly readAccess: () => Promise<ApiAccess>;
};

type CallApi = (
  method: 'GET' | 'PUT',
  url: string,
  signal: AbortSignal,
  body?: string,
) => Promise<HttpClientResult>;

/** A healthy API server responds in milliseconds. Retrying on the next observation is better than waiting. */
const API_TIMEOUT_MS = 1_500;
const TOO_MANY_REQUESTS = 429;
/** The API server asks for 1 s. Longer delays are capped, because the preStop hook needs a response within its 15 s. */
const RETRY_AFTER_MS_MAX = 5_000;

/** Returns a function that calls the API and never rejects. Every failure is treated as a missing response. */
export function createApiCaller({ http, clock, readAccess }: ApiCallsDeps): CallApi {
  let backoffUntilMs = Number.NEGATIVE_INFINITY;
  return async (method, url, signal, body) => {
    if (clock.nowMs() < backoffUntilMs) {
      return {
        kind: 'unknown',
        why: 'the API server reported too many requests, so the agent is backing off',
      };
    }
    let access: ApiAccess;
    try {
      access = await readAccess();
    } catch (error) {
      return { kind: 'unknown', why: `the agent cannot read its token or CA file: ${errorText(error)}` };
    }
    const { token, ca } = access;
    const headers = {
      accept: 'application/json',
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    };
    const request = {
      method,
      url,
      headers,
      timeoutMs: API_TIMEOUT_MS,
      ...(ca === undefined ? {} : { ca }),
      ...(body === undefined ? {} : { body }),
    };
    const answer = await http.send(request, signal);
    if (answer.kind === 'answered' && answer.status === TOO_MANY_REQUESTS) {
      const retryAfterMs = retryAfterMsOf(answer.header('retry-after')) ?? 0;
      backoffUntilMs = clock.nowMs() + Math.min(retryAfterMs, RETRY_AFTER_MS_MAX);
    }
    return answer;
  };
}
