import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type DemoReport,
  renderDemoReport,
  type StepReport,
} from '../../../src/playground/demo/demo-report.ts';
import { noPaint } from '../../../src/runtime/terminal/text-colors.ts';

function step(text: string, change: Partial<StepReport> = {}): StepReport {
  return {
    step: text,
    seconds: 1.234,
    longestWriteGapMs: 42,
    writerPaused: false,
    memberCalls: 0,
    memberCallsByKind: {},
    lastMemberCallSeconds: null,
    voters: 3,
    clusterId: 'c1',
    settledSeconds: 0,
    backOffSeconds: 0,
    result: null,
    problem: null,
    ...change,
  };
}

function report(steps: readonly StepReport[], change: Partial<DemoReport> = {}): DemoReport {
  return {
    ok: true,
    acknowledged: 1_000,
    unanswered: 2,
    givenUp: 0,
    lost: 0,
    hashkvEqual: true,
    clusterIds: ['c1'],
    etcdVersion: '3.6.16',
    agentRssBytes: [73 * 1024 * 1024, 70 * 1024 * 1024],
    longestWriteGapMs: 42,
    longestWakeMs: 0,
    seconds: 12.3,
    size: 3,
    seed: 1,
    steps,
    problems: [],
    ...change,
  };
}

test('renders a successful demo as a table followed by the checks', () => {
  const calls = {
    memberCalls: 3,
    memberCallsByKind: { MemberAdd: 2, MoveLeader: 1 },
    lastMemberCallSeconds: 0.9,
  };
  const steps = [step('form'), step('scale:5', { ...calls, voters: 5 })];
  assert.equal(
    renderDemoReport(report(steps), noPaint),
    `┌─────────┬─────────┬───────────────────┬─────────────────────────────────────────┬────────┐
│ step    │ seconds │ longest write gap │ membership calls                        │ voters │
├─────────┼─────────┼───────────────────┼─────────────────────────────────────────┼────────┤
│ form    │    1.23 │             42 ms │ 0                                       │      3 │
│ scale:5 │    1.23 │             42 ms │ 3: 2 add, 1 moveleader (last at 0.90 s) │      5 │
└─────────┴─────────┴───────────────────┴─────────────────────────────────────────┴────────┘

etcd 3.6.16, total time 12 s, longest write gap 42 ms
1000 writes acknowledged, 0 lost (2 more got no response)
data hash (hashkv) equal on all members
cluster IDs seen: c1
resident memory of the agents: 73, 70 MiB
All checks passed.
`,
  );
});

test('explains how the write gap after hibernation is measured', () => {
  const steps = [
    step('hibernate', { writerPaused: true, voters: 0 }),
    step('scale:3', { longestWriteGapMs: 1_500 }),
  ];
  const text = renderDemoReport(report(steps), noPaint);
  assert.match(text, /hibernate +│ +1\.23 │ +paused │/);
  assert.match(text, /scale:3 +│ +1\.23 │ +1500 ms ¹ │/);
  assert.match(text, /^¹ .*hibernated/m);
});

test('explains the waits that the table excludes, and the delays of etcd and the kubelet that it includes', () => {
  const text = renderDemoReport(
    report([
      step('kill:0', { settledSeconds: 4.6, backOffSeconds: 10 }),
      step('wipe:1', {
        memberCalls: 1,
        memberCallsByKind: { MemberAdd: 1 },
        lastMemberCallSeconds: 1,
        seconds: 8,
      }),
    ]),
    noPaint,
  );
  assert.match(text, /excludes 5 s\b/);
  assert.match(text, /includes 10 s .*backoff/);
  assert.match(text, /client port late/);
});

test('shows the result of a restore, and the writes that were removed on purpose', () => {
  const result = 'restored revision 155 with 154 keys';
  const text = renderDemoReport(report([step('restore', { result })], { givenUp: 264 }), noPaint);
  assert.match(text, /^restore: restored revision 155 with 154 keys$/m);
  assert.match(text, /^264 .*on purpose/m);
});

test('lists every failed check', () => {
  const failed = step('scale:5', { problem: 'scale:5: the cluster is not fully healthy after 60 s' });
  const text = renderDemoReport(
    report([failed], {
      ok: false,
      lost: null,
      hashkvEqual: false,
      clusterIds: [],
      agentRssBytes: [],
      problems: ['first', 'second'],
    }),
    noPaint,
  );
  assert.match(text, /│ scale:5 ✗ │/);
  assert.match(text, /1000 writes acknowledged, .*unknown.* lost/);
  assert.match(text, /hashkv\W+NOT equal/);
  assert.match(text, /cluster IDs seen: none/);
  assert.match(text, /failed:\n {2}- first\n {2}- second\n$/);
});
