/** How long a new cluster takes until it has all its voters and has acknowledged a write. */

import { formatSeconds } from '../harness/report.ts';
import { type RunContext, runSeries, type SamplesBySide, side } from '../harness/series.ts';
import { type BareCluster, newBareCluster } from './bare-cluster.ts';
import { formSeeded, formStatic, untilWritten } from './bare-forming.ts';
import type { BenchGround } from './bench-ground.ts';
import { startProduct } from './product-cluster.ts';
import { untilListed } from './until-listed.ts';

/** Milliseconds from the start of the first process. Bare etcd is formed in both of the safe ways. */
export type FormingRuns = SamplesBySide<'product' | 'bareStatic' | 'bareSeeded', number>;

const SIZE = 3;

/** Many times what forming takes, 3.5's waits for its own rule included. */
const LIMIT_MS = 60_000;

export function measureForming(ground: BenchGround, context: RunContext): Promise<FormingRuns> {
  return runSeries(context, {
    name: 'form 3',
    sides: {
      product: side('quorate', LIMIT_MS, (signal) => formProduct(ground, signal)),
      bareStatic: side('bare etcd (static)', LIMIT_MS, (signal) => formBare(ground, formStatic, signal)),
      bareSeeded: side('bare etcd (seeded)', LIMIT_MS, (signal) => formBare(ground, formSeeded, signal)),
    },
    format: formatSeconds,
  });
}

async function formProduct(ground: BenchGround, signal: AbortSignal): Promise<number> {
  const product = await startProduct(ground, SIZE, signal);
  try {
    const { trace, access, local } = product;
    await trace.until(() => trace.calls > 0, signal);
    await product.untilListed({ size: SIZE, without: null }, 0, signal);
    await untilWritten({ access, names: local.template.names }, signal);
    const endedMs = performance.now();
    const begunMs = trace.entries.find((entry) => entry.kind === 'process')?.atMs;
    if (begunMs === undefined) {
      throw new Error('no agent was started');
    }
    return endedMs - begunMs;
  } finally {
    await product.close();
  }
}

async function formBare(
  ground: BenchGround,
  form: (cluster: BareCluster, size: number, signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<number> {
  const cluster = await newBareCluster(ground);
  try {
    const begunMs = performance.now();
    await form(cluster, SIZE, signal);
    const { access, names } = cluster;
    const wanted = { size: SIZE, without: null };
    await untilListed(access, names, wanted, 0, () => () => Promise.resolve(), signal);
    await untilWritten(cluster, signal);
    return performance.now() - begunMs;
  } finally {
    await cluster.close();
  }
}
