/** Measures the time until a new cluster has all its voters and has acknowledged a write. */

import { formatSeconds } from '../harness/report.ts';
import { type RunContext, runSeries, type SamplesBySide, side } from '../harness/series.ts';
import { type BareCluster, newBareCluster } from './bare-cluster.ts';
import { formSeeded, formStatic, waitForFirstWrite } from './bare-forming.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { waitForDesiredMemberList } from './member-list.ts';
import { startQuorateCluster } from './quorate-cluster.ts';

/** Milliseconds from the start of the first process. Bare etcd is formed in both of the safe ways. */
export type FormingRuns = SamplesBySide<'product' | 'bareStatic' | 'bareSeeded', number>;

const SIZE = 3;

/** Far longer than forming takes, even with the delays that etcd 3.5 imposes on membership changes. */
const TIMEOUT_MS = 60_000;

export function measureForming(config: LocalBenchConfig, context: RunContext): Promise<FormingRuns> {
  return runSeries(context, {
    name: 'form 3',
    sides: {
      product: side('quorate', TIMEOUT_MS, (signal) => formQuorate(config, signal)),
      bareStatic: side('bare etcd (static)', TIMEOUT_MS, (signal) => formBare(config, formStatic, signal)),
      bareSeeded: side('bare etcd (seeded)', TIMEOUT_MS, (signal) => formBare(config, formSeeded, signal)),
    },
    format: formatSeconds,
  });
}

async function formQuorate(config: LocalBenchConfig, signal: AbortSignal): Promise<number> {
  const product = await startQuorateCluster(config, SIZE, signal);
  try {
    const { trace, access, local } = product;
    await trace.until(() => trace.calls > 0, signal);
    await product.waitForMembers({ size: SIZE, without: null }, 0, signal);
    await waitForFirstWrite({ access, names: local.template.names }, signal);
    const endedMs = performance.now();
    const startedMs = trace.entries.find((entry) => entry.kind === 'process')?.atMs;
    if (startedMs === undefined) {
      throw new Error('no agent was started');
    }
    return endedMs - startedMs;
  } finally {
    await product.close();
  }
}

async function formBare(
  config: LocalBenchConfig,
  form: (cluster: BareCluster, size: number, signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<number> {
  const cluster = await newBareCluster(config);
  try {
    const startedMs = performance.now();
    await form(cluster, SIZE, signal);
    const { access, names } = cluster;
    const desired = { size: SIZE, without: null };
    await waitForDesiredMemberList(access, names, desired, 0, () => () => Promise.resolve(), signal);
    await waitForFirstWrite(cluster, signal);
    return performance.now() - startedMs;
  } finally {
    await cluster.close();
  }
}
