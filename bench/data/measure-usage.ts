/** Compares `kubectl etcd usage` with saving and checking a snapshot, on keys that share no prefix. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildFigure } from '../harness/figure.ts';
import type { FigureGroup } from '../harness/groups.ts';
import { formatSeconds } from '../harness/report.ts';
import { type RunContext, runSeries, side } from '../harness/series.ts';
import { allAtMost, timesBaseline } from '../harness/target.ts';
import { type DataEnvironment, startSingleMember } from './environment.ts';
import { run } from './measure-backup.ts';
import { type JobUsage, runJob } from './run-job.ts';

const KEYS = 1_000_000;
const KEYS_PER_TRANSACTION = 2_000;
const VALUE_BYTES = 100;
const RUN_MS_MAX = 600_000;
const ORDINAL = 9;

export async function measureUsageGroup(
  environment: DataEnvironment,
  context: RunContext,
): Promise<FigureGroup> {
  const { folder, clients, programs, program } = environment;
  const flags = { 'unsafe-no-fsync': true, 'max-txn-ops': KEYS_PER_TRANSACTION };
  await using member = await startSingleMember(environment, ORDINAL, join(folder, 'usage'), flags);
  context.log(`writing ${KEYS} keys`);
  const value = Buffer.alloc(VALUE_BYTES, 'v');
  for (let first = 0; first < KEYS; first += KEYS_PER_TRANSACTION) {
    const success = Array.from({ length: KEYS_PER_TRANSACTION }, (_, index) => ({
      request_put: { key: Buffer.from(`tenant-${first + index}/kind/namespace/name`), value },
    }));
    await clients.of(member.clientUrl).kv.txn({ success });
  }

  const file = join(folder, 'usage.db');
  const withEtcdTools = async (signal: AbortSignal): Promise<JobUsage> => {
    const startedMs = performance.now();
    await run(programs.etcdctl, ['--endpoints', member.clientUrl, 'snapshot', 'save', file], signal);
    await run(programs.etcdutl, ['snapshot', 'status', file], signal);
    return { ms: performance.now() - startedMs, peakMB: 0 };
  };
  const fresh = (measure: (signal: AbortSignal) => Promise<JobUsage>) => (signal: AbortSignal) =>
    measure(signal).finally(() => rmSync(file, { force: true }));
  const config = {
    work: 'usage',
    store: { kind: 'folder', folder },
    clientUrls: [member.clientUrl],
    file,
  } as const;
  const samples = await runSeries(context, {
    name: 'usage',
    sides: {
      floor: side('etcdctl and etcdutl', RUN_MS_MAX, fresh(withEtcdTools)),
      product: side(
        'quorate',
        RUN_MS_MAX,
        fresh((signal) => runJob(program, config, signal)),
      ),
    },
    format: ({ ms }) => formatSeconds(ms),
  });

  return {
    title: `Usage of ${KEYS} keys without a common prefix`,
    notes: [
      'The baseline is `etcdctl snapshot save` and `etcdutl snapshot status`. The start of the temporary Pod is not included.',
    ],
    floorName: "etcd's tools",
    figures: [
      buildFigure('snapshot and report', 's', samples, ({ ms }) => ms / 1_000, timesBaseline(2)),
      buildFigure(
        'peak memory',
        'MB',
        { product: samples.product },
        ({ peakMB }) => peakMB,
        allAtMost(256, 'MB'),
      ),
    ],
  };
}
