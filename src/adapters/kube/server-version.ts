import * as v from 'valibot';
import { type BackoffRule, backoffDelayMs } from '../../runtime/backoff.ts';
import type { ApiTransport } from './api-transport.ts';

const versionSchema = v.object({ major: v.literal('1'), minor: v.pipe(v.string(), v.regex(/^[0-9]+/)) });

const VERSION_TIMEOUT_MS = 10_000;
/** The response has a dozen short fields. */
const VERSION_BYTES_MAX = 64 * 1024;

/** Kubelets enable native sidecars by default since this minor version (KEP-753). Older kubelets reject such Pods. */
const NATIVE_SIDECARS_OF_KUBELETS_SINCE = 29;
/** How many minor versions a kubelet may be behind its API server (Kubernetes, "Version Skew Policy"). */
const KUBELET_LAG_MAX = 3;

/** From this minor version of the API server, every kubelet supports native sidecars. */
export const NATIVE_SIDECARS_SINCE = NATIVE_SIDECARS_OF_KUBELETS_SINCE + KUBELET_LAG_MAX;

/** The API server may be restarting, and the operator should start soon after it. */
const RETRY_BACKOFF: BackoffRule = { baseMs: 500, capMs: 10_000 };

type RetryOptions = {
  readonly random: () => number;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  /** Called with the cause after each failed attempt. If it throws, there are no more attempts. */
  readonly onFailure: (why: string) => void;
};

/**
 * Returns the minor version of the API server, such as 34 for 1.34. Retries until it succeeds, and rejects when
 * `signal` fires.
 */
export async function waitForServerMinor(
  transport: Pick<ApiTransport, 'exchange'>,
  { random, pause, onFailure }: RetryOptions,
  signal: AbortSignal,
): Promise<number> {
  for (let failures = 1; ; failures++) {
    const minor = await fetchServerMinor(transport, signal);
    if (typeof minor === 'number') {
      return minor;
    }
    signal.throwIfAborted();
    onFailure(minor.unknown);
    await pause(backoffDelayMs(RETRY_BACKOFF, failures, random), signal);
  }
}

async function fetchServerMinor(
  transport: Pick<ApiTransport, 'exchange'>,
  signal: AbortSignal,
): Promise<number | { readonly unknown: string }> {
  const request = {
    method: 'GET',
    path: '/version',
    timeoutMs: VERSION_TIMEOUT_MS,
    bodyBytesMax: VERSION_BYTES_MAX,
  } as const;
  const answer = await transport.exchange(request, signal);
  if (answer.kind === 'unknown') {
    return { unknown: answer.why };
  }
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), versionSchema), answer.body);
  return parsed.success
    ? Number.parseInt(parsed.output.minor, 10)
    : { unknown: `/version returned HTTP ${answer.status} without a Kubernetes 1.x version` };
}
