/** The groups of the data benchmark that put continuous backup under load, churn and age. */

import { buildFigure } from '../harness/figure.ts';
import type { FigureGroup } from '../harness/groups.ts';
import { formatSeconds } from '../harness/report.ts';
import { samplesOf } from '../harness/sample.ts';
import { type RunContext, runSeries, side } from '../harness/series.ts';
import { allAtMost, timesBaseline } from '../harness/target.ts';
import type { DataEnvironment } from './environment.ts';
import { MAX_LAG_MS } from './job-program.ts';
import { ageStore } from './measure-age.ts';
import { CHURN_QUOTA_BYTES, churn } from './measure-churn.ts';
import { BACKLOG_MAX_LAG_MS, measureLag } from './measure-lag.ts';
import type { JobUsage } from './run-job.ts';

const RUN_MS_MAX = 600_000;
/** The default memory limit of a backup Job. */
const MEMORY_TARGET = allAtMost(268, 'MB');
/** The files that fit on the smallest volume for that quota. */
const DISK_TARGET = allAtMost(Math.round((2 * CHURN_QUOTA_BYTES + 400e6) / 1e6), 'MB');

const seconds = ({ ms }: JobUsage): number => ms / 1_000;
const memory = ({ peakMB }: JobUsage): number => peakMB;
const format = ({ ms }: JobUsage): string => formatSeconds(ms);
const once = <T>(value: T) => ({ product: samplesOf([value]) });

export async function measureLagGroup(
  environment: DataEnvironment,
  { log, signal }: RunContext,
  amounts: { readonly seconds: number },
): Promise<FigureGroup> {
  log('measuring the lag of the archive');
  const { worstLossMs, longestPauseMs, writesPerSecond } = await measureLag(
    environment,
    amounts.seconds,
    signal,
  );
  return {
    title: 'Continuous backup of 1,000 writes per second on 10,000 leases',
    notes: [
      'The loss is the worst over all instants at which the cluster and the archive could have been killed.',
    ],
    floorName: 'none',
    figures: [
      buildFigure('write rate', 'per second', once(writesPerSecond), Number),
      buildFigure(
        'lost writes, default maxLag',
        'ms',
        once(worstLossMs),
        Number,
        allAtMost(MAX_LAG_MS, 'ms'),
      ),
      buildFigure(
        'time between segments with a backlog, maxLag 1 s',
        'ms',
        once(longestPauseMs),
        Number,
        allAtMost(BACKLOG_MAX_LAG_MS, 'ms'),
      ),
    ],
  };
}

export async function measureChurnGroup(
  environment: DataEnvironment,
  context: RunContext,
): Promise<FigureGroup> {
  context.log('writing ten times the quota');
  const { archivePeakMB, snapshotMB, ...restores } = await churn(environment, context.signal);
  const { floor, latest, earlier } = await runSeries(context, {
    name: 'restore after churn',
    sides: {
      floor: side('snapshot alone', RUN_MS_MAX, restores.snapshot),
      latest: side('latest', RUN_MS_MAX, restores.latest),
      earlier: side('before the snapshot', RUN_MS_MAX, restores.earlier),
    },
    format,
  });
  return {
    title: 'A restore after changes of ten times the quota',
    notes: [
      'The database has about 100 MB, and the quota is 256Mi. The time ends with the first accepted write.',
    ],
    floorName: 'the snapshot alone',
    figures: [
      buildFigure(
        'restore of the latest revision',
        's',
        { product: latest, floor },
        seconds,
        timesBaseline(3),
      ),
      buildFigure(
        'restore of the revision before the snapshot',
        's',
        { product: earlier, floor },
        seconds,
        timesBaseline(3),
      ),
      buildFigure('newest snapshot', 'MB', once(snapshotMB), Number),
      buildFigure('work volume', 'MB', { product: earlier, floor }, ({ diskMB }) => diskMB, DISK_TARGET),
      buildFigure('restore, peak memory', 'MB', { product: earlier, floor }, memory),
      buildFigure('archive, peak memory', 'MB', once(archivePeakMB), Number, MEMORY_TARGET),
    ],
  };
}

export async function measureAgeGroup(
  environment: DataEnvironment,
  context: RunContext,
  { days }: { readonly days: number },
): Promise<FigureGroup> {
  context.log(`writing the objects of one day and of ${days} days`);
  await using young = await ageStore(environment, 1, 0, context.signal);
  await using old = await ageStore(environment, days, 1, context.signal);
  const figures = [];
  for (const name of ['listing', 'retention', 'restore', 'backup'] as const) {
    const runs = await runSeries(context, {
      name,
      sides: {
        floor: side('one day', RUN_MS_MAX, young.jobs[name]),
        product: side(`${days} days`, RUN_MS_MAX, old.jobs[name]),
      },
      format,
    });
    figures.push(
      buildFigure(name, 's', runs, seconds, timesBaseline(2)),
      buildFigure(`${name}, peak memory`, 'MB', runs, memory, MEMORY_TARGET),
    );
  }
  return {
    title: `A store with ${days} days of steady writes`,
    notes: [
      'The first retention run lists all segments and writes the index, which an archive would have kept current.',
    ],
    floorName: 'one day',
    figures: [
      ...figures,
      buildFigure('first retention run', 's', once(old.indexing), seconds),
      buildFigure('first retention run, peak memory', 'MB', once(old.indexing), memory, MEMORY_TARGET),
    ],
  };
}
