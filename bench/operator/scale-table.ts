import type { Paint } from '../../src/runtime/terminal/text-colors.ts';
import { describeMachine, formatVerdict, renderTable } from '../harness/report.ts';
import type { Machine } from '../harness/runner.ts';
import { round } from '../harness/statistics.ts';
import { compareGrowth } from './compare-growth.ts';
import type { ScaleFigures } from './measure-scale.ts';

type Row = {
  readonly name: string;
  readonly show: (figures: ScaleFigures) => string;
  readonly target?: { readonly text: string; readonly isMet: (figures: ScaleFigures) => boolean };
};

/** The targets for many clusters and for few clusters. */
const MANY = { clusters: 1_000, residentMB: 300, cpuPercent: 5 };
const FEW = { clusters: 5, residentMB: 100 };
const QUIET_CALLS_PER_SECOND = 1;
const DETECTION_SECONDS = 10;
/**
 * An idle operator repeats its work at this interval. A shorter measurement misses the checks of the Secrets in a small
 * fleet, whose clusters are all new, but not in a large fleet, which takes longer to create.
 */
const IDLE_CYCLE_SECONDS = 600;

const multipleOfMany = (clusters: number): number => Math.max(1, clusters / MANY.clusters);

const ROWS: readonly Row[] = [
  { name: 'time until all clusters are ready, s', show: ({ allRightSeconds }) => fixed(allRightSeconds) },
  {
    name: 'time from creation to ready, per cluster, s',
    show: ({ rightSeconds: { median, p99 } }) => `${fixed(median)} / ${fixed(p99)}`,
  },
  {
    name: 'reconcile duration, ms',
    show: ({ created: { passMs } }) => `${fixed(passMs.p50)} / ${fixed(passMs.p99)}`,
  },
  {
    name: 'clusters with a Running Event',
    show: ({ runningTold }) => String(runningTold),
    target: { text: 'all', isMet: ({ runningTold, clusters }) => runningTold === clusters },
  },
  {
    name: 'reconciles per cluster',
    show: ({ created, clusters }) => fixed(created.reconciles / clusters),
  },
  { name: 'API calls per cluster', show: ({ created, clusters }) => fixed(created.apiCalls / clusters) },
  {
    name: 'CPU time per cluster, ms',
    show: (all) => fixed((all.created.cpuSeconds * 1_000) / all.clusters),
  },
  { name: 'resident memory without clusters, MB', show: ({ residentMBEmpty }) => fixed(residentMBEmpty) },
  {
    name: 'resident memory, MB',
    show: ({ quiet }) => fixed(quiet.residentMB),
    target: {
      text: `≤ ${FEW.residentMB} with ${FEW.clusters} clusters, < ${MANY.residentMB} per ${MANY.clusters}`,
      isMet: ({ quiet, clusters }) =>
        quiet.residentMB <
        (clusters <= FEW.clusters ? FEW.residentMB : MANY.residentMB * multipleOfMany(clusters)),
    },
  },
  {
    name: 'API calls per second when idle',
    show: ({ quiet: { callsPerSecond } }) => fixed(callsPerSecond),
    target: {
      text: `< ${QUIET_CALLS_PER_SECOND}`,
      isMet: ({ quiet }) => quiet.callsPerSecond < QUIET_CALLS_PER_SECOND,
    },
  },
  {
    name: 'CPU when idle, % of one core',
    show: ({ quiet: { cpuPercent } }) => fixed(cpuPercent),
    target: {
      text: `≤ ${MANY.cpuPercent} per ${MANY.clusters} clusters`,
      isMet: ({ quiet, clusters }) => quiet.cpuPercent <= MANY.cpuPercent * multipleOfMany(clusters),
    },
  },
  {
    name: 'reconciles per cluster when idle',
    show: ({ quiet, clusters }) => fixed(quiet.reconciles / clusters),
  },
  { name: 'CPU time per scrape of the metrics, ms', show: ({ quiet }) => fixed(quiet.scrapeMs) },
  {
    name: 'time from an edit to its status update, s',
    show: ({ editSeconds: { median, p99 } }) => `${fixed(median)} / ${fixed(p99)}`,
  },
  {
    name: 'restart: time until all are reconciled, s',
    show: ({ restarted }) => fixed(restarted.passedSeconds),
  },
  { name: 'restart: time until all are ready, s', show: ({ restarted }) => fixed(restarted.allRightSeconds) },
  {
    name: 'restart: API calls per cluster',
    show: ({ restarted, clusters }) => fixed(restarted.apiCalls / clusters),
  },
  { name: 'restart: resident memory, MB', show: ({ restarted }) => fixed(restarted.residentMB) },
  detectionRow('restart', ({ restarted }) => restarted.detectedSeconds),
  detectionRow('mass rollout', ({ detectedInRolloutSeconds }) => detectedInRolloutSeconds),
];

function detectionRow(during: string, secondsOf: (figures: ScaleFigures) => number): Row {
  return {
    name: `${during}: time until a failure is in the status, s`,
    show: (figures) => fixed(secondsOf(figures)),
    target: { text: `≤ ${DETECTION_SECONDS}`, isMet: (figures) => secondsOf(figures) <= DETECTION_SECONDS },
  };
}

/** Returns a table with a column for each number of clusters. The text ends with a newline. */
export function renderScale(measured: readonly ScaleFigures[], machine: Machine, paint: Paint): string {
  const head = [
    'three-member clusters',
    ...measured.map(({ clusters, isBaseline }) => `${clusters}${isBaseline ? ', baseline' : ''}`),
    'target',
  ];
  const rows = ROWS.map(({ name, show, target }) => [
    name,
    ...measured.map((each) =>
      target === undefined ? show(each) : `${show(each)} ${formatVerdict(target.isMet(each), paint)}`,
    ),
    target?.text ?? '',
  ]);
  const note =
    'A pair of values is median / 99th percentile. Other load on the machine makes the results worse.';
  return `${describeMachine(machine)}.\n${renderTable(head, rows, paint, 1)}\n${note}\n${renderGrowth(measured, paint)}`;
}

function renderGrowth(measured: readonly ScaleFigures[], paint: Paint): string {
  const rows = compareGrowth(measured).map(({ name, ratio, ratioMax }) => [
    name,
    ratio === undefined
      ? 'too small to measure'
      : `${fixed(ratio)}× ${formatVerdict(ratio <= ratioMax, paint)}`,
    `≤ ${round(ratioMax)}×`,
  ]);
  const warning = measured.some(({ quiet }) => quiet.seconds % IDLE_CYCLE_SECONDS !== 0)
    ? `The idle ratio compares the same work only with --quiet-seconds ${IDLE_CYCLE_SECONDS}.\n`
    : '';
  return rows.length === 0
    ? ''
    : `\n${renderTable(['growth of the cost', 'ratio', 'target'], rows, paint, 1)}\n${warning}`;
}

function fixed(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}
