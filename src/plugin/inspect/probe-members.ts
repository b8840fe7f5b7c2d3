/** Probes the readiness of each member through the API server's Pod proxy. This works without an operator. */
import { PORTS } from '../../resources/ports.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import type { InspectedPod } from './observed-cluster-state.ts';

/** An agent responds within two seconds, even without a quorum. */
const PROBE_MS_MAX = 4_000;
const BODY_BYTES_MAX = 16 * 1024;

/** Returns whether each responding member is serving. RBAC, a NetworkPolicy or a lost node may prevent a response. */
export async function probeMembers(
  { transport, namespace }: Access,
  pods: readonly InspectedPod[],
  signal: AbortSignal,
): Promise<Readonly<Record<string, boolean>>> {
  const probes = pods
    .filter(({ podIP, isNodeLost }) => podIP !== undefined && !isNodeLost)
    .map(async ({ name }) => {
      const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${name}:${PORTS.agent}/proxy/readyz`;
      const request = { method: 'GET', path, timeoutMs: PROBE_MS_MAX, bodyBytesMax: BODY_BYTES_MAX } as const;
      const response = await transport.exchange(request, signal);
      // The API server reports its own errors as JSON, and an agent responds in plain text.
      const isFromAgent =
        response.kind !== 'unknown' && [200, 503].includes(response.status) && !response.body.startsWith('{');
      return isFromAgent ? [[name, response.status === 200] as const] : [];
    });
  return Object.fromEntries((await Promise.all(probes)).flat());
}
