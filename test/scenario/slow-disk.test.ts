/** A leader with a slow disk delays every client write until another member leads. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_FAULTY_DISKS } from '../support/faulty-disk.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { moveLeaderTo } from './support/move-leader.ts';
import { startClusterOnDisks } from './support/power-cuts.ts';
import { delaySyncs, NO_SLOW_SYNCS, pidOfEtcd } from './support/slow-syncs.ts';
import { databaseOf } from './support/volumes.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

test('a leader with a slow disk transfers leadership to a voter with a faster disk, and remains a voter', {
  skip: NO_SLOW_SYNCS,
}, async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await waitUntilHealthy(scenario, 3);
  await moveLeaderTo(scenario, 1);
  const writer = startWriter(scenario);
  delaySyncs(t, pidOfEtcd(scenario, 1), 150);
  await scenario.journal.waitForLine(1, { decision: 'hand-over', reason: 'DiskSlow' });
  await scenario.journal.waitForLine(1, { decision: 'settled', reason: 'DiskSlow' });
  await writer.waitForWrites(100);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

for (const version of TRIED_ETCD_VERSIONS) {
  for (const [fault, delayMs, isDatabaseOnly] of [
    ['syncs of 1 s', 1_000, false],
    ['stalled database syncs', 600_000, true],
  ] as const) {
    test(`F64: a leader with ${fault} transfers leadership, and names the disk (${version})`, {
      skip: NO_SLOW_SYNCS,
    }, async (t) => {
      // With the default timeout, the followers may start an election before the agent acts.
      const scenario = await startCluster(t, { size: 3, version, etcdOptions: { electionTimeoutMs: 3_000 } });
      const { journal } = scenario;
      const ids = idsByName(await waitUntilHealthy(scenario, 3));
      await moveLeaderTo(scenario, 1);
      const writer = startWriter(scenario);
      await writer.waitForWrites(200);

      const file = isDatabaseOnly ? databaseOf(scenario, 1) : undefined;
      const heal = delaySyncs(t, pidOfEtcd(scenario, 1), delayMs, file);
      await journal.waitForLine(1, { decision: 'hand-over', reason: 'DiskSlow' });
      await journal.until('another member leads', () =>
        ['demo-0', 'demo-2'].some((name) => ids.get(name) === journal.statuses.get(0)?.etcd.leaderId),
      );
      await writer.waitForWrites(100);
      await heal();
      await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
    });
  }
}

test('F64: leadership stays if all disks are slow', { skip: NO_SLOW_SYNCS }, async (t) => {
  const scenario = await startCluster(t, { size: 3, etcdOptions: { electionTimeoutMs: 3_000 } });
  await waitUntilHealthy(scenario, 3);
  startWriter(scenario);
  const heals = [0, 1, 2].map((ordinal) => delaySyncs(t, pidOfEtcd(scenario, ordinal), 700));

  await Promise.all(
    [0, 1, 2].map((ordinal) => scenario.journal.waitForLine(ordinal, { reason: 'DiskSlow' })),
  );
  for (let write = 0; write < 8; write++) {
    await scenario.clients
      .of(scenario.clientUrl(0))
      .put('slow')
      .value(write)
      .exec()
      .catch(() => {});
  }
  assert.deepEqual(scenario.journal.findLines(undefined, { decision: 'hand-over' }), []);
  await Promise.all(heals.map((heal) => heal()));
});

test('F64: a frozen or read-only disk is reported as such, and not as a lost quorum', {
  skip: NO_FAULTY_DISKS,
}, async (t) => {
  const scenario = await startClusterOnDisks(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  await moveLeaderTo(scenario, 1);
  const writer = startWriter(scenario);
  // A write to the frozen volume would block the agent, which then reports nothing.
  await journal.until('agent 1 has written its marker', () => {
    const status = journal.statuses.get(1);
    return status?.verifiedAtIndex !== undefined && status.decision.kind === 'settled';
  });

  const from = journal.lines.length;
  scenario.disk(1).freeze();
  await journal.until('agent 1 names the disk', () => {
    const status = journal.statuses.get(1);
    return status?.decision.reason === 'DiskSlow' && status.etcd.state === 'unresponsive';
  });
  await writer.waitForWrites(20);
  assert.deepEqual(journal.findLines(1, { reason: 'QuorumLost' }, from), []);
  scenario.disk(1).thaw();
  await waitUntilHealthy(scenario, 3);

  scenario.disk(1).failWrites();
  await journal.waitForLine(1, { decision: 'wait', reason: 'VolumeUnwritable' });
  scenario.cutPower(1);
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 2, promote: 2 },
    etcdExits: 9,
  });
});
