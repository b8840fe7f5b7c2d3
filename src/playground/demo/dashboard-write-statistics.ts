import type { DashboardState } from './dashboard-state.ts';
import { fitRight, type Line } from './fit-text-to-width.ts';

const BARS = ' ▁▂▃▄▅▆▇█';

/** An ongoing gap is shown when it is longer than any write to a healthy cluster. */
const OPEN_GAP_MS_MIN = 100;

/** Returns the client's statistics: its current and recent write rate, its write gaps, and its totals. */
export function writeLines(writes: DashboardState['writes'], columns: number): readonly Line[] {
  const rate = writes.isPaused ? ' paused' : ` ${fitRight(String(writes.writesPerSecond), 4)} writes/s  `;
  const width = Math.max(0, columns - rate.length - 1);
  const gaps: Line = [
    { text: ' longest gap  ', style: 'dim' },
    { text: `${formatNumber(writes.longestGapInStepMs)} ms` },
    { text: ' in this step  ', style: 'dim' },
    { text: `${formatNumber(writes.longestGapMs)} ms` },
    { text: ' overall', style: 'dim' },
    ...openGap(writes),
  ];
  const totals: Line = [
    { text: ` ${formatNumber(writes.acknowledged)}` },
    { text: ' acknowledged  ', style: 'dim' },
    { text: formatNumber(writes.unanswered) },
    { text: ' without a response', style: 'dim' },
  ];
  return [[{ text: rate }, { text: sparkline(writes.history, width), style: 'good' }], gaps, totals];
}

function openGap({ isPaused, openGapMs }: DashboardState['writes']): Line {
  return isPaused || openGapMs < OPEN_GAP_MS_MIN
    ? []
    : [{ text: `   no write for ${formatNumber(openGapMs)} ms`, style: 'bad' }];
}

/** Draws the most recent buckets that fit into `width`, scaled so that the largest fills the line height. */
function sparkline(history: readonly number[], width: number): string {
  const shown = history.slice(-width);
  const most = Math.max(1, ...shown);
  return shown.map((count) => BARS[barOf(count, most)] ?? ' ').join('');
}

/** Returns the height of a bar. Any count above zero is visible. */
function barOf(count: number, most: number): number {
  return count === 0 ? 0 : Math.max(1, Math.round((count / most) * (BARS.length - 1)));
}

function formatNumber(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}
