import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import {
  applyAgentStatus,
  applyMemberEvent,
  endpointsOf,
  type MemberStates,
  membersOf,
  roleOf,
} from '../../../src/playground/demo/member-states.ts';
import type { ClusterEventData } from '../../../src/playground/local/cluster-event.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';

/** When the statuses of `anAgentStatus` were observed. */
const OBSERVED_MS = Date.parse('2026-01-02T03:04:05.678Z');

const POD = { ordinal: 1, podUid: 'uid-1' };

function after(events: readonly ClusterEventData[], atMs = OBSERVED_MS - 1_000): MemberStates {
  return events.reduce<MemberStates>(
    (states, event) => applyMemberEvent(states, { ...event, atMs }),
    new Map(),
  );
}

const UP: readonly ClusterEventData[] = [
  { ...POD, kind: 'pod-created' },
  { ...POD, kind: 'container-started', container: 'agent', pid: 10, restarts: 0 },
  { ...POD, kind: 'container-started', container: 'etcd', pid: 11, restarts: 0 },
];

const KILLED = { code: null, signal: 'SIGKILL' } as const;

function withStatus(states: MemberStates, status: AgentStatus | null): MemberStates {
  return applyAgentStatus(states, POD, status, OBSERVED_MS);
}

test('tracks the processes of a Pod', () => {
  const up = after(UP).get(1);
  assert.deepEqual([up?.agentPid, up?.etcdPid], [10, 11]);
  const down = after([...UP, { ...POD, kind: 'container-exited', container: 'etcd', pid: 11, exit: KILLED }]);
  assert.deepEqual([down.get(1)?.agentPid, down.get(1)?.etcdPid], [10, null]);
});

test('ignores updates for a Pod that was replaced', () => {
  const replaced = after([...UP, { ...POD, podUid: 'uid-2', kind: 'pod-created' }]);
  assert.equal(applyMemberEvent(replaced, { ...POD, kind: 'pod-gone', atMs: 0 }), replaced);
  assert.equal(withStatus(replaced, anAgentStatus()), replaced);
  assert.equal(replaced.get(1)?.agentPid, null);
});

test('a serving member is an endpoint until its Pod is being deleted', () => {
  const serving = withStatus(after(UP), anAgentStatus({ ordinal: 1 }));
  assert.deepEqual(endpointsOf(serving), [anAgentStatus({ ordinal: 1 }).clientUrl]);
  const deleting = applyMemberEvent(serving, { ...POD, kind: 'pod-deleting', graceSeconds: 30, atMs: 0 });
  assert.deepEqual(endpointsOf(deleting), []);
  assert.deepEqual(endpointsOf(withStatus(after(UP), anAgentStatus({ ordinal: 1, stage: 'joining' }))), []);
});

test('keeps the last status of an unresponsive agent, and marks it as not current', () => {
  const silent = withStatus(withStatus(after(UP), anAgentStatus({ ordinal: 1 })), null).get(1);
  assert.equal(silent?.isStatusCurrent, false);
  assert.equal(silent?.status?.name, 'demo-1');
});

test('ignores a status that was observed before the current etcd process started', () => {
  const restarted = applyMemberEvent(withStatus(after(UP), anAgentStatus({ ordinal: 1 })), {
    ...POD,
    kind: 'container-started',
    container: 'etcd',
    pid: 12,
    restarts: 1,
    atMs: OBSERVED_MS + 1,
  });
  const stale = withStatus(restarted, anAgentStatus({ ordinal: 1 })).get(1);
  assert.ok(stale !== undefined);
  assert.equal(stale.etcdServesSinceMs, null);
  assert.equal(roleOf(stale), 'starting');
});

test('sorts members by ordinal', () => {
  const states = after([
    { ordinal: 2, podUid: 'b', kind: 'pod-created' },
    { ordinal: 0, podUid: 'a', kind: 'pod-created' },
  ]);
  assert.deepEqual(
    membersOf(states).map((member) => member.ordinal),
    [0, 2],
  );
});

test('derives the role of a member from its etcd and its Pod', () => {
  const role = (status: AgentStatus | null, events = UP): string => {
    const states = status === null ? after(events) : withStatus(after(events), status);
    const member = states.get(1);
    return member === undefined ? 'none' : roleOf(member);
  };
  const status = anAgentStatus({ ordinal: 1 });
  const etcd = (change: Partial<AgentStatus['etcd']>): AgentStatus => ({
    ...status,
    etcd: { ...status.etcd, ...change },
  });
  assert.equal(role(null), 'starting');
  assert.equal(role(status), 'voter');
  assert.equal(role(etcd({ leaderId: 'a1' })), 'leader');
  assert.equal(role(etcd({ isLearner: true })), 'learner');
  assert.equal(role(etcd({ state: 'at-gate' })), 'at-gate');
  assert.equal(role(etcd({ state: 'starting' })), 'starting');
  assert.equal(role(etcd({ state: 'absent' })), 'starting');
  assert.equal(role(status, [...UP, { ...POD, kind: 'pod-deleting', graceSeconds: 1 }]), 'leaving');
  assert.equal(role(status, UP.slice(0, 2)), 'down');
  assert.equal(
    role(
      null,
      [UP[0], UP[2]].filter((each) => each !== undefined),
    ),
    'unknown',
  );
});
