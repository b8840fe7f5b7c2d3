/**
 * Access to the API server: reads and watches use quorate's own client, and requests to Pods use the API server proxy.
 */
import type { ApiTransport } from '../../../src/adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../../src/adapters/kube/http-transport.ts';
import { findCredentials } from '../../../src/adapters/kube/kube-config-credentials.ts';
import type { ObjectReader } from '../../../src/adapters/kube/object-client-interface.ts';
import { systemClock } from '../../../src/runtime/clock.ts';

type PodPort = { readonly namespace: string; readonly pod: string; readonly port: number };

type PodRequest = {
  readonly method: 'GET' | 'POST';
  /** Path and query. */
  readonly path: string;
  readonly json?: unknown;
  readonly timeoutMs?: number;
};

export type PodAnswer =
  | { readonly kind: 'answered'; readonly status: number; readonly body: string }
  | { readonly kind: 'unknown'; readonly why: string };

type LogSource = {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** Selects the log of the previous instance of the container. */
  readonly previous?: boolean;
};

export type ClusterAccess = {
  readonly reader: ObjectReader;
  /** Sends a request to a Pod through the API server, so that the tests need no route to Pod IPs. */
  readonly askPod: (place: PodPort, request: PodRequest, signal: AbortSignal) => Promise<PodAnswer>;
  /**
   * Streams the log of a container from its start, until the container exits, `signal` aborts or the connection breaks.
   */
  readonly followLog: (
    place: LogSource,
    signal: AbortSignal,
  ) => Promise<AsyncIterable<Uint8Array> | undefined>;
  readonly close: () => Promise<void>;
};

/** A member responds within milliseconds or not at all. */
const ASK_MS_MAX = 5_000;
/** A page of a thousand keys is about 200 KB. */
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

/** @throws Error if the kubeconfig cannot be used */
export async function openClusterAccess(): Promise<ClusterAccess> {
  const found = await findCredentials({ kind: 'usual' }, () => systemClock.nowMs());
  if (found.kind === 'unusable') {
    throw new Error(found.why);
  }
  const transport = createHttpTransport(found.credentials);
  return {
    reader: createHttpObjectClient({ transport, fieldManager: 'quorate-e2e' }),
    askPod: (place, request, signal) => askPod(transport, place, request, signal),
    followLog: async ({ namespace, pod, container, previous = false }, signal) => {
      const path = `/api/v1/namespaces/${namespace}/pods/${pod}/log?container=${container}&${previous ? 'previous' : 'follow'}=true`;
      const bounds = { timeoutMs: ASK_MS_MAX, bodyBytesMax: ANSWER_BYTES_MAX };
      const stream = await transport.stream({ method: 'GET', path, ...bounds }, signal);
      return stream.kind === 'streaming' ? stream.chunks : undefined;
    },
    close: () => transport.close(),
  };
}

async function askPod(
  transport: ApiTransport,
  { namespace, pod, port }: PodPort,
  { method, path, json, timeoutMs = ASK_MS_MAX }: PodRequest,
  signal: AbortSignal,
): Promise<PodAnswer> {
  const request = {
    method,
    path: `/api/v1/namespaces/${namespace}/pods/${pod}:${port}/proxy${path}`,
    timeoutMs,
    bodyBytesMax: ANSWER_BYTES_MAX,
    ...(json === undefined ? {} : { body: JSON.stringify(json), contentType: 'application/json' }),
  };
  return transport.exchange(request, signal);
}
