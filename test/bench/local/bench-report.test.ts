import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildFigure } from '../../../bench/harness/figure.ts';
import { samplesOf } from '../../../bench/harness/sample.ts';
import { medianAtMost } from '../../../bench/harness/target.ts';
import { type BenchReport, renderBench } from '../../../bench/local/bench-report.ts';
import type { JoinTimeline } from '../../../bench/local/join-timeline.ts';
import { noPaint } from '../../../src/runtime/terminal/text-colors.ts';

const TARGET = medianAtMost(2, 's');
const WITH_FAILURE = [...samplesOf([0.7, 0.9]), { kind: 'failed', why: 'no leader' } as const];
const MET = buildFigure('1→3', 's', { product: WITH_FAILURE, floor: samplesOf([0.2]) }, Number, TARGET);
const MISSED = buildFigure('3→5', 's', { product: samplesOf([2.5]) }, Number, TARGET);
const UNMEASURED = buildFigure('memory', 'MB', { product: [] }, Number);

function report(change: Partial<BenchReport> = {}): BenchReport {
  return {
    etcdVersion: '3.6.16',
    nodeVersion: '24.21.0',
    startedAt: '2026-01-01T00:00:00.000Z',
    seconds: 42.4,
    runs: 2,
    settleSeconds: 6,
    machine: { processors: 2, loadBefore: 0.1, loadAfter: 0.5 },
    groups: [{ group: 'scale', title: 'Growing', notes: ['A note.'], figures: [MET, MISSED, UNMEASURED] }],
    joinTimelines: [],
    problems: [],
    ...change,
  };
}

test('shows each figure next to its baseline and its target', () => {
  const text = renderBench(report(), noPaint);
  assert.ok(
    text.includes(
      `Growing
┌────────┬─────────────────────────────────────┬──────────────┬───────┬────────┬───┐
│        │                             quorate │    bare etcd │ ratio │ target │   │
├────────┼─────────────────────────────────────┼──────────────┼───────┼────────┼───┤
│ 1→3    │ 0.70 / 0.80 / 0.90 s (n=2) 1 failed │ 0.20 s (n=1) │  4.00 │ ≤ 2 s  │ ✓ │
│ 3→5    │                        2.50 s (n=1) │              │       │ ≤ 2 s  │ ✗ │
│ memory │                                   – │              │       │        │   │
└────────┴─────────────────────────────────────┴──────────────┴───────┴────────┴───┘
A note.
`,
    ),
    text,
  );
  assert.match(
    text,
    /^etcd 3\.6\.16, Node 24\.21\.0, 42 s in total, 2 CPUs, load 0\.1 at the start and 0\.5 at the end/,
  );
  assert.match(text, /\nTargets not met: 3→5\.\n/);
});

test('lists the failed runs', () => {
  const text = renderBench(report({ groups: [], problems: ['scale: 1→3 failed: no leader'] }), noPaint);
  assert.match(text, /Every target is met\.\nFailed to run:\n {2}- scale: 1→3 failed: no leader\n/);
});

test('shows the join timeline of the first and the last new member', () => {
  const join: JoinTimeline = {
    ordinal: 1,
    execMs: 10,
    startedMs: 200,
    firstDecisionMs: 300,
    registeredMs: 320,
    admittedMs: 330,
    caughtUpMs: null,
    promotedMs: 410,
  };
  const text = renderBench(
    report({ joinTimelines: [[join, { ...join, ordinal: 2, promotedMs: 500 }]] }),
    noPaint,
  );
  assert.match(text, /first new member │ +10 │ +200 │ +300 │ +320 │ +330 │ +– │ +410 │/);
  assert.match(text, /last new member {2}│ +10 │ +200 │ +300 │ +320 │ +330 │ +– │ +500 │/);
});
