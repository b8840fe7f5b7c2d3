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
import type { DisplayLine, Tone } from './event-display-lines.ts';
import { type DemoMemberRole, type DemoMemberState, roleOf } from './member-states.ts';
import type { WriteTotals } from './write-ledger.ts';

export type DashboardMember = {
  readonly name: string;
  readonly role: DemoMemberRole;
  readonly raftIndex: string;
  readonly version: string;
  readonly etcdPid: number | null;
  readonly agentPid: number | null;
  /** For example, `wait`. Empty if the agent has never responded. */
  readonly decision: string;
  readonly reason: string;
  readonly message: string;
};

export type DashboardStep = {
  readonly text: string;
  readonly state: 'pending' | 'settling' | 'running' | 'done' | 'failed';
  /** The duration of the step, or its elapsed time if it is still running. Null before it starts. */
  readonly seconds: number | null;
};

export type DashboardState = {
  readonly etcdVersion: string;
  readonly replicas: number;
  readonly clusterId: string | null;
  readonly elapsedMs: number;
  /** When the demo started, in milliseconds since the epoch. Timeline times are relative to this. */
  readonly startedAtMs: number;
  readonly members: readonly DashboardMember[];
  readonly steps: readonly DashboardStep[];
  readonly writes: WriteTotals & { readonly isPaused: boolean };
  /** The oldest entry is first. */
  readonly timeline: readonly DisplayLine[];
};

/** Converts the state of a member to a dashboard row. */
export function dashboardMemberOf(name: string, member: DemoMemberState): DashboardMember {
  const { status, agentPid, etcdPid } = member;
  const isAgentDown = agentPid === null && status !== null;
  return {
    name,
    role: roleOf(member),
    raftIndex: etcdPid === null ? '' : (status?.etcd.raftIndex ?? ''),
    version: status?.etcd.version ?? '',
    etcdPid,
    agentPid,
    decision: isAgentDown ? 'agent is down' : (status?.decision.kind ?? ''),
    reason: isAgentDown ? '' : (status?.decision.reason ?? ''),
    message: isAgentDown ? '' : (status?.decision.message ?? ''),
  };
}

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

function entryLine({ atMs, who, text, tone }: DisplayLine, state: DashboardState): Line {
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

/** On a narrower terminal, the least important columns are hidden to leave space for the message. */
const WIDE_COLUMNS = 100;

type Column = {
  readonly title: string;
  /** The last column has no width, and takes the remaining space. */
  readonly width?: number;
  readonly right?: boolean;
  /** Whether the column is shown only on a wide terminal. */
  readonly isExtra?: boolean;
  readonly text: (member: DashboardMember) => string;
  readonly style?: (member: DashboardMember) => Style | undefined;
};

type RoleStyle = {
  readonly mark: string;
  readonly style: Style;
  /** A shorter label, for a role whose name is too long for the column. */
  readonly label?: string;
};

const ROLES: Readonly<Record<DemoMemberRole, RoleStyle>> = {
  leader: { mark: '◆', style: 'good' },
  voter: { mark: '●', style: 'good' },
  learner: { mark: '◐', style: 'busy' },
  starting: { mark: '○', style: 'busy' },
  'at-gate': { mark: '○', style: 'busy' },
  leaving: { mark: '◌', style: 'busy' },
  down: { mark: '✗', style: 'bad' },
  unresponsive: { mark: '?', style: 'bad', label: 'no reply' },
  unknown: { mark: '?', style: 'busy' },
};

/** Returns a header line and one line for each member. */
function memberLines(state: DashboardState, columns: number): readonly Line[] {
  const { members } = state;
  if (members.length === 0) {
    return [
      [
        {
          text:
            state.replicas === 0
              ? ' (hibernated: all members are stopped and their volumes are kept)'
              : ' (no Pods yet)',
          style: 'dim',
        },
      ],
    ];
  }
  const shown = columnsOf(members).filter((column) => column.isExtra !== true || columns >= WIDE_COLUMNS);
  const header: Line = shown.map((column) => ({ text: ` ${cell(column, column.title)}`, style: 'dim' }));
  return [header, ...members.map((member) => memberLine(member, shown))];
}

function memberLine(member: DashboardMember, shown: readonly Column[]): Line {
  return shown.map((column) => {
    const style = column.style?.(member);
    const text = ` ${cell(column, column.text(member))}`;
    return style === undefined ? { text } : { text, style };
  });
}

function cell({ width, right }: Column, text: string): string {
  if (width === undefined) {
    return text;
  }
  return right === true ? fitRight(text, width) : fit(text, width);
}

/** Wide enough for most decisions and their reasons. The width is fixed so that the table does not jitter. */
const DECISION_COLUMNS = 25;

function columnsOf(members: readonly DashboardMember[]): readonly Column[] {
  const longestName = Math.max(...members.map((member) => member.name.length));
  return [
    { title: 'name', width: longestName, text: (member) => member.name },
    {
      title: 'role',
      width: 10,
      text: ({ role }) => `${ROLES[role].mark} ${ROLES[role].label ?? role}`,
      style: ({ role }) => ROLES[role].style,
    },
    { title: 'index', width: 7, right: true, text: (member) => member.raftIndex },
    { title: ' etcd', width: 7, isExtra: true, text: (member) => ` ${member.version}` },
    { title: 'process', width: 8, right: true, text: (member) => String(member.etcdPid ?? '–') },
    {
      title: ' decision',
      width: DECISION_COLUMNS + 1,
      text: ({ decision, reason }) => ` ${decision} ${reason}`,
    },
    { title: ' message', text: (member) => ` ${member.message}`, style: () => 'dim' },
  ];
}

const BARS = ' ▁▂▃▄▅▆▇█';

/** An ongoing gap is shown when it is longer than any write to a healthy cluster. */
const OPEN_GAP_MS_MIN = 100;

/** Returns the client's statistics: its current and recent write rate, its write gaps, and its totals. */
function writeLines(writes: DashboardState['writes'], columns: number): readonly Line[] {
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

// Fits lines of text to a width. Every character counts as one column.

type Span = { readonly text: string; readonly style?: Style };

export type Line = readonly Span[];

/** Pads `text`, or truncates it with an ellipsis, to exactly `width` columns. */
export function fit(text: string, width: number): string {
  return cut(text, width).padEnd(Math.max(0, width));
}

/** Works like `fit`, but pads on the left, for numbers. */
export function fitRight(text: string, width: number): string {
  return cut(text, width).padStart(Math.max(0, width));
}

/** Renders `line` as a string of at most `width` columns. */
export function paintLine(line: Line, width: number, paint: Paint): string {
  let left = width;
  let painted = '';
  for (const { text, style } of line) {
    const shown = cut(text, left);
    left -= shown.length;
    painted += style === undefined || shown === '' ? shown : paint(style, shown);
  }
  return painted;
}

/** Returns the width of `line` in columns. */
export function widthOf(line: Line): number {
  return line.reduce((sum, span) => sum + span.text.length, 0);
}

function cut(text: string, width: number): string {
  if (text.length <= width) {
    return text;
  }
  return width <= 0 ? '' : `${text.slice(0, width - 1)}…`;
}
