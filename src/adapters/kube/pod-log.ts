import { parseJson } from '../../runtime/parse-json.ts';
import { failureOf, type Outcome } from './api-call-outcome.ts';
import type { ApiTransport } from './api-transport.ts';

type LogQuery = {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** The number of lines to read from the end. */
  readonly lines: number;
  /** Whether to read the log of the previous container instance. */
  readonly previous?: boolean;
};

const LOG_TIMEOUT_MS = 10_000;
/** The kubelet does not truncate lines, so a single line may be long. */
const LOG_BYTES_MAX = 4 * 1024 * 1024;

/** Reads the end of a container's log as text. */
export async function readPodLog(
  transport: Pick<ApiTransport, 'exchange'>,
  { namespace, pod, container, lines, previous = false }: LogQuery,
  signal: AbortSignal,
): Promise<Outcome<string>> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log`;
  const query = new URLSearchParams({
    container,
    tailLines: String(lines),
    ...(previous ? { previous: 'true' } : {}),
  });
  const answer = await transport.exchange(
    { method: 'GET', path: `${path}?${query}`, timeoutMs: LOG_TIMEOUT_MS, bodyBytesMax: LOG_BYTES_MAX },
    signal,
  );
  if (answer.kind === 'unknown') {
    return answer;
  }
  return answer.status === 200
    ? { kind: 'done', value: answer.body }
    : failureOf(answer.status, parseJson(answer.body));
}
