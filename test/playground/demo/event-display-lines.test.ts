import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatAgentLine, formatEventLine } from '../../../src/playground/demo/event-display-lines.ts';
import type { ClusterEventData } from '../../../src/playground/local/cluster-event.ts';
import type { HttpClientResult } from '../../../src/runtime/http-client.ts';

const POD = { ordinal: 2, podUid: 'uid' };

function answered(body: string): HttpClientResult {
  return { kind: 'answered', status: 200, header: () => '', body };
}

test('describes every supervisor event in one line', () => {
  const cases: readonly (readonly [ClusterEventData, string, string])[] = [
    [{ kind: 'scaled', replicas: 5, replicasBefore: 3 }, 'cluster', 'desired size 3 → 5'],
    [{ ...POD, kind: 'pod-created' }, 'demo-2', 'Pod created'],
    [{ ...POD, kind: 'pod-deleting', graceSeconds: 30 }, 'demo-2', 'Pod terminating'],
    [{ ...POD, kind: 'pod-gone' }, 'demo-2', 'Pod deleted'],
    [
      { ...POD, kind: 'container-started', container: 'etcd', pid: 7, restarts: 0 },
      'demo-2',
      'etcd started (process 7)',
    ],
    [
      {
        ...POD,
        kind: 'container-exited',
        container: 'etcd',
        pid: 7,
        exit: { code: null, signal: 'SIGKILL' },
      },
      'demo-2',
      'etcd terminated by SIGKILL',
    ],
    [
      { ...POD, kind: 'container-exited', container: 'agent', pid: 7, exit: { code: 1, signal: null } },
      'demo-2',
      'agent exited with code 1',
    ],
    [
      { ...POD, kind: 'container-waiting', container: 'etcd', delayMs: 10_000 },
      'demo-2',
      'etcd will restart in 10 s (backoff)',
    ],
    [{ ...POD, kind: 'pre-stop-called' }, 'demo-2', 'preStop: asking the agent whether to leave the cluster'],
    [
      { ...POD, kind: 'pre-stop-returned', answer: answered('{"message":"It leaves."}') },
      'demo-2',
      'preStop: It leaves.',
    ],
    [
      { ...POD, kind: 'pre-stop-returned', answer: { kind: 'refused' } },
      'demo-2',
      'preStop: no valid response from the agent',
    ],
    [{ kind: 'volume-emptied', ordinal: 2 }, 'demo-2', 'volume wiped'],
    [
      { kind: 'orphans-ended', count: 4 },
      'cluster',
      'killed 4 orphaned process(es) of a previous supervisor',
    ],
    [{ kind: 'trouble', message: 'no space left' }, 'cluster', 'no space left'],
  ];
  for (const [event, who, text] of cases) {
    const entry = formatEventLine({ ...event, atMs: 5 }, 'demo');
    assert.deepEqual([entry.atMs, entry.who, entry.text], [5, who, text]);
  }
});

test("shows an agent's decisions, membership calls and warnings, and no other log lines", () => {
  const text = (line: Record<string, unknown>): string | undefined =>
    formatAgentLine('demo-2', line, 5)?.text;
  assert.equal(
    text({ level: 30, decision: 'wait', reason: 'JoinTurn', msg: 'Others join first.' }),
    'Others join first.',
  );
  assert.equal(
    text({ level: 30, membershipCall: 'MemberAdd', outcome: { kind: 'done' }, durationMs: 7, msg: 'x' }),
    'MemberAdd done, 7 ms',
  );
  assert.equal(text({ level: 40, msg: 'data quarantined' }), 'data quarantined');
  assert.equal(text({ level: 30, msg: 'agent started' }), undefined);
  assert.equal(text({ level: 30, decision: 'write-marker', msg: 'noting' }), undefined);
});
