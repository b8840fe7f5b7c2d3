import * as v from 'valibot';
import { pause } from '../../src/runtime/abort-signals.ts';
import type { ClusterAccess } from '../../test/e2e/support/cluster-access.ts';
import type { Kubectl } from '../../test/e2e/support/kubectl.ts';
import { sumMetric } from '../harness/metrics.ts';

export type OperatorCost = {
  readonly residentBytes: number;
  /** Kubernetes API calls in one idle minute. Restarted watches are included; Lease calls are not. */
  readonly apiCalls: number;
  /** Lease renewals in that minute. */
  readonly leaseCalls: number;
  /** The fraction of one CPU used in that minute. */
  readonly cpuShare: number;
};

const SELECTOR = 'app.kubernetes.io/component=operator';
const METRICS_PORT = 8080;
const API_CALLS = 'quorate_operator_api_calls_total';
const IDLE_MS = 60_000;

const podsSchema = v.object({ items: v.array(v.object({ metadata: v.object({ name: v.string() }) })) });

/** Measures the idle operator for one minute. `kubectl` must use the operator's namespace. */
export async function measureOperator(
  access: ClusterAccess,
  kubectl: Kubectl,
  namespace: string,
  signal: AbortSignal,
): Promise<OperatorCost> {
  const list = await kubectl.must(['get', 'pods', '-l', SELECTOR, '-o', 'json']);
  const pod = v.parse(podsSchema, JSON.parse(list)).items[0]?.metadata.name ?? '';
  const read = async (): Promise<Metrics> => {
    const reply = await access.askPod(
      { namespace, pod, port: METRICS_PORT },
      { method: 'GET', path: '/metrics' },
      signal,
    );
    if (reply.kind !== 'answered' || reply.status !== 200) {
      throw new Error(`failed to read the operator's metrics: ${JSON.stringify(reply)}`);
    }
    return parseMetrics(reply.body);
  };
  const before = await read();
  await pause(IDLE_MS, signal);
  const after = await read();
  return {
    residentBytes: after.residentBytes,
    apiCalls: after.apiCalls - before.apiCalls,
    leaseCalls: after.leaseCalls - before.leaseCalls,
    cpuShare: (after.cpuSeconds - before.cpuSeconds) / (IDLE_MS / 1_000),
  };
}

type Metrics = {
  readonly residentBytes: number;
  readonly apiCalls: number;
  readonly leaseCalls: number;
  readonly cpuSeconds: number;
};

function parseMetrics(exposition: string): Metrics {
  const leaseCalls = sumMetric(exposition, API_CALLS, /resource="leases"/);
  return {
    residentBytes: sumMetric(exposition, 'process_resident_memory_bytes'),
    apiCalls: sumMetric(exposition, API_CALLS) - leaseCalls,
    leaseCalls,
    cpuSeconds: sumMetric(exposition, 'process_cpu_seconds_total'),
  };
}
