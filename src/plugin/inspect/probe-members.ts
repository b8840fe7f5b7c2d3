/** Probes the readiness of each member through the API server's Pod proxy. This works without an operator. */
import type { ApiRequest, ApiResponse } from '../../adapters/kube/api-transport.ts';
import { PORTS } from '../../resources/ports.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import type { InspectedPod } from './observed-cluster-state.ts';

/** An agent responds within two seconds, even without a quorum. */
const PROBE_LIMITS = { timeoutMs: 4_000, bodyBytesMax: 16 * 1024 };

/** Returns whether each responding member is serving. RBAC, a NetworkPolicy or a lost node may prevent a response. */
export async function probeMembers(
  access: Access,
  pods: readonly InspectedPod[],
  signal: AbortSignal,
): Promise<Readonly<Record<string, boolean>>> {
  const probes = pods
    .filter(({ podIP, isNodeLost }) => podIP !== undefined && !isNodeLost)
    .map(async (pod) => {
      const response = await getFromAgent(access, pod, '/readyz', PROBE_LIMITS, signal);
      // The API server reports its own errors as JSON, and an agent responds in plain text.
      const isFromAgent =
        response.kind !== 'unknown' && [200, 503].includes(response.status) && !response.body.startsWith('{');
      return isFromAgent ? [[pod.name, response.status === 200] as const] : [];
    });
  return Object.fromEntries((await Promise.all(probes)).flat());
}

/** Requests an endpoint of an agent through the API server's Pod proxy. */
export function getFromAgent(
  { transport, namespace }: Access,
  { name }: InspectedPod,
  endpoint: string,
  limits: Pick<ApiRequest, 'timeoutMs' | 'bodyBytesMax'>,
  signal: AbortSignal,
): Promise<ApiResponse> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${name}:${PORTS.agent}/proxy${endpoint}`;
  return transport.exchange({ method: 'GET', path, ...limits }, signal);
}
