/** Formats benchmark results as text. */
import Table from 'cli-table3';
import type { Paint } from '../../src/runtime/terminal/text-colors.ts';
import type { Figure, SideSummary } from './figure.ts';
import type { FigureGroup } from './groups.ts';
import type { Machine } from './runner.ts';

type Report = {
  readonly machine: Machine;
  readonly runs: number;
  readonly groups: readonly FigureGroup[];
  readonly problems: readonly string[];
};

type Layout = {
  /** The start of the first line, such as `etcd 3.6.16`. */
  readonly subject: string;
  /** The column heading of the baseline. */
  readonly baselineName: string;
  /** Lines to print after the tables. */
  readonly appendix?: readonly string[];
};

/** Returns a table for each group, followed by the missed targets and the failures. The text ends with a newline. */
export function renderReport(report: Report, layout: Layout, paint: Paint): string {
  const { machine, runs, groups, problems } = report;
  const missed = groups.flatMap(({ figures }) => figures.filter(({ target }) => target?.isMet === false));
  return [
    `${layout.subject}, ${describeMachine(machine)}; runs: ${runs}.`,
    'Values are min / median / max. Other load on the machine makes the results worse. Targets apply to the median unless stated otherwise, and do not affect the exit status.',
    ...groups.flatMap(({ title, notes, figures, floorName = layout.baselineName }) => [
      '',
      paint('title', title),
      renderTable(
        ['', 'quorate', floorName, 'ratio', 'target', ''],
        figures.map((figure) => formatFigure(figure, paint)),
        paint,
        2,
      ),
      ...notes.map((note) => paint('dim', note)),
    ]),
    ...(layout.appendix ?? []),
    '',
    missed.length === 0
      ? paint('good', 'Every target is met.')
      : paint('bad', `Targets not met: ${missed.map(({ name }) => name).join('; ')}.`),
    ...(problems.length === 0 ? [] : [paint('bad', 'Failed to run:')]),
    ...problems.map((problem) => `  - ${problem}`),
    '',
  ].join('\n');
}

export function describeMachine({ processors, loadBefore, loadAfter }: Machine): string {
  return `${processors} CPUs, load ${loadBefore} at the start and ${loadAfter} at the end`;
}

/** Returns a table. The first column and the last `textColumns` are left-aligned, and the others right-aligned. */
export function renderTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  paint: Paint,
  textColumns = 0,
): string {
  const table = new Table({
    head: head.map((text) => paint('title', text)),
    colAligns: head.map((_, index) => (index === 0 || index >= head.length - textColumns ? 'left' : 'right')),
    // The library's default colors ignore NO_COLOR and pipes.
    style: { head: [], border: [], compact: true },
  });
  table.push(...rows.map((row) => [...row]));
  return table.toString();
}

export function formatVerdict(isMet: boolean, paint: Paint): string {
  return isMet ? paint('good', '✓') : paint('bad', '✗');
}

export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

function formatFigure(
  { name, product, floor, ratio, target, unit }: Figure,
  paint: Paint,
): readonly string[] {
  return [
    name,
    formatSide(product, unit, paint),
    floor === null ? '' : formatSide(floor, unit, paint),
    ratio?.toFixed(2) ?? '',
    target?.text ?? '',
    target === null ? '' : formatVerdict(target.isMet, paint),
  ];
}

const DECIMALS: Readonly<Record<Figure['unit'], number>> = {
  s: 2,
  ms: 1,
  µs: 1,
  MB: 1,
  '%': 2,
  calls: 0,
  'per second': 1,
};

function formatSide({ spread, failed }: SideSummary, unit: Figure['unit'], paint: Paint): string {
  const failures = failed === 0 ? '' : paint('bad', ` ${failed} failed`);
  if (spread === null) {
    return failures.trimStart() || '–';
  }
  const values = spread.min === spread.max ? [spread.median] : [spread.min, spread.median, spread.max];
  return `${values.map((value) => value.toFixed(DECIMALS[unit])).join(' / ')} ${unit} (n=${spread.n})${failures}`;
}
