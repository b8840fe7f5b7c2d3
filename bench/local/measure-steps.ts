/** Runs the same steps on quorate and on bare etcd in turn, so that both see the same machine load. */
import { formatSeconds } from '../harness/report.ts';
import { createSeries, type RunContext, runRounds, type SamplesBySide } from '../harness/series.ts';
import { openBareTestCluster } from './bare-test-cluster.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import type { BenchStep } from './bench-step.ts';
import { openQuorateTestCluster } from './quorate-test-cluster.ts';
import { SETTLE_MS, type StepResult, StepRunner } from './step-runner.ts';

/** All runs of one step, on quorate (`product`) and on bare etcd (`floor`). */
export type StepRuns = SamplesBySide<'product' | 'floor', StepResult> & { readonly step: BenchStep };

type StepRunners = { readonly product: StepRunner; readonly bare: StepRunner };

/** Returns step runners that start real clusters. */
export function createStepRunners(config: LocalBenchConfig): StepRunners {
  return {
    product: new StepRunner((size, signal) => openQuorateTestCluster(config, size, signal), SETTLE_MS),
    bare: new StepRunner((size, signal) => openBareTestCluster(config, size, signal), SETTLE_MS),
  };
}

/** Runs all `steps` in each round, then closes both clusters. While one cluster is measured, the other is idle. */
export async function measureSteps(
  { product, bare }: StepRunners,
  steps: readonly BenchStep[],
  context: RunContext,
): Promise<readonly StepRuns[]> {
  const series = steps.map((step) => ({
    step,
    ...createSeries({
      name: step.name,
      prepare: (signal) => Promise.all([product.prepare(step, signal), bare.prepare(step, signal)]),
      sides: {
        product: { label: 'quorate', run: (signal) => product.run(step, signal) },
        floor: { label: 'bare etcd', run: (signal) => bare.run(step, signal) },
      },
      format: ({ ms, gapMs }: StepResult) => `${formatSeconds(ms)} (gap ${Math.round(gapMs)} ms)`,
    }),
  }));
  try {
    await runRounds(context, series);
  } finally {
    await Promise.all([product.close(), bare.close()]);
  }
  return series.map(({ step, samples }) => ({ step, ...samples }));
}
