import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Batch, SeedResult } from './stage-thread.ts';

export async function runBatch(batch: Batch): Promise<readonly SeedResult[]> {
  const thread = new Worker(new URL('./stage-thread.ts', import.meta.url), { workerData: batch });
  try {
    return (await once(thread, 'message'))[0];
  } finally {
    await thread.terminate();
  }
}

export function violationsIn(results: readonly SeedResult[], replay = 'operator/replay.ts'): string[] {
  return results.flatMap(({ seed, violation }) =>
    violation === undefined ? [] : [`${violation.message}\nReplay: node test/simulation/${replay} ${seed}`],
  );
}
