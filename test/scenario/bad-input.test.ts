/** Faults in a member's environment, not in its data. The agent reports the fault and waits, and no data is lost. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { PORTS, pathsOf, podAddressOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { makeFolder, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants, countCalls } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { whileDown } from './support/suspend-member.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const FORMED = { add: 2, promote: 2 } as const;

test('a member keeps its ID and data while another process listens on one of its etcd ports', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  const { done: removedBefore } = countCalls(scenario, 'remove');
  const host = podAddressOf(scenario.local().template.block, 1);
  const occupant = createServer((socket) => socket.destroy());
  t.after(() => occupant.close());
  await whileDown(scenario, 1, () => occupant.listen({ host, port: PORTS.metrics }));
  await journal.waitForLine(1, { reason: 'PortTaken' });
  assert.equal(journal.findLines(1, { decision: 'set-data-aside' }).length, 0);
  assert.equal(countCalls(scenario, 'remove').done, removedBefore);
  occupant.close();
  await once(occupant, 'close');
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED, etcdExits: 2 });
});

test('an unreadable formation record does not stop running members or prevent their restart', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  const record = await readFormation(scenario);
  for (const text of ['{"phase":', '{"phase":"Sealed"}', undefined]) {
    await writeFormation(scenario, text);
    for (const ordinal of [0, 1, 2]) {
      scenario.kill(ordinal, 'agent');
      scenario.kill(ordinal, 'etcd');
    }
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  }
  await writeFormation(scenario, record);
  await writer.waitForWrites(20);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
});

test('F21: the agent reports a volume that has become read-only, and waits for it', {
  skip: process.getuid?.() === 0 ? false : 'mounting a file system requires root',
}, async (t) => {
  const folder = makeFolder();
  const volume = makeFolder();
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'tmpfs', volume]);
  t.after(() => {
    execFileSync('umount', ['-l', volume]);
    rmSync(volume, { recursive: true });
  });
  mkdirSync(pathsOf(folder).volumes, { recursive: true });
  symlinkSync(volume, pathsOf(folder).volumeOf(1));
  const scenario = await startCluster(t, { size: 3, folder });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  await whileDown(scenario, 1, () => execFileSync('mount', ['-o', 'remount,ro', volume]));
  await scenario.journal.waitForLine(1, { reason: 'VolumeUnreadable' }, 0);
  await writer.waitForWrites(20);
  execFileSync('mount', ['-o', 'remount,rw', volume]);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
});
