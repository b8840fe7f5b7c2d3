/** F57, F58, F62, F66, F84: outages in the environment of a healthy cluster. */
import assert from 'node:assert/strict';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathsOf, podAddressOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { errorCode } from '../../src/runtime/error-text.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { moveLeaderTo } from './support/move-leader.ts';
import { startNameServer, trueAddresses } from './support/name-server.ts';
import { makeFolderWithSmallDisks, NO_SMALL_DISKS } from './support/small-disks.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const FORMED = { add: 2, promote: 2 } as const;

test('F57: wrong DNS records do not affect a running cluster, even across a restart', async (t) => {
  const dns = await startNameServer(t);
  const scenario = await startCluster(t, { size: 3, agentEnv: dns.agentEnv });
  dns.publish(scenario, trueAddresses(scenario, [0, 1, 2]));
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  const { block } = scenario.local().template;
  dns.publish(scenario, { 0: podAddressOf(block, 1), 1: podAddressOf(block, 2), 2: podAddressOf(block, 0) });
  scenario.kill(1, 'etcd');
  await writer.waitForWrites(50);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
});

test('F58: without DNS, a running cluster keeps serving, and every member can restart', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  scenario.local().setDnsFault({ kind: 'silent' });
  for (const ordinal of [0, 1, 2]) {
    scenario.kill(ordinal, 'agent');
    scenario.kill(ordinal, 'etcd');
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  }
  await writer.waitForWrites(50);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
});

test('F66: an agent that was paused after deciding to remove a member observes again before it acts', async (t) => {
  const scenario = await startCluster(t, { size: 5 });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 5));
  const writer = startWriter(scenario);
  await moveLeaderTo(scenario, 0);
  scenario.local().setApiFault({ kind: 'slow', delayMs: 400 });
  const stop = journal.onLine(({ ordinal, line }) => {
    if (line['decision'] === 'remove-orphan') {
      stop();
      scenario.kill(ordinal, 'agent', 'SIGSTOP');
    }
  });
  scenario.local().scale(3);
  await Promise.all([3, 4].map((ordinal) => scenario.local().deletePod(ordinal, { force: true })));
  const { ordinal: remover } = await journal.waitForLine(undefined, { decision: 'remove-orphan' }, 0);
  scenario.local().setApiFault({ kind: 'none' });
  scenario.local().scale(5);
  await journal.until('Pods 3 and 4 serve again', () =>
    [3, 4].every((ordinal) => journal.statuses.get(ordinal)?.decision.kind === 'settled'),
  );
  scenario.kill(remover, 'agent', 'SIGCONT');
  await writer.waitForWrites(50);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 5)), before);
  await assertInvariants(scenario, { voters: 5, writers: [writer], calls: { add: 4, promote: 4 } });
});

test('F66: a leader whose machine was frozen returns as a follower and loses no data', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  await moveLeaderTo(scenario, 2);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  scenario.kill(2, 'agent', 'SIGSTOP');
  scenario.kill(2, 'etcd', 'SIGSTOP');
  await writer.waitForWrites(100);
  scenario.kill(2, 'etcd', 'SIGCONT');
  scenario.kill(2, 'agent', 'SIGCONT');
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
});

for (const fault of [
  { kind: 'unreachable' },
  { kind: 'status', code: 404 },
  { kind: 'status', code: 410 },
] as const) {
  const what = fault.kind === 'status' ? `returns ${fault.code}` : 'is unreachable';
  test(`F84: while the API ${what}, members serve, restart and are not removed`, async (t) => {
    const scenario = await startCluster(t, { size: 3 });
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    scenario.local().setApiFault(fault);
    await writer.waitForWrites(50);
    for (const ordinal of [0, 1, 2]) {
      scenario.kill(ordinal, 'agent');
      scenario.kill(ordinal, 'etcd');
    }
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
    await scenario.local().deletePod(2);
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
    scenario.local().setApiFault({ kind: 'none' });
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
  });
}

test('F62: a member with a full disk reports VolumeFull, keeps its data, and resumes when there is free space', {
  skip: NO_SMALL_DISKS,
}, async (t) => {
  const folder = makeFolderWithSmallDisks(t, '700m', [2]);
  const scenario = await startCluster(t, { size: 3, folder });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  await moveLeaderTo(scenario, 0);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const ballast = join(pathsOf(folder).volumeOf(2), 'ballast');
  fill(ballast);
  await growDatabase(scenario);
  await journal.waitForLine(2, { reason: 'VolumeFull' }, 0);
  assert.equal(journal.findLines(2, { decision: 'set-data-aside' }).length, 0);
  await writer.waitForWrites(20);
  rmSync(ballast);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED, etcdExits: 3 });
});

/** Fills the file system until no further chunk fits. */
function fill(ballast: string): void {
  const chunk = Buffer.alloc(64 * 1024);
  try {
    for (;;) {
      appendFileSync(ballast, chunk);
    }
  } catch (error) {
    assert.equal(errorCode(error), 'ENOSPC');
  }
}

/** Writes until the database has to grow. */
async function growDatabase(scenario: Scenario): Promise<void> {
  const client = scenario.clients.of(scenario.clientUrl(0));
  for (let number = 0; number < 200; number++) {
    await client.put(`large/${number}`).value('x'.repeat(200_000));
  }
}
