/** Failure catalog, group B: volumes with a removed member's data, another cluster's data, or damaged files. */

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { randomAddressSeed } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { makeFolder, type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { whileDown } from './support/suspend-member.ts';
import { deleteClusterObjects, quarantined } from './support/volumes.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F17: the retained data of a removed member is quarantined, and the Pod rejoins as a new member (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    scenario.local().scale(1);
    await waitUntilHealthy(scenario, 1);
    const from = scenario.journal.lines.length;
    scenario.local().scale(3);
    await waitUntilHealthy(scenario, 3);
    for (const ordinal of [1, 2]) {
      assert.equal(
        scenario.journal.findLines(ordinal, { decision: 'set-data-aside', reason: 'RemovedData' }, from)
          .length,
        1,
      );
      assert.equal(quarantined(scenario, ordinal).length, 1);
    }
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 4, promote: 4, remove: 2 },
    });
  });
}

test('F17: a removed member never starts with its old data, even if its peers do not respond in time', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  scenario.local().scale(1);
  await waitUntilHealthy(scenario, 1);
  const from = journal.lines.length;
  scenario.kill(0, 'etcd', 'SIGSTOP');
  scenario.local().scale(3);
  await journal.until('agents 1 and 2 have made a decision', () =>
    [1, 2].every(
      (ordinal) =>
        journal.findLines(ordinal, { reason: 'PeersUnreachable' }, from).length > 0 ||
        journal.findLines(ordinal, { decision: 'resume' }, from).length > 0,
    ),
  );
  scenario.kill(0, 'etcd', 'SIGCONT');
  await waitUntilHealthy(scenario, 3);
  for (const ordinal of [1, 2]) {
    assert.equal(journal.findLines(ordinal, { decision: 'resume' }, from).length, 0);
    assert.equal(quarantined(scenario, ordinal).length, 1);
  }
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
  });
});

test('F17, F43: after a scale-down and hibernation, the remaining member resumes and the removed ones rejoin as new members', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  for (const size of [1, 0]) {
    scenario.local().scale(size);
    await scenario.journal.until(`${size} Pods are left`, () => scenario.pods().length === size);
  }
  scenario.local().scale(3);
  const after = idsByName(await waitUntilHealthy(scenario, 3));
  assert.equal(after.get('demo-0'), before.get('demo-0'));
  assert.notEqual(after.get('demo-1'), before.get('demo-1'));
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
  });
});

test('F18: a new cluster on the volumes of a deleted cluster of the same name starts nothing until the user adopts them', async (t) => {
  const seed = randomAddressSeed();
  const scenario = await startCluster(t, { size: 3, seed });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  await writer.stop();
  await scenario.stop();
  deleteClusterObjects(scenario);
  const from = journal.lines.length;
  await scenario.start();
  await journal.until('all agents report FormationBlocked', () =>
    [0, 1, 2].every((ordinal) => journal.statuses.get(ordinal)?.decision.reason === 'FormationBlocked'),
  );
  assert.equal(journal.findLines(undefined, { stage: 'starting' }, from).length, 0, 'nothing was started');
  const blocked = parseFormationRecord((await readFormation(scenario)) ?? '');
  assert.ok(!('invalid' in blocked) && blocked.phase === 'Blocked');
  const [clusterId] = journal.clusterIds;
  const { clusterUid, generation, maxLearners } = blocked;
  const adopted = { phase: 'Formed', clusterUid, generation, maxLearners, clusterId };
  await writeFormation(scenario, JSON.stringify(adopted));
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('F18: in a formed cluster, the data of another cluster is quarantined instead of started', async (t) => {
  const other = await startCluster(t, { size: 1 });
  await waitUntilHealthy(other, 1);
  await other.stop();
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  cpSync(pathsOf(other.folder).volumeOf(0), pathsOf(scenario.folder).volumeOf(1), { recursive: true });
  scenario.local().scale(2);
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { add: 1, promote: 1 } });
  assert.equal(
    scenario.journal.findLines(1, { decision: 'set-data-aside', reason: 'ForeignData' }).length,
    1,
  );
  assert.equal(quarantined(scenario, 1).length, 1);
});

for (const [what, reason, damage] of [
  ['a WAL with an unreadable header', 'DataUnreadable', (wal: string) => overwrite(wal, 64)],
  ['a WAL with a corrupt record', 'DataUnusable', (wal: string) => replaceIn(wal, 'value of w/', 'VALUE')],
] as const) {
  test(`F19: ${what} is quarantined, and the member is replaced, if a quorum serves`, async (t) => {
    const scenario = await startCluster(t, { size: 3 });
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    await writer.waitForWrites(50);
    await whileDown(scenario, 1, () => damage(onlyWal(scenario, 1)));
    await scenario.journal.waitForLine(1, { decision: 'set-data-aside', reason });
    assert.notEqual(idsByName(await waitUntilHealthy(scenario, 3)).get('demo-1'), before.get('demo-1'));
    assert.equal(quarantined(scenario, 1).length, 1);
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
      etcdExits: 6,
    });
  });

  test(`F19: ${what} is never quarantined if it is the only copy`, async (t) => {
    const scenario = await startCluster(t, { size: 1 });
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 1);
    const writer = startWriter(scenario);
    await writer.waitForWrites(50);
    await writer.stop();
    const kept = join(temporaryFolder(t), 'wal');
    await whileDown(scenario, 0, () => {
      cpSync(onlyWal(scenario, 0), kept);
      damage(onlyWal(scenario, 0));
    });
    await journal.until('the agent reports the damage', () => journal.statuses.get(0)?.damage !== undefined);
    assert.equal(journal.findLines(0, { decision: 'set-data-aside' }).length, 0);
    assert.equal(quarantined(scenario, 0).length, 0);

    cpSync(kept, onlyWal(scenario, 0));
    await scenario.local().deletePod(0);
    await assertInvariants(scenario, { voters: 1, writers: [writer], calls: {}, etcdExits: 20 });
  });
}

test('F21: lost+found and an empty data directory do not count as data', async (t) => {
  const folder = makeFolder();
  const { volumeOf, dataOf } = pathsOf(folder);
  mkdirSync(join(volumeOf(0), 'lost+found'), { recursive: true });
  mkdirSync(join(dataOf(1), 'lost+found'), { recursive: true });
  mkdirSync(join(dataOf(2), 'member', 'wal'), { recursive: true });
  mkdirSync(join(dataOf(2), 'member', 'snap'), { recursive: true });
  const scenario = await startCluster(t, { size: 3, folder });
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
});

test('F21: the agent waits for an unreadable volume, and does not treat it as empty', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  const wal = join(pathsOf(scenario.folder).dataOf(1), 'member', 'wal');
  await whileDown(scenario, 1, () => {
    renameSync(wal, `${wal}.away`);
    writeFileSync(wal, 'no directory');
  });
  await journal.until(
    'agent 1 reports VolumeUnreadable',
    () => journal.statuses.get(1)?.decision.reason === 'VolumeUnreadable',
  );
  await writer.waitForWrites(20);
  rmSync(wal);
  renameSync(`${wal}.away`, wal);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('F21: an invalid marker is quarantined, and the member keeps its ID and data', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const marker = join(pathsOf(scenario.folder).volumeOf(1), 'quorate.json');
  await whileDown(scenario, 1, () => writeFileSync(marker, '{"volumeId":'));
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await scenario.journal.until('the marker is valid again', () => isJson(marker));
  assert.equal(quarantined(scenario, 1).length, 1);
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
});

function onlyWal(scenario: Scenario, ordinal: number): string {
  const folder = join(pathsOf(scenario.folder).dataOf(ordinal), 'member', 'wal');
  const segments = readdirSync(folder).filter((name) => name.endsWith('.wal'));
  assert.equal(segments.length, 1);
  return join(folder, segments[0] ?? '');
}

function overwrite(path: string, bytes: number): void {
  const content = readFileSync(path);
  writeFileSync(path, content.fill(0x5a, 0, bytes));
}

function replaceIn(path: string, text: string, by: string): void {
  const bytes = readFileSync(path);
  assert.ok(bytes.includes(text), `${text} is not in ${path} yet`);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) {
    bytes.write(by, at);
  }
  writeFileSync(path, bytes);
}

function isJson(path: string): boolean {
  try {
    JSON.parse(readFileSync(path, 'utf8'));
    return true;
  } catch {
    return false;
  }
}
