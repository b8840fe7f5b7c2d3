/**
 * Renders the demo's live dashboard as lines of text. The output depends only on the state and the terminal size.
 *
 *     title            the etcd version, the cluster and the elapsed time
 *     ── steps ──      the completed, current and pending steps
 *     ── members ──    the role of each member, and its agent's latest decision and reason
 *     ── client ──     writes per second, and the longest time without an acknowledgment
 *     ── timeline ──   the latest events, in the remaining space
 */

import type { Paint, Style } from '../../runtime/terminal/text-colors.ts';
import { memberLines } from './dashboard-members.ts';
import type { DashboardState, DashboardStep } from './dashboard-state.ts';
import { writeLines } from './dashboard-write-statistics.ts';
import type { TimelineEntry, Tone } from './event-display-lines.ts';
import { fit, fitRight, type Line, paintLine, type Span, widthOf } from './fit-text-to-width.ts';

type TerminalSize = { readonly columns: number; readonly rows: number };

/** Returns exactly `rows` lines, each at most `columns` wide. */
export function renderDemoDashboard(state: DashboardState, space: TerminalSize, paint: Paint): string[] {
  const { columns, rows } = space;
  const fixed: Line[] = [
    titleLine(state, columns),
    [],
    ...section('steps', stepLines(state.steps, columns), columns),
    ...section('members', memberLines(state, columns), columns),
    ...section('client', writeLines(state.writes, columns), columns),
  ];
  const lines = [...fixed, ...timelineSection(state, columns, rows - fixed.length)].slice(0, rows);
  while (lines.length < rows) {
    lines.push([]);
  }
  return lines.map((line) => paintLine(line, columns, paint));
}

function titleLine(state: DashboardState, columns: number): Line {
  const { etcdVersion, replicas, clusterId, elapsedMs } = state;
  const size = replicas === 1 ? '1 member desired' : `${replicas} members desired`;
  const identity = clusterId === null ? '' : ` · cluster ${clusterId}`;
  const left: Line = [
    { text: ' quorate', style: 'title' },
    { text: `  etcd ${etcdVersion} · ${size}${identity}` },
  ];
  const clock = `${clockText(elapsedMs)} `;
  return [
    ...left,
    { text: fitRight(clock, Math.max(clock.length + 1, columns - widthOf(left))), style: 'dim' },
  ];
}

function clockText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

function section(title: string, lines: readonly Line[], columns: number): readonly Line[] {
  return [heading(title, columns), ...lines, []];
}

function heading(title: string, columns: number): Line {
  const rule = '─'.repeat(Math.max(0, columns - title.length - 5));
  return [
    { text: ` ── ${title} `, style: 'dim' },
    { text: rule, style: 'dim' },
  ];
}

const TIME_COLUMNS = 9;

function timelineSection(state: DashboardState, columns: number, rows: number): readonly Line[] {
  const entries = state.timeline.slice(-Math.max(1, rows - 1));
  return rows < 2 ? [] : [heading('timeline', columns), ...entries.map((entry) => entryLine(entry, state))];
}

const TONE_STYLES: Readonly<Record<Tone, Style | undefined>> = {
  plain: undefined,
  good: 'good',
  bad: 'bad',
  call: 'call',
  step: 'title',
};

function entryLine({ atMs, who, text, tone }: TimelineEntry, state: DashboardState): Line {
  const style = TONE_STYLES[tone];
  const seconds = ((atMs - state.startedAtMs) / 1000).toFixed(1);
  return [
    { text: `${fitRight(seconds, TIME_COLUMNS - 2)}  `, style: 'dim' },
    { text: fit(who, nameColumns(state)), style: 'dim' },
    { text: `  ${text}`, ...(style === undefined ? {} : { style }) },
  ];
}

/** Returns the width of the timeline's source column, which shows member names and also `cluster` and `client`. */
function nameColumns({ members }: DashboardState): number {
  return Math.max('cluster'.length, ...members.map((member) => member.name.length));
}

/** A long demo shows only the lines around the current step. */
const LINES_MAX = 3;

/** Lays out the steps in sequence, and wraps lines between steps. */
function stepLines(steps: readonly DashboardStep[], columns: number): readonly Line[] {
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
