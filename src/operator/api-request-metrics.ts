import type { ApiTransport } from '../adapters/kube/api-transport.ts';
import { pluralInPath } from '../adapters/kube/resource-type.ts';
import type { OperatorMetrics } from './operator-metrics.ts';

/** Wraps a transport so that every request to the Kubernetes API is counted. */
export function withCallMetrics(transport: ApiTransport, metrics: OperatorMetrics): ApiTransport {
  return {
    ...transport,
    exchange: async (request, signal) => {
      const answer = await transport.exchange(request, signal);
      const outcome = answer.kind === 'answered' ? String(answer.status) : 'unknown';
      metrics.apiCalls.inc({ resource: resourceOf(request), verb: request.method, outcome });
      return answer;
    },
    stream: async (request, signal) => {
      const answer = await transport.stream(request, signal);
      metrics.apiCalls.inc({ resource: resourceOf(request), verb: 'WATCH', outcome: answer.kind });
      return answer;
    },
  };
}

function resourceOf({ path }: { readonly path: string }): string {
  return pluralInPath(path) ?? '';
}
