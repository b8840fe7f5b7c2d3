import type { Paint } from '../../src/runtime/terminal/text-colors.ts';
import type { FigureGroup } from '../harness/groups.ts';
import { renderReport, renderTable } from '../harness/report.ts';
import type { Machine } from '../harness/runner.ts';
import { spreadOf } from '../harness/statistics.ts';
import type { JoinTimeline } from './join-timeline.ts';

/** The results of the local benchmark, in the format that `--json` writes. */
export type BenchReport = {
  readonly etcdVersion: string;
  readonly nodeVersion: string;
  readonly startedAt: string;
  readonly seconds: number;
  readonly runs: number;
  /** How long each cluster was idle before a step. No figure includes this time. */
  readonly settleSeconds: number;
  readonly machine: Machine;
  readonly groups: readonly (FigureGroup & { readonly group: string })[];
  /** For each run of 1→3, the timelines of the new agents. */
  readonly joinTimelines: readonly (readonly JoinTimeline[])[];
  /** One message for each failed run. */
  readonly problems: readonly string[];
};

/** Returns the report as text that ends with a newline. */
export function renderBench(report: BenchReport, paint: Paint): string {
  const subject = `etcd ${report.etcdVersion}, Node ${report.nodeVersion}, ${report.seconds.toFixed(0)} s in total`;
  const appendix = renderTimelines(report.joinTimelines, paint);
  return renderReport(report, { subject, baselineName: 'bare etcd', appendix }, paint);
}

const STAGES: readonly (readonly [key: Exclude<keyof JoinTimeline, 'ordinal'>, heading: string])[] = [
  ['execMs', 'exec'],
  ['startedMs', 'agent listens'],
  ['firstDecisionMs', 'first decision'],
  ['registeredMs', 'registered'],
  ['admittedMs', 'etcd admitted'],
  ['caughtUpMs', 'caught up'],
  ['promotedMs', 'voter'],
];

/** Shows when the first and the last new member reached each stage, as medians of all runs. */
function renderTimelines(runs: BenchReport['joinTimelines'], paint: Paint): readonly string[] {
  if (runs.length === 0) {
    return [];
  }
  const medians = (pick: (...values: number[]) => number): readonly string[] =>
    STAGES.map(([key]) => {
      const perRun = runs.map((joins) => joins.flatMap((join) => join[key] ?? []));
      const picked = perRun.filter((values) => values.length > 0).map((values) => pick(...values));
      return spreadOf(picked)?.median.toFixed(0) ?? '–';
    });
  const rows = [
    ['first new member', ...medians(Math.min)],
    ['last new member', ...medians(Math.max)],
  ];
  return [
    '',
    paint('title', 'Timeline of 1→3: median milliseconds since the size change'),
    renderTable(['', ...STAGES.map(([, heading]) => heading)], rows, paint),
  ];
}
