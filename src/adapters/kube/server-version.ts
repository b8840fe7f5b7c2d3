import * as v from 'valibot';
import { type BackOffRule, backOffDelayMs } from '../../runtime/back-off.ts';
import type { ApiTransport } from './api-transport.ts';

const versionSchema = v.object({ major: v.literal('1'), minor: v.pipe(v.string(), v.regex(/^[0-9]+/)) });

const VERSION_TIMEOUT_MS = 10_000;
/** The answer has a dozen short fields. */
const VERSION_BYTES_MAX = 64 * 1024;

/** Kubelets have native sidecars by default since this minor (KEP-753), and refuse the Pods before it. */
const NATIVE_SIDECARS_OF_KUBELETS_SINCE = 29;
/** How many minors a kubelet may be older than its API server (Kubernetes, "Version Skew Policy"). */
const KUBELET_LAG_MAX = 3;

/** With an API server of this minor, every kubelet has native sidecars. */
export const NATIVE_SIDECARS_SINCE = NATIVE_SIDECARS_OF_KUBELETS_SINCE + KUBELET_LAG_MAX;

/** The API server may be restarting, and the operator should start soon after it. */
const ASK_AGAIN: BackOffRule = { baseMs: 500, capMs: 10_000 };

type Asking = {
  readonly random: () => number;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  /** Called with the cause after each failed attempt; what it throws ends the attempts. */
  readonly onFailure: (why: string) => void;
};

/**
 * The minor version of the API server, such as 34 for 1.34. Asks until there is an answer; rejects when `signal`
 * fires.
 */
export async function untilServerMinor(
  transport: Pick<ApiTransport, 'exchange'>,
  { random, pause, onFailure }: Asking,
  signal: AbortSignal,
): Promise<number> {
  for (let failures = 1; ; failures++) {
    const minor = await serverMinor(transport, signal);
    if (typeof minor === 'number') {
      return minor;
    }
    signal.throwIfAborted();
    onFailure(minor.unknown);
    await pause(backOffDelayMs(ASK_AGAIN, failures, random), signal);
  }
}

async function serverMinor(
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
    : { unknown: `/version answers ${answer.status} with no version of Kubernetes 1.x` };
}
