import type { TestContext } from 'node:test';
import type { ApiAccess } from '../../../src/agent/kubernetes/api-server-requests.ts';
import { createHttpKubernetesClient } from '../../../src/agent/kubernetes/http-kubernetes-client.ts';
import type { KubernetesClient } from '../../../src/agent/kubernetes/kubernetes-client-interface.ts';
import {
  createHttpClient,
  type HttpClient,
  type HttpClientResult,
} from '../../../src/runtime/http-client.ts';
import { aManualClock } from '../../support/manual-clock.ts';

export function apiOver(
  http: HttpClient,
  apiUrl = 'http://api',
  readAccess: () => Promise<ApiAccess> = async () => ({}),
): KubernetesClient {
  return createHttpKubernetesClient({
    http,
    clock: aManualClock(42),
    apiUrl,
    readAccess,
    namespace: 'default',
    statefulSet: 'demo',
    recordConfigMap: 'demo-formation',
  });
}

/** Returns an HTTP client that always receives this response. */
export function always(answer: HttpClientResult): HttpClient {
  return { send: async () => answer, close: async () => undefined };
}

export function answered(status: number, body: unknown): HttpClientResult {
  const written = typeof body === 'string' ? body : JSON.stringify(body);
  return { kind: 'answered', status, header: () => '', body: written };
}

export function overHttp(t: TestContext): HttpClient {
  const http = createHttpClient();
  t.after(() => http.close());
  return http;
}
