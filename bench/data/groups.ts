/** The groups of the data benchmark, with their figures and targets. */
import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { buildFigure, type Comparison, withSpeedRatio } from '../harness/figure.ts';
import type { FigureGroup } from '../harness/groups.ts';
import { formatSeconds } from '../harness/report.ts';
import { samplesOf } from '../harness/sample.ts';
import { createSeries, type RunContext, runRounds, side } from '../harness/series.ts';
import { allAtMost, relativeTarget, timesBaseline } from '../harness/target.ts';
import type { DataEnvironment } from './environment.ts';
import { measureArchive } from './measure-archive.ts';
import { backUp, measureLatencyDuringBackup, run, saveAndUpload } from './measure-backup.ts';
import { restoreAndServe, restoreWithEtcdutl } from './measure-restore.ts';

/** The groups, in the order in which they are measured. */
export const DATA_GROUPS = {
  backup: measureBackupGroup,
  latency: measureLatencyGroup,
  archive: measureArchiveGroup,
};

/** Stops a backup or restore that hangs. */
const RUN_MS_MAX = 3_600_000;

const SPEED_TARGET = relativeTarget('≥ 0.8× baseline speed', (median, baseline) => baseline / median >= 0.8);
const RATE_TARGET = relativeTarget('≥ 0.95× baseline', (median, baseline) => median >= 0.95 * baseline);

type Timed = { readonly ms: number };

async function measureBackupGroup(environment: DataEnvironment, context: RunContext): Promise<FigureGroup> {
  using directory = mkdtempDisposableSync(join(environment.folder, 'reference-'));
  const snapshot = join(directory.path, 'reference.db');
  const endpoint = environment.clientUrls[0] ?? '';
  await run(
    environment.programs.etcdctl,
    ['--endpoints', endpoint, 'snapshot', 'save', snapshot],
    context.signal,
  );
  const backups = createSeries({
    name: 'backup',
    // The unencrypted backup comes last, because the restore reads the newest backup and has no key.
    sides: {
      packed: side('compressed and encrypted', RUN_MS_MAX, (signal) => backUp(environment, true, signal)),
      floor: side('etcdctl', RUN_MS_MAX, (signal) => saveAndUpload(environment, signal)),
      product: side('quorate', RUN_MS_MAX, (signal) => backUp(environment, false, signal)),
    },
    format: ({ ms }) => formatSeconds(ms),
  });
  const restores = createSeries({
    name: 'restore',
    sides: {
      product: side<Timed>('quorate', RUN_MS_MAX, (signal) => restoreAndServe(environment, signal)),
      floor: side('etcdutl', RUN_MS_MAX, (signal) => restoreWithEtcdutl(environment, snapshot, signal)),
    },
    format: ({ ms }) => formatSeconds(ms),
  });
  await runRounds(context, [backups, restores]);
  const { packed, floor, product } = backups.samples;
  const seconds = ({ ms }: Timed): number => ms / 1_000;
  const allBackups = { product: [...product, ...packed] };
  return {
    title: 'Backup and restore',
    notes: [
      'The backup baseline is `etcdctl snapshot save` and an upload that is not read back. Backup ratios compare speeds, so higher is better.',
      'The restore baseline is `etcdutl snapshot restore` of a local file.',
    ],
    floorName: "etcd's tools",
    figures: [
      withSpeedRatio(
        buildFigure('backup, stored and read back', 's', { product, floor }, seconds, SPEED_TARGET),
      ),
      withSpeedRatio(
        buildFigure('backup, compressed and encrypted', 's', { product: packed, floor }, seconds),
      ),
      buildFigure('backup, peak memory', 'MB', allBackups, ({ peakMB }) => peakMB, allAtMost(128, 'MB')),
      buildFigure('restore, until the first write', 's', restores.samples, seconds, timesBaseline(1.3)),
    ],
  };
}

async function measureLatencyGroup(
  environment: DataEnvironment,
  { log, signal }: RunContext,
): Promise<FigureGroup> {
  log('measuring write latency during a backup');
  const { before, during } = await measureLatencyDuringBackup(environment, signal);
  const p90 = (values: readonly number[]): number =>
    values.toSorted((a, b) => a - b)[Math.floor(values.length * 0.9)] ?? Number.NaN;
  return {
    title: 'Client writes during a backup',
    notes: [],
    floorName: 'without a backup',
    figures: [
      buildFigure('write latency', 'ms', compare(during, before), Number, timesBaseline(1.1)),
      buildFigure('write latency, 90th percentile', 'ms', compare([during], [before]), p90),
    ],
  };
}

async function measureArchiveGroup(
  environment: DataEnvironment,
  { log, signal }: RunContext,
  seconds: number,
): Promise<FigureGroup> {
  log('measuring the archive');
  const archive = await measureArchive(environment, seconds, signal);
  const rates = compare(archive.with, archive.without);
  return {
    title: 'Continuous backup (archive)',
    notes: ['The baseline for the replay is sequential put calls.'],
    floorName: 'without an archive',
    figures: [
      buildFigure('write rate, 1,000 requested', 'per second', rates, (rate) => rate.perSecond, RATE_TARGET),
      buildFigure('etcd CPU time per write', 'µs', rates, (rate) => rate.etcdUsPerWrite),
      buildFigure('archive, peak memory', 'MB', { product: samplesOf([archive.peakMB]) }, Number),
      buildFigure('revisions replayed', 'per second', compare([archive.replayed], [archive.byCalls]), Number),
    ],
  };
}

function compare<T>(product: readonly T[], floor: readonly T[]): Comparison<T> {
  return { product: samplesOf(product), floor: samplesOf(floor) };
}
