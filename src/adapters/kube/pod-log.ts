import { parseJson } from '../../runtime/parse-json.ts';
import type { ApiTransport } from './api-transport.ts';
import { failureOf, type Outcome } from './outcome.ts';

type LogQuery = {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** The last lines. */
  readonly lines: number;
  /** Of the container that ran before this one. */
  readonly previous?: boolean;
};

const LOG_TIMEOUT_MS = 10_000;
/** A kubelet cuts nothing: one line may be long. */
const LOG_BYTES_MAX = 4 * 1024 * 1024;

/** The end of a container's log, as text. */
export async function readPodLog(
  transport: Pick<ApiTransport, 'exchange'>,
  { namespace, pod, container, lines, previous = false }: LogQuery,
  signal: AbortSignal,
): Promise<Outcome<string>> {
  const place = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log`;
  const query = new URLSearchParams({
    container,
    tailLines: String(lines),
    ...(previous ? { previous: 'true' } : {}),
  });
  const answer = await transport.exchange(
    { method: 'GET', path: `${place}?${query}`, timeoutMs: LOG_TIMEOUT_MS, bodyBytesMax: LOG_BYTES_MAX },
    signal,
  );
  if (answer.kind === 'unknown') {
    return answer;
  }
  return answer.status === 200
    ? { kind: 'done', value: answer.body }
    : failureOf(answer.status, parseJson(answer.body));
}
