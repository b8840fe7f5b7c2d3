/** Failure catalog, group D: leaving a cluster, and the kinds of shutdown in which a member must not leave. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster } from './support/cluster-fixture.ts';
import { assertInvariants, callsMade } from './support/cluster-invariants.ts';
import { idOf, leaderUrl, moveLeaderTo } from './support/move-leader.ts';
import { suspendMember } from './support/suspend-member.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const FORMED = { add: 2, promote: 2 } as const;

test('F38: any Pod that is deleted and re-created keeps its member ID', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  for (const ordinal of [2, 1, 0]) {
    await scenario.local().deletePod(ordinal);
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  }
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
});

test('F39: the agent of the leader removes a member whose preStop hook never responded, after its Pod is gone', async (t) => {
  const scenario = await startCluster(t, { size: 3, graceSeconds: 4 });
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  scenario.kill(2, 'agent', 'SIGSTOP');
  scenario.local().scale(2);
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { ...FORMED, remove: 1 } });
  assert.equal(scenario.journal.findLines(2, { membershipCall: 'MemberRemove' }).length, 0);
});

test('F39: the agent of the leader removes members whose Pods were force-deleted, one at a time', async (t) => {
  const scenario = await startCluster(t, { size: 5 });
  await waitUntilHealthy(scenario, 5);
  const writer = startWriter(scenario);
  scenario.local().scale(3);
  await Promise.all([3, 4].map((ordinal) => scenario.local().deletePod(ordinal, { force: true })));
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
  });
});

test('F40: a member that dies right after removing itself does not rejoin', async (t) => {
  const scenario = await startCluster(t, { size: 5 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 5);
  const writer = startWriter(scenario);
  const from = journal.lines.length;
  journal.onLine(({ ordinal, line }) => {
    if (line['membershipCall'] === 'MemberRemove' && ordinal >= 3) {
      scenario.kill(ordinal, 'agent');
    }
  });
  scenario.local().scale(3);
  await waitUntilHealthy(scenario, 3);
  assert.equal(journal.findLines(undefined, { membershipCall: 'MemberAdd' }, from).length, 0);
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
  });
});

test('F40: a removed member does not rejoin while the desired size cannot be read from the API', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  const members = await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await moveLeaderTo(scenario, 0);
  scenario.local().setApiFault({ kind: 'unreachable' });
  const api = createEtcd3MemberApi(scenario.clients);
  await journal.until('all agents report a status', () => journal.statuses.size === 3);
  for (let outcome = 'refused'; outcome !== 'done'; await journal.next(250, t.signal)) {
    outcome = (await api.remove(await leaderUrl(scenario), idOf(scenario, members, 2), t.signal)).kind;
  }
  await journal.waitForLine(2, { reason: 'IntentUnknown' }, 0);
  await writer.waitForWrites(50);
  assert.equal(journal.findLines(2, { decision: 'set-data-aside' }).length, 0);
  scenario.local().setApiFault({ kind: 'none' });
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 3 },
    etcdExits: 1,
  });
});

for (const leader of [0, 2]) {
  test(`F41: a scale-down from 3 to 1 completes while member 1 is down and member ${leader} leads`, async (t) => {
    const scenario = await startCluster(t, { size: 3 });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    await moveLeaderTo(scenario, leader);
    suspendMember(scenario, 1);
    await writer.waitForWrites(20);
    scenario.kill(1, 'agent');
    scenario.local().scale(1);
    await assertInvariants(scenario, { voters: 1, writers: [writer], calls: { ...FORMED, remove: 2 } });
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F41: the last voter recovers if it is killed right after the other voter has left (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 2, version });
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 2);
    const from = journal.lines.length;
    scenario.local().scale(1);
    await journal.waitForLine(1, { membershipCall: 'MemberRemove', outcome: { kind: 'done' } }, from);
    scenario.kill(0, 'etcd');
    await assertInvariants(scenario, { voters: 1, calls: { add: 1, promote: 1, remove: 1 } });
  });

  test(`F42: all Pods deleted at once come back with the same member IDs (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    await Promise.all([0, 1, 2].map((ordinal) => scenario.local().deletePod(ordinal)));
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
    await writer.waitForWrites(20);
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
  });

  test(`F43: size 0 hibernates the cluster: no member leaves, and all resume with their data (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    scenario.local().scale(0);
    await scenario.journal.until('all Pods are gone', () => scenario.pods().length === 0);
    scenario.local().scale(3);
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
  });
}

test('F42: deleting all Pods during a scale-down keeps the members within the desired size', async (t) => {
  const scenario = await startCluster(t, { size: 5 });
  const before = idsByName(await waitUntilHealthy(scenario, 5));
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  scenario.local().scale(3);
  await Promise.all([0, 1, 2, 3, 4].map((ordinal) => scenario.local().deletePod(ordinal)));
  const after = idsByName(await waitUntilHealthy(scenario, 3));
  for (const name of ['demo-0', 'demo-1', 'demo-2']) {
    assert.equal(after.get(name), before.get(name));
  }
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
  });
});

test('F44: a leader transfers leadership before it restarts, and before it leaves', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  await moveLeaderTo(scenario, 2);
  await scenario.local().deletePod(2);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  assert.ok(
    journal.findLines(2, { membershipCall: 'MoveLeader' }).length > 0,
    `no leadership transfer before the restart:\n${journal
      .findLines(2, {})
      .map(({ line }) => line['msg'])
      .join('\n')}`,
  );
  await moveLeaderTo(scenario, 2);
  const from = journal.lines.length;
  scenario.local().scale(2);
  await waitUntilHealthy(scenario, 2);
  const moved = journal.lines.indexOf(
    journal.findLines(2, { membershipCall: 'MoveLeader' }, from)[0] ?? assert.fail(),
  );
  const removed = journal.lines.indexOf(
    journal.findLines(undefined, { membershipCall: 'MemberRemove', outcome: { kind: 'done' } })[0] ??
      assert.fail(),
  );
  assert.ok(moved < removed, 'leadership was transferred before the removal');
  t.diagnostic(`longest write gap: ${Math.round(writer.longestGapMs())} ms`);
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { ...FORMED, remove: 1 } });
});

test('F45: a healthy member does not leave while a remaining member is down', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const down = suspendMember(scenario, 1);
  await writer.waitForWrites(20);
  scenario.local().scale(2);
  await journal.until('Pod 2 is gone', () => !scenario.pods().includes(2));
  assert.equal(callsMade(scenario, 'remove'), 0);
  assert.ok(journal.findLines(2, { verdict: 'look-again', reason: 'QuorumAtRisk' }).length > 0);
  down.resume();
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { ...FORMED, remove: 1 } });
});

test('F47: in a two-member cluster, a member that is down is never removed, and both serve when it is back', async (t) => {
  const scenario = await startCluster(t, { size: 2 });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 2));
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const down = suspendMember(scenario, 1);
  await journal.waitForLine(0, { reason: 'QuorumLost' });
  down.resume();
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 2)), before);
  scenario.local().scale(1);
  await waitUntilHealthy(scenario, 1);
  scenario.local().scale(2);
  await assertInvariants(scenario, {
    voters: 2,
    writers: [writer],
    calls: { add: 2, promote: 2, remove: 1 },
  });
});

test('F86: when the StatefulSet is deleted, no member leaves and every volume is retained', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await waitUntilHealthy(scenario, 3);
  scenario.local().deleteStatefulSet();
  await scenario.journal.until('all Pods are gone', () => scenario.pods().length === 0);
  assert.equal(callsMade(scenario, 'remove'), 0);
  for (const ordinal of [0, 1, 2]) {
    assert.ok(existsSync(pathsOf(scenario.folder).dataOf(ordinal)));
  }
});
