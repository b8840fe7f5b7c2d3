import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TraceEntry } from '../../../bench/local/cluster-trace.ts';
import { joinTimelinesOf, lastFirstDecisionMs } from '../../../bench/local/join-timeline.ts';

const STARTED_MS = 1_000;

const JOIN: readonly TraceEntry[] = [
  { atMs: 1_010, ordinal: 1, kind: 'process', pid: 7 },
  { atMs: 1_200, ordinal: 1, kind: 'started' },
  { atMs: 1_300, ordinal: 1, kind: 'decision', decision: 'write-marker' },
  { atMs: 1_310, ordinal: 1, kind: 'call', call: 'MemberAdd', outcome: 'unknown' },
  { atMs: 1_320, ordinal: 1, kind: 'call', call: 'MemberAdd', outcome: 'done' },
  { atMs: 1_330, ordinal: 1, kind: 'decision', decision: 'start-joined' },
  { atMs: 1_400, ordinal: 1, kind: 'decision', decision: 'promote-self' },
  { atMs: 1_410, ordinal: 1, kind: 'call', call: 'MemberPromote', outcome: 'done' },
];

const JOINED = {
  ordinal: 1,
  execMs: 10,
  startedMs: 200,
  firstDecisionMs: 300,
  registeredMs: 320,
  admittedMs: 330,
  caughtUpMs: 400,
  promotedMs: 410,
};

test('returns the time at which a new agent reached each stage', () => {
  assert.deepEqual(joinTimelinesOf(JOIN, [1], STARTED_MS), [JOINED]);
});

test('ignores the previous agent with the same ordinal', () => {
  const before: readonly TraceEntry[] = [
    { atMs: 1_001, ordinal: 1, kind: 'decision', decision: 'settled' },
    { atMs: 1_002, ordinal: 1, kind: 'call', call: 'MemberPromote', outcome: 'done' },
  ];
  assert.deepEqual(joinTimelinesOf([...before, ...JOIN], [1], STARTED_MS), [JOINED]);
});

test('returns null for a stage that was not observed', () => {
  const [timeline] = joinTimelinesOf(JOIN.slice(0, 2), [1], STARTED_MS);
  assert.equal(timeline?.startedMs, 200);
  assert.equal(timeline?.firstDecisionMs, null);
});

test('returns the latest first decision, or null if an agent has not decided yet', () => {
  const later = { ...JOINED, ordinal: 2, firstDecisionMs: 350 };
  assert.equal(lastFirstDecisionMs([later, JOINED]), 350);
  assert.equal(lastFirstDecisionMs([later, { ...JOINED, firstDecisionMs: null }]), null);
  assert.equal(lastFirstDecisionMs([]), null);
});
