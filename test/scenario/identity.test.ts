/** Failure catalog, group B: which member a volume's data belongs to, and what the agent may do with the data. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { splitLines } from '../../src/playground/local/agent-log.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { agentCommandLine } from '../../src/playground/local/container-command-lines.ts';
import { makeGate } from '../../src/playground/local/pod-runner.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants, callsMade, freshStarts } from './support/cluster-invariants.ts';
import { idOf, moveLeaderTo } from './support/move-leader.ts';
import { freezeAtStart, suspendMember, waitForEtcdRestart, whileDown } from './support/suspend-member.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

test('F11: a lost volume and a lagging member never form a quorum, so no acknowledged write is lost', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  suspendMember(scenario, 2);
  const writer = startWriter(scenario);
  await writer.waitForWrites(50);
  await writer.stop();
  scenario.kill(2, 'agent');
  await scenario.stop();
  rmSync(pathsOf(scenario.folder).volumeOf(1), { recursive: true });
  const [fromEvent, fromLine] = [journal.events.length, journal.lines.length];
  await scenario.start();
  const zero = await freezeAtStart(scenario, 0, fromEvent);
  await journal.until('agent 1 reports why it waits', () =>
    ['QuorumLost', 'PeersUnreachable'].includes(journal.statuses.get(1)?.decision.reason ?? ''),
  );
  await journal.waitForLine(2, { decision: 'resume' }, fromLine);
  await journal.until('etcd 2 has no quorum', () => journal.statuses.get(2)?.decision.reason !== 'OwnData');
  assert.equal(callsMade(scenario, 'remove'), 0);
  zero.resume();
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 3, remove: 1 },
  });
});

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F12: a wiped member never votes under its old ID (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    await scenario.local().wipeVolume(1);
    const after = idsByName(await waitUntilHealthy(scenario, 3));
    assert.ok(![...before.values()].includes(after.get('demo-1') ?? before.get('demo-1') ?? assert.fail()));
    assert.equal(after.get('demo-0'), before.get('demo-0'));
    assert.equal(after.get('demo-2'), before.get('demo-2'));
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
    });
  });
}

test('F13: after the loss of two of three volumes, nothing changes, the survivor keeps its data, and all agents report QuorumLost', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  await writer.stop();
  await scenario.clients.of(scenario.clientUrl(0)).getAll().prefix('w/').keys();
  await Promise.all([scenario.local().wipeVolume(1), scenario.local().wipeVolume(2)]);
  await journal.until('all agents report QuorumLost', () =>
    [0, 1, 2].every((ordinal) => journal.statuses.get(ordinal)?.decision.reason === 'QuorumLost'),
  );
  assert.deepEqual(
    [callsMade(scenario, 'add'), callsMade(scenario, 'remove'), freshStarts(scenario)],
    [2, 0, 1],
  );
  const kept = await scenario.clients
    .of(scenario.clientUrl(0))
    .getAll()
    .prefix('w/')
    .serializable(true)
    .strings();
  const { keyOf, textOf } = writer.keys;
  assert.deepEqual(
    Object.entries(kept),
    [...writer.acknowledged].map((number) => [keyOf(number), textOf(number)]),
  );
});

test('F14: after the loss of every volume, no member starts an empty cluster, and all agents report PeersUnreachable', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  const from = journal.lines.length;
  await Promise.all([0, 1, 2].map((ordinal) => scenario.local().wipeVolume(ordinal)));
  await journal.until('all agents report PeersUnreachable', () =>
    [0, 1, 2].every((ordinal) => journal.findLines(ordinal, { reason: 'PeersUnreachable' }, from).length > 0),
  );
  assert.equal(freshStarts(scenario), 1);
  assert.equal(journal.findLines(undefined, { decision: 'seed' }, from).length, 0);
});

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F15: rolling a volume back to an old copy loses no acknowledged write (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    const { journal } = scenario;
    const { dataOf } = pathsOf(scenario.folder);
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    const copy = join(temporaryFolder(t), 'copy');
    await whileDown(scenario, 2, () => cpSync(dataOf(2), copy, { recursive: true }));
    await waitUntilHealthy(scenario, 3);
    await writer.waitForWrites(200);
    await whileDown(scenario, 2, () => {
      rmSync(dataOf(2), { recursive: true });
      cpSync(copy, dataOf(2), { recursive: true });
    });
    await waitUntilHealthy(scenario, 3);
    const failed = journal.findLines(2, { reason: 'DataUnusable' }).length > 0;
    t.diagnostic(
      failed ? 'etcd rejected the old copy, and the member was replaced' : 'etcd caught up from the old copy',
    );
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: failed ? { add: 3, promote: 3, remove: 1 } : { add: 2, promote: 2 },
      etcdExits: 6,
    });
  });
}

test('F16: a second Pod with the same ordinal and a clone of the volume never starts etcd', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { template } = scenario.local();
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  const folder = temporaryFolder(t);
  cpSync(template.paths.volumeOf(1), join(folder, 'volume'), { recursive: true });
  mkdirSync(join(folder, 'run'));
  const gate = join(folder, 'run', 'etcd.yaml');
  makeGate(gate);
  const command = agentCommandLine(template, 1, 'the-pod-that-was');
  const address = `${template.block}.21`;
  const agent = spawn(command.file, command.args, {
    env: {
      ...command.env,
      QUORATE_POD_IP: address,
      QUORATE_VOLUME: join(folder, 'volume'),
      QUORATE_GATE: gate,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const etcd = spawn(template.etcdPath, [`--config-file=${gate}`], { stdio: 'ignore', cwd: '/proc' });
  // Listen for the exits now: etcd exits as soon as the agent releases the gate, possibly before the cleanup runs.
  const exits = [agent, etcd].map((child) => once(child, 'exit'));
  t.after(async () => {
    etcd.kill('SIGKILL');
    agent.kill('SIGKILL');
    await Promise.all(exits);
  });
  agent.stdout.on(
    'data',
    splitLines((line) => scenario.journal.recordLine(21, JSON.parse(line))),
  );
  await scenario.journal.waitForLine(21, { reason: 'PodSuperseded' }, 0);
  await writer.waitForWrites(50);
  assert.equal(scenario.journal.findLines(21, { decision: 'resume' }).length, 0);
  assert.equal(etcd.exitCode, null);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('a member that has missed the new peer URL of the leader corrects its own URL, and catches up', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const members = await waitUntilHealthy(scenario, 3);
  await moveLeaderTo(scenario, 0);
  const mislist = (ordinal: number) =>
    createEtcd3MemberApi(scenario.clients).updatePeerUrl(
      scenario.clientUrl(0),
      idOf(scenario, members, ordinal),
      `http://127.0.0.1:${ordinal + 1}`,
      t.signal,
    );

  // As during a change of peer TLS, neither the leader nor the member can then dial the other.
  scenario.kill(0, 'agent', 'SIGSTOP');
  scenario.kill(2, 'agent', 'SIGSTOP');
  await mislist(2);
  await mislist(0);
  const listOfThird = () => scenario.clients.of(scenario.clientUrl(2)).cluster.memberList({});
  while (!JSON.stringify(await listOfThird()).includes('"http://127.0.0.1:1"')) {
    t.signal.throwIfAborted();
  }
  const from = scenario.journal.events.length;
  scenario.kill(2, 'etcd', 'SIGTERM');
  await waitForEtcdRestart(scenario, 2, from);
  scenario.kill(0, 'agent', 'SIGCONT');
  await scenario.journal.waitForLine(0, { membershipCall: 'MemberUpdate' });
  scenario.kill(2, 'agent', 'SIGCONT');

  await scenario.journal.waitForLine(2, { decision: 'correct-peer-url', stage: 'starting' });
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), idsByName(members));
});
