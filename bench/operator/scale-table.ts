import type { Paint } from '../../src/runtime/terminal/paint.ts';
import { describeMachine, formatVerdict, renderTable } from '../harness/report.ts';
import type { Machine } from '../harness/runner.ts';
import type { ScaleFigures } from './measure-scale.ts';

/** A line of the table, and what is aimed at. */
type Row = {
  readonly name: string;
  readonly show: (figures: ScaleFigures) => string;
  readonly goal?: { readonly text: string; readonly isMet: (figures: ScaleFigures) => boolean };
};

/** Bounds of issue 4: many clusters, and few. */
const MANY = { clusters: 1_000, residentMB: 300 };
const FEW = { clusters: 5, residentMB: 100 };
const QUIET_CALLS_PER_SECOND = 1;

const ROWS: readonly Row[] = [
  { name: 'all right after, s', show: ({ allRightSeconds }) => fixed(allRightSeconds) },
  {
    name: 'one cluster, from its creation, s',
    show: ({ rightSeconds: { median, p99 } }) => `${fixed(median)} / ${fixed(p99)}`,
  },
  {
    name: 'a reconcile, ms',
    show: ({ created: { passMs } }) => `${fixed(passMs.p50)} / ${fixed(passMs.p99)}`,
  },
  {
    name: 'clusters whose Event says that they run',
    show: ({ runningTold }) => String(runningTold),
    goal: { text: 'all', isMet: ({ runningTold, clusters }) => runningTold === clusters },
  },
  {
    name: 'reconciles for each cluster',
    show: ({ created, clusters }) => fixed(created.reconciles / clusters),
  },
  { name: 'API calls for each cluster', show: ({ created, clusters }) => fixed(created.apiCalls / clusters) },
  {
    name: 'processor for each cluster, ms',
    show: (all) => fixed((all.created.cpuSeconds * 1_000) / all.clusters),
  },
  { name: 'resident memory without clusters, MB', show: ({ residentMBEmpty }) => fixed(residentMBEmpty) },
  {
    name: 'resident memory, MB',
    show: ({ quiet }) => fixed(quiet.residentMB),
    goal: {
      text: `≤ ${FEW.residentMB} of ${FEW.clusters}, < ${MANY.residentMB} of ${MANY.clusters}`,
      isMet: ({ quiet, clusters }) =>
        quiet.residentMB < (clusters <= FEW.clusters ? FEW.residentMB : MANY.residentMB),
    },
  },
  {
    name: 'API calls per second when quiet',
    show: ({ quiet: { callsPerSecond } }) => fixed(callsPerSecond),
    goal: {
      text: `< ${QUIET_CALLS_PER_SECOND}`,
      isMet: ({ quiet }) => quiet.callsPerSecond < QUIET_CALLS_PER_SECOND,
    },
  },
  { name: 'processor when quiet, % of one', show: ({ quiet: { cpuPercent } }) => fixed(cpuPercent) },
  {
    name: 'an edit, until status has seen it, s',
    show: ({ editSeconds: { median, p99 } }) => `${fixed(median)} / ${fixed(p99)}`,
  },
  { name: 'restart: all passed over after, s', show: ({ restarted }) => fixed(restarted.passedSeconds) },
  { name: 'restart: all right after, s', show: ({ restarted }) => fixed(restarted.allRightSeconds) },
  {
    name: 'restart: API calls for each cluster',
    show: ({ restarted, clusters }) => fixed(restarted.apiCalls / clusters),
  },
  { name: 'restart: resident memory, MB', show: ({ restarted }) => fixed(restarted.residentMB) },
];

/** Returns a table with a column for each number of clusters. The text ends with a newline. */
export function renderScale(measured: readonly ScaleFigures[], machine: Machine, paint: Paint): string {
  const head = ['three-member clusters', ...measured.map(({ clusters }) => String(clusters)), 'target'];
  const rows = ROWS.map(({ name, show, goal }) => [
    name,
    ...measured.map((each) =>
      goal === undefined ? show(each) : `${show(each)} ${formatVerdict(goal.isMet(each), paint)}`,
    ),
    goal?.text ?? '',
  ]);
  const note =
    'A pair of values is median / 99th percentile. Other load on the machine makes the results worse.';
  return `${describeMachine(machine)}.\n${renderTable(head, rows, paint, 1)}\n${note}\n`;
}

function fixed(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}
