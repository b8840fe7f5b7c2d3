/** Measures the time from the start of an agent process to its first decision, on an otherwise idle machine. */
import { pause, signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { readProcessUsage } from '../harness/process-usage.ts';
import type { Sample } from '../harness/sample.ts';
import { type RunContext, runSeries, side } from '../harness/series.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import type { TraceEntry } from './cluster-trace.ts';
import { type QuorateCluster, startQuorateCluster } from './quorate-cluster.ts';

/** The median of fewer runs is unreliable. */
const RUNS_MIN = 10;

/** The pause before each run, in which the agent and etcd recover from the previous restart. */
const REST_MS = 500;

const TIMEOUT_MS = 20_000;

/** Restarts the agent immediately every time, so that the kubelet's backoff is not part of the measurement. */
const NO_BACKOFF = { firstMs: 0, maxMs: 0, resetAfterMs: 1 };

export type AgentStart = {
  readonly ms: number;
  /** CPU time until the first decision. Other load on the machine has little effect on this value. */
  readonly cpuMs: number;
};

/** Repeatedly kills the agent of an idle one-member cluster. */
export async function measureAgentStart(
  config: LocalBenchConfig,
  context: RunContext,
): Promise<readonly Sample<AgentStart>[]> {
  const { signal } = context;
  const runs = Math.max(RUNS_MIN, context.runs);
  const product = await startQuorateCluster(config, 1, signal, { backOff: NO_BACKOFF });
  try {
    await waitForDecision(product, isSettled, signalWithTimeout(signal, TIMEOUT_MS));
    const samples = await runSeries(
      { ...context, runs },
      {
        name: 'agent start',
        prepare: () => pause(REST_MS, signal),
        sides: { product: side('quorate', TIMEOUT_MS, (limitedSignal) => restart(product, limitedSignal)) },
        format: ({ ms }) => `${Math.round(ms)} ms`,
      },
    );
    return samples.product;
  } finally {
    await product.close();
  }
}

async function restart(product: QuorateCluster, signal: AbortSignal): Promise<AgentStart> {
  product.trace.begin();
  product.local.killContainer(0, 'agent', 'SIGKILL');
  const { process, decision } = await waitForDecision(product, () => true, signal);
  const { cpuMs } = readProcessUsage(process.pid);
  await waitForDecision(product, isSettled, signal);
  return { ms: decision.atMs - process.atMs, cpuMs };
}

type EntryOf<K extends TraceEntry['kind']> = Extract<TraceEntry, { readonly kind: K }>;

function isSettled({ decision }: EntryOf<'decision'>): boolean {
  return decision === 'settled';
}

/** Waits for the first decision of the current agent process that `matches`, and returns both trace entries. */
async function waitForDecision(
  { trace }: QuorateCluster,
  matches: (entry: EntryOf<'decision'>) => boolean,
  signal: AbortSignal,
): Promise<{ readonly process: EntryOf<'process'>; readonly decision: EntryOf<'decision'> }> {
  for (;;) {
    const process = trace.entries.findLast((entry) => entry.kind === 'process');
    const since = process === undefined ? [] : trace.entries.slice(trace.entries.indexOf(process));
    const decision = since.find((entry) => entry.kind === 'decision' && matches(entry));
    if (process !== undefined && decision?.kind === 'decision') {
      return { process, decision };
    }
    const seen = trace.entries.length;
    await trace.until(() => trace.entries.length !== seen, signal);
  }
}
