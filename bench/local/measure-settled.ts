/** Measures the memory, CPU and Kubernetes API calls of the agents in an idle three-member cluster. */
import { pause, signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { createHttpClient, type HttpClient } from '../../src/runtime/http-client.ts';
import { sumMetric } from '../harness/metrics.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { type ProcessUsage, readProcessUsage } from '../harness/process-usage.ts';
import type { Sample } from '../harness/sample.ts';
import { type RunContext, runSeries, side } from '../harness/series.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { waitForLeaderAmong } from './leadership.ts';
import { type QuorateCluster, startQuorateCluster } from './quorate-cluster.ts';

/** The resource usage of one agent. */
export type AgentCost = {
  readonly isLeader: boolean;
  readonly residentMb: number;
  /** Resident memory according to the agent's own metric. */
  readonly reportedMb: number;
  readonly proportionalMb: number | null;
  /** Percentage of one core, averaged over the measurement window. */
  readonly cpuPercent: number;
  /** Calls during the measurement window. */
  readonly apiCalls: number;
};

const SIZE = 3;

/** Longer than the work that follows a join, such as comparing hashes. */
const SETTLE_MS = 20_000;

const WINDOW_MS = 60_000;

const TIMEOUT_MS = 120_000;

/** Measures once. No client writes, and the agents receive requests only at the start and end of the window. */
export async function measureSettled(
  config: LocalBenchConfig,
  context: RunContext,
): Promise<readonly Sample<readonly AgentCost[]>[]> {
  const product = side('quorate', TIMEOUT_MS, async (signal) => {
    const cluster = await startQuorateCluster(config, SIZE, signal);
    const http = createHttpClient();
    try {
      return await measureCosts(cluster, http, config, signal);
    } finally {
      await http.close();
      await cluster.close();
    }
  });
  return (await runSeries({ ...context, runs: 1 }, { name: 'settled', sides: { product } })).product;
}

async function measureCosts(
  product: QuorateCluster,
  http: HttpClient,
  config: LocalBenchConfig,
  signal: AbortSignal,
): Promise<readonly AgentCost[]> {
  const { local, access } = product;
  const { names } = local.template;
  await product.trace.until(() => product.trace.calls > 0, signal);
  await product.waitForMembers({ size: SIZE, without: null }, 0, signal);
  config.log(`settled: waiting ${SETTLE_MS / 1000} s, then measuring for ${WINDOW_MS / 1000} s`);
  await pause(SETTLE_MS, signal);
  const before = await Promise.all((await agentsOf(product)).map((agent) => readAgent(agent, http, signal)));
  await pause(WINDOW_MS, signal);
  const after = await Promise.all((await agentsOf(product)).map((agent) => readAgent(agent, http, signal)));
  await product.waitForMembers({ size: SIZE, without: null }, 0, signal);
  const leader = await waitForLeaderAmong({ names, access }, ordinalsBelow(SIZE), signal);
  return after.map((end, ordinal) => costBetween(before[ordinal], end, ordinal === leader));
}

type Agent = { readonly url: string; readonly pid: number };

async function agentsOf({ local }: QuorateCluster): Promise<readonly Agent[]> {
  const { members } = await local.snapshot();
  return members.map(({ name, agentUrl, agent }) => {
    if (agent.pid === null) {
      throw new Error(`the agent of ${name} is not running`);
    }
    return { url: agentUrl, pid: agent.pid };
  });
}

export type AgentReading = {
  readonly pid: number;
  readonly atMs: number;
  readonly usage: ProcessUsage;
  readonly reportedBytes: number;
  readonly apiCalls: number;
};

const METRICS_TIMEOUT_MS = 2_000;

/** Reads /proc before it requests the metrics, so that only the first of the two requests falls in the window. */
async function readAgent({ url, pid }: Agent, http: HttpClient, signal: AbortSignal): Promise<AgentReading> {
  const usage = readProcessUsage(pid);
  const atMs = performance.now();
  const answer = await http.send(
    { url: `${url}/metrics`, timeoutMs: METRICS_TIMEOUT_MS },
    signalWithTimeout(signal, METRICS_TIMEOUT_MS),
  );
  if (answer.kind !== 'answered' || answer.status !== 200) {
    throw new Error(`failed to read ${url}/metrics`);
  }
  return {
    pid,
    atMs,
    usage,
    reportedBytes: sumMetric(answer.body, 'process_resident_memory_bytes'),
    apiCalls: sumMetric(answer.body, 'quorate_agent_api_calls_total'),
  };
}

const BYTES_PER_MB = 1_000_000;

/**
 * Returns an agent's usage between two readings. Memory is taken from the second reading.
 *
 * @throws Error if the readings are from different processes
 */
export function costBetween(
  before: AgentReading | undefined,
  after: AgentReading,
  isLeader: boolean,
): AgentCost {
  if (before?.pid !== after.pid) {
    throw new Error(`the agent restarted during the measurement (new PID ${after.pid})`);
  }
  const { proportionalBytes } = after.usage;
  return {
    isLeader,
    residentMb: after.usage.residentBytes / BYTES_PER_MB,
    reportedMb: after.reportedBytes / BYTES_PER_MB,
    proportionalMb: proportionalBytes === null ? null : proportionalBytes / BYTES_PER_MB,
    cpuPercent: (100 * (after.usage.cpuMs - before.usage.cpuMs)) / (after.atMs - before.atMs),
    apiCalls: after.apiCalls - before.apiCalls,
  };
}
