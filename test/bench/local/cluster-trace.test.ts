import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClusterTrace, type TraceEntry } from '../../../bench/local/cluster-trace.ts';

const PROCESS = {
  kind: 'container-started',
  ordinal: 1,
  podUid: 'uid',
  container: 'agent',
  pid: 42,
  restarts: 0,
  atMs: 0,
} as const;

const PROMOTED = { membershipCall: 'MemberPromote', outcome: { kind: 'done' }, durationMs: 4 };

function withoutTime(entries: readonly TraceEntry[]): readonly object[] {
  return entries.map(({ atMs, ...rest }) => rest);
}

test('records agent actions and ignores other events and log lines', () => {
  const trace = new ClusterTrace();
  trace.recordEvent(PROCESS);
  trace.recordEvent({ ...PROCESS, container: 'etcd' });
  trace.recordEvent({ kind: 'volume-emptied', ordinal: 1, atMs: 0 });
  trace.recordLine(1, { msg: 'agent started' });
  trace.recordLine(1, { msg: 'hello' });
  trace.recordLine(1, { decision: 'promote-self', reason: 'CaughtUp', stage: 'promoting', msg: '…' });
  trace.recordLine(1, { decision: 'promote-self', reason: 'CaughtUp', msg: 'promote-self failed' });
  trace.recordLine(1, PROMOTED);
  assert.deepEqual(withoutTime(trace.entries), [
    { ordinal: 1, kind: 'process', pid: 42 },
    { ordinal: 1, kind: 'started' },
    { ordinal: 1, kind: 'decision', decision: 'promote-self' },
    { ordinal: 1, kind: 'call', call: 'MemberPromote', outcome: 'done' },
  ]);
});

test('begin clears the entries but keeps the call count', () => {
  const trace = new ClusterTrace();
  trace.recordLine(1, PROMOTED);
  trace.begin();
  trace.recordLine(1, PROMOTED);
  assert.equal(trace.entries.length, 1);
  assert.equal(trace.calls, 2);
});

test('resolves as soon as a condition holds', async (t) => {
  const trace = new ClusterTrace();
  const waiting = trace.until(() => trace.calls > 0, t.signal);
  trace.recordLine(1, { msg: 'agent started' });
  trace.recordLine(1, PROMOTED);
  await waiting;
});

test('stops waiting when the signal is aborted', async () => {
  const trace = new ClusterTrace();
  const stop = new AbortController();
  const waiting = trace.until(() => false, stop.signal);
  stop.abort(new Error('enough'));
  await assert.rejects(waiting, /enough/);
});
