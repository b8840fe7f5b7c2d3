/** Sends the agent's requests to the API server. Unlike the other programs, the agent never waits for a slow server. */
import type { Credentials } from '../../adapters/kube/api-credentials.ts';
import { type ApiResponse, createExchange, throttledMsOf } from '../../adapters/kube/api-transport.ts';
import { nodeHttpSender } from '../../adapters/kube/node-http-sender.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { HttpClient } from '../../runtime/http-client.ts';

/** The agent's token and the CAs that verify the API server. Each is omitted if it is not configured. */
export type ApiAccess = { readonly token?: string; readonly ca?: string };

export type ApiCallsDeps = {
  readonly http: HttpClient;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** For example, `https://10.96.0.1:443`. */
  readonly apiUrl: string;
  /** Called for every request: the kubelet renews the token every hour, and the CA when Kubernetes rotates it. */
  readonly readAccess: () => Promise<ApiAccess>;
};

type CallApi = (
  method: 'GET' | 'PUT',
  path: string,
  signal: AbortSignal,
  body?: string,
) => Promise<ApiResponse>;

/** A healthy API server responds in milliseconds. Retrying on the next observation is better than waiting. */
const API_TIMEOUT_MS = 1_500;
/** The objects that the agent reads have a few KiB. */
const BODY_BYTES_MAX = 1024 * 1024;
/** The API server asks for 1 s. Longer delays are capped, because the preStop hook needs a response within its 15 s. */
const RETRY_AFTER_MS_MAX = 5_000;

/** Returns a function that calls the API and never rejects. After a 429, calls fail until `Retry-After` has passed. */
export function createApiCaller({ http, clock, apiUrl, readAccess }: ApiCallsDeps): CallApi {
  const exchange = createExchange(() => readCredentials(readAccess), nodeHttpSender(http, apiUrl), 'return');
  let backoffUntilMs = Number.NEGATIVE_INFINITY;
  return async (method, path, signal, body) => {
    if (clock.nowMs() < backoffUntilMs) {
      return {
        kind: 'unknown',
        why: 'the API server reported too many requests, so the agent is backing off',
      };
    }
    const content = body === undefined ? {} : { body, contentType: 'application/json' };
    const request = { method, path, ...content, timeoutMs: API_TIMEOUT_MS, bodyBytesMax: BODY_BYTES_MAX };
    const answer = await exchange(request, signal);
    const throttledMs = throttledMsOf(answer);
    if (throttledMs !== undefined) {
      backoffUntilMs = clock.nowMs() + Math.min(throttledMs, RETRY_AFTER_MS_MAX);
    }
    return answer;
  };
}

async function readCredentials(readAccess: ApiCallsDeps['readAccess']): Promise<Credentials> {
  try {
    const { token, ...tls } = await readAccess();
    return { headers: token === undefined ? {} : { authorization: `Bearer ${token}` }, tls };
  } catch (error) {
    throw new Error(`the agent cannot read its token or CA file: ${errorText(error)}`);
  }
}
