/** The groups of the data benchmark, with their figures and targets. */

import { rmSync } from 'node:fs';
import { buildFigure, type Comparison, withSpeedRatio } from '../harness/figure.ts';
import type { FigureGroup } from '../harness/groups.ts';
import { formatSeconds } from '../harness/report.ts';
import { samplesOf } from '../harness/sample.ts';
import { createSeries, type RunContext, runRounds, runSeries, side } from '../harness/series.ts';
import { allAtMost, relativeTarget, shareOfBaseline, timesBaseline } from '../harness/target.ts';
import { measureAgeGroup, measureChurnGroup, measureLagGroup } from './continuous-groups.ts';
import type { DataEnvironment } from './environment.ts';
import { measureArchive } from './measure-archive.ts';
import {
  backUp,
  measureWriteLatency,
  occupyCpus,
  saveAndUpload,
  saveSnapshot,
  type WriteLatency,
} from './measure-backup.ts';
import { restoreAndServe, restoreWithEtcdutl } from './measure-restore.ts';
import { measureSegments } from './measure-segments.ts';
import { measureUsageGroup } from './measure-usage.ts';

/** The groups, in the order in which they are measured. */
export const DATA_GROUPS = {
  backup: measureBackupGroup,
  latency: measureLatencyGroup,
  archive: measureArchiveGroup,
  segments: measureSegmentsGroup,
  lag: measureLagGroup,
  churn: measureChurnGroup,
  age: measureAgeGroup,
  usage: measureUsageGroup,
};

/** The duration of each write rate measurement, the number of change segments to restore, and the age of a store. */
export type Amounts = { readonly seconds: number; readonly segments: number; readonly days: number };

/** Stops a backup or restore that hangs. */
const RUN_MS_MAX = 3_600_000;

const SPEED_TARGET = relativeTarget('≥ 0.8× baseline speed', (median, baseline) => baseline / median >= 0.8);

type Timed = { readonly ms: number };

async function measureBackupGroup(environment: DataEnvironment, context: RunContext): Promise<FigureGroup> {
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
      product: side('quorate', RUN_MS_MAX, (signal) => restoreAndServe(environment, signal)),
      floor: side('etcdutl', RUN_MS_MAX, (signal) => restoreWithEtcdutl(environment, signal)),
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
      'The restore baseline is a download and `etcdutl snapshot restore`. Unlike quorate, it does not compare the hash of the keys.',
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
      buildFigure(
        'restore, peak memory without etcdutl',
        'MB',
        { product: restores.samples.product },
        ({ peakMB }) => peakMB,
      ),
    ],
  };
}

async function measureLatencyGroup(environment: DataEnvironment, context: RunContext): Promise<FigureGroup> {
  const during = (label: string, disturb?: (signal: AbortSignal) => Promise<unknown>) =>
    side(label, RUN_MS_MAX, (signal) =>
      measureWriteLatency(environment, disturb && (() => disturb(signal)), signal),
    );
  const { floor, ...disturbed } = await runSeries(context, {
    name: 'write latency',
    sides: {
      floor: during('undisturbed'),
      'a backup': during('quorate', (signal) => backUp(environment, false, signal)),
      'etcdctl snapshot save': during('etcdctl', async (signal) =>
        rmSync(await saveSnapshot(environment, signal)),
      ),
      'etcdctl and an upload': during('etcdctl and upload', (signal) => saveAndUpload(environment, signal)),
      'busy CPUs': during('busy CPUs', occupyCpus),
    },
  });
  const quantile =
    (share: number) =>
    ({ latencies }: WriteLatency): number =>
      latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length * share)] ?? Number.NaN;
  return {
    title: 'Client writes during a backup',
    notes: [],
    floorName: 'undisturbed',
    figures: Object.entries(disturbed).flatMap(([name, product]) => [
      buildFigure(`${name}: median`, 'ms', { product, floor }, quantile(0.5)),
      buildFigure(
        `${name}: 90th percentile`,
        'ms',
        { product, floor },
        quantile(0.9),
        name === 'a backup' ? timesBaseline(3) : undefined,
      ),
      buildFigure(`${name}: CPU use`, '%', { product, floor }, ({ cpuShare }) => cpuShare * 100),
    ]),
  };
}

async function measureSegmentsGroup(
  environment: DataEnvironment,
  { log, signal }: RunContext,
  { segments }: Amounts,
): Promise<FigureGroup> {
  log(`storing and restoring ${segments} change segments`);
  const { tenth, all } = await measureSegments(environment, segments, signal);
  const runs = compare([all], [tenth]);
  return {
    title: `A restore that replays ${segments} change segments`,
    notes: ['Each segment has one revision.'],
    floorName: 'a tenth of the segments',
    figures: [
      buildFigure('restore', 's', runs, ({ ms }) => ms / 1_000, timesBaseline(10)),
      buildFigure('peak memory', 'MB', runs, ({ peakMB }) => peakMB),
    ],
  };
}

async function measureArchiveGroup(
  environment: DataEnvironment,
  { log, signal }: RunContext,
  { seconds }: Amounts,
): Promise<FigureGroup> {
  log('measuring the archive');
  const archive = await measureArchive(environment, seconds, signal);
  const rates = compare(archive.with, archive.without);
  return {
    title: 'Continuous backup (archive)',
    notes: ['The baseline for the replay is sequential put calls.'],
    floorName: 'without an archive',
    figures: [
      buildFigure(
        'write rate, 1,000 requested',
        'per second',
        rates,
        (rate) => rate.perSecond,
        shareOfBaseline(0.95),
      ),
      buildFigure('etcd CPU time per write', 'µs', rates, (rate) => rate.etcdUsPerWrite),
      buildFigure('archive, peak memory', 'MB', { product: samplesOf([archive.peakMB]) }, Number),
      buildFigure('revisions replayed', 'per second', compare([archive.replayed], [archive.byCalls]), Number),
    ],
  };
}

function compare<T>(product: readonly T[], floor: readonly T[]): Comparison<T> {
  return { product: samplesOf(product), floor: samplesOf(floor) };
}
