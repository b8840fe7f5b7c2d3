import type { Style } from '../../runtime/terminal/paint.ts';
import type { DashboardStep } from './dashboard-state.ts';
import { type Line, type Span, widthOf } from './text-line.ts';

/** A long demo shows only the lines around the current step. */
const LINES_MAX = 3;

/** Lays out the steps in sequence, and wraps lines between steps. */
export function stepLines(steps: readonly DashboardStep[], columns: number): readonly Line[] {
  const lines: Span[][] = [[]];
  let current = 0;
  for (const step of steps) {
    const span = spanOf(step);
    if (widthOf(lines.at(-1) ?? []) + span.text.length > columns && (lines.at(-1)?.length ?? 0) > 0) {
      lines.push([]);
    }
    lines.at(-1)?.push(span);
    if (step.state !== 'pending') {
      current = lines.length - 1;
    }
  }
  const first = Math.max(0, Math.min(current - 1, lines.length - LINES_MAX));
  return lines.slice(first, first + LINES_MAX);
}

const MARKS: Readonly<Record<DashboardStep['state'], { readonly mark: string; readonly style: Style }>> = {
  pending: { mark: '·', style: 'dim' },
  settling: { mark: '…', style: 'dim' },
  running: { mark: '▶', style: 'busy' },
  done: { mark: '✓', style: 'good' },
  failed: { mark: '✗', style: 'bad' },
};

function spanOf({ text, state, seconds }: DashboardStep): Span {
  const { mark, style } = MARKS[state];
  const duration = seconds === null ? '' : ` ${seconds.toFixed(1)} s`;
  return { text: ` ${mark} ${text}${duration}  `, style };
}
