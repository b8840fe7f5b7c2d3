import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type DashboardMember,
  type DashboardState,
  fit,
  fitRight,
  type Line,
  paintLine,
  renderDemoDashboard,
  widthOf,
} from '../../../src/playground/demo/dashboard.ts';
import { ansiPaint, noPaint, paintFor } from '../../../src/runtime/terminal/text-colors.ts';
import fc from '../../support/fast-check.ts';

function member(ordinal: number, change: Partial<DashboardMember> = {}): DashboardMember {
  return {
    name: `demo-${ordinal}`,
    role: 'voter',
    raftIndex: '1204',
    version: '3.6.16',
    etcdPid: 4100 + ordinal,
    agentPid: 4200 + ordinal,
    decision: 'settled',
    reason: 'Serving',
    message: 'Serving as voter; a1 leads.',
    ...change,
  };
}

function state(change: Partial<DashboardState> = {}): DashboardState {
  return {
    etcdVersion: '3.6.16',
    replicas: 3,
    clusterId: 'c1d2',
    elapsedMs: 83_400,
    startedAtMs: 1_000_000,
    members: [
      member(0, { role: 'leader', message: 'Serving as leader.' }),
      member(1),
      member(2, { role: 'down', etcdPid: null, raftIndex: '', decision: 'wait', reason: 'EtcdNotAsking' }),
    ],
    steps: [
      { text: 'form', state: 'done', seconds: 1.44 },
      { text: 'kill:2', state: 'running', seconds: 0.31 },
      { text: 'roll', state: 'pending', seconds: null },
    ],
    writes: {
      acknowledged: 12_345,
      unanswered: 4,
      longestGapInStepMs: 61.4,
      longestGapMs: 1_204,
      longestWakeMs: 0,
      openGapMs: 12,
      writesPerSecond: 201,
      history: [0, 12, 25, 50, 50, 0, 1],
      isPaused: false,
    },
    timeline: [
      { atMs: 1_082_000, who: 'demo', text: 'starting kill:2', tone: 'step' },
      { atMs: 1_082_031, who: 'demo-2', text: 'etcd terminated by SIGKILL', tone: 'bad' },
    ],
    ...change,
  };
}

test('shows steps, members, client and timeline on a wide terminal', () => {
  assert.deepEqual(
    renderDemoDashboard(state(), { columns: 110, rows: 22 }, noPaint).map((line) => line.trimEnd()),
    [
      ' quorate  etcd 3.6.16 · 3 members desired · cluster c1d2                                                 1:23',
      '',
      ' ── steps ────────────────────────────────────────────────────────────────────────────────────────────────────',
      ' ✓ form 1.4 s   ▶ kill:2 0.3 s   · roll',
      '',
      ' ── members ──────────────────────────────────────────────────────────────────────────────────────────────────',
      ' name   role         index  etcd    process  decision                   message',
      ' demo-0 ◆ leader      1204  3.6.16     4100  settled Serving            Serving as leader.',
      ' demo-1 ● voter       1204  3.6.16     4101  settled Serving            Serving as voter; a1 leads.',
      ' demo-2 ✗ down              3.6.16        –  wait EtcdNotAsking         Serving as voter; a1 leads.',
      '',
      ' ── client ───────────────────────────────────────────────────────────────────────────────────────────────────',
      '  201 writes/s   ▂▄██ ▁',
      ' longest gap  61 ms in this step  1,204 ms overall',
      ' 12,345 acknowledged  4 without a response',
      '',
      ' ── timeline ─────────────────────────────────────────────────────────────────────────────────────────────────',
      '   82.0  demo     starting kill:2',
      '   82.0  demo-2   etcd terminated by SIGKILL',
      '',
      '',
      '',
    ],
  );
});

test('hides the least important columns on a narrow terminal, and truncates the rest', () => {
  const lines = renderDemoDashboard(state(), { columns: 56, rows: 12 }, noPaint);
  assert.equal(lines[0], ' quorate  etcd 3.6.16 · 3 members desired · cluster c1d2');
  assert.equal(lines[7], ' demo-0 ◆ leader      1204     4100  settled Serving   …');
  assert.equal(lines.length, 12);
});

test('shows an ongoing write gap, and shows the client as paused during hibernation', () => {
  const at = (change: Partial<DashboardState['writes']>): string[] => {
    const writes = { ...state().writes, ...change };
    return renderDemoDashboard(
      state({ writes, members: [], replicas: 0 }),
      { columns: 100, rows: 12 },
      noPaint,
    );
  };
  assert.match(at({ openGapMs: 812 }).join('\n'), /1,204 ms \w+ {3}no write for 812 ms/);
  const hibernated = at({ openGapMs: 812, isPaused: true }).join('\n');
  assert.match(hibernated, /^ paused/m);
  assert.doesNotMatch(hibernated, /812 ms/);
  assert.match(hibernated, /hibernated/);
});

test('shows only the lines around the current step of a long demo', () => {
  const steps = Array.from({ length: 60 }, (_, index) => ({
    text: `scale:${index % 10}`,
    state: index < 30 ? ('done' as const) : ('pending' as const),
    seconds: index < 30 ? index : null,
  }));
  const lines = renderDemoDashboard(state({ steps }), { columns: 60, rows: 20 }, noPaint);
  const section = lines.slice(3, lines.indexOf('', 3));
  assert.equal(section.length, 3);
  assert.match(section.join('\n'), /✓ scale:9 29\.0 s/);
});

test('fills any terminal exactly, with or without color', () => {
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 200 }), fc.integer({ min: 1, max: 60 }), (columns, rows) => {
      const plain = renderDemoDashboard(state(), { columns, rows }, noPaint);
      assert.equal(plain.length, rows);
      assert.ok(plain.every((line) => line.length <= columns));
      const painted = renderDemoDashboard(state(), { columns, rows }, ansiPaint);
      assert.deepEqual(
        painted.map((line) => line.replaceAll(/\u001b\[[0-9;]*m/g, '')),
        plain,
      );
    }),
  );
});

test('fits text by padding it or truncating it with an ellipsis', () => {
  assert.equal(fit('abc', 5), 'abc  ');
  assert.equal(fitRight('abc', 5), '  abc');
  assert.equal(fit('abcdef', 5), 'abcd…');
  assert.equal(fitRight('abcdef', 1), '…');
  assert.equal(fit('abc', 0), '');
});

test('never renders a line wider than the available width', () => {
  const span = fc.record({ text: fc.string({ maxLength: 12 }) });
  fc.assert(
    fc.property(fc.array(span, { maxLength: 6 }), fc.nat({ max: 30 }), (line: Line, width) => {
      const painted = paintLine(line, width, noPaint);
      assert.equal(painted.length, Math.min(width, painted.length));
      if (widthOf(line) <= width) {
        assert.equal(painted, line.map((each) => each.text).join(''));
      }
    }),
  );
});

test('styles only the spans that are visible', () => {
  const line: Line = [{ text: 'ok', style: 'good' }, { text: ' rest' }, { text: ' more', style: 'bad' }];
  assert.equal(paintLine(line, 7, ansiPaint), '\u001b[32mok\u001b[0m rest');
});

test('uses colors only on a terminal, and only if the environment allows them', () => {
  const terminal = { isTTY: true };
  assert.equal(paintFor(terminal, {}), ansiPaint);
  assert.equal(paintFor(terminal, { NO_COLOR: '' }), ansiPaint);
  assert.equal(paintFor(terminal, { NO_COLOR: '1' }), noPaint);
  assert.equal(paintFor(terminal, { TERM: 'dumb' }), noPaint);
  assert.equal(paintFor({}, {}), noPaint);
});
