/** Runs another etcd minor version on the same data. WAL entries from 3.5 must not crash 3.7. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readWalSinceSnapshot } from '../../src/adapters/etcd/read-wal-since-snapshot.ts';
import { formatFormationRecord, parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { parseMarker } from '../../src/model/volume-identity-marker.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { changeVersionAtOnce, rollVersion } from './support/change-version.ts';
import { makeFolder, type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { whileDown } from './support/suspend-member.ts';
import { assertUnmanagedKeys, runUnmanagedEtcd } from './support/unmanaged-etcd.ts';
import { quarantined } from './support/volumes.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const KEYS = { one: '1', two: '2', three: '3' };
const NO_CALLS = { add: 0, promote: 0 };
const TWO_JOINS = { add: 2, promote: 2 };
const QUARANTINE = { decision: 'set-data-aside' };

test('one member with three keys upgrades from 3.5 through 3.6 to 3.7 without a crash', async (t) => {
  const scenario = await startCluster(t, { size: 1, version: '3.5.35' });
  await waitUntilHealthy(scenario, 1);
  await putKeys(scenario);
  assert.ok(await isLogOld(scenario, 0));
  await changeVersionAtOnce(scenario, '3.6.16');
  await waitUntilHealthy(scenario, 1);
  await waitForCleanMark(scenario, 0, 6);
  assert.match(
    messagesOf(scenario, 0, { decision: 'resume' }).at(-1) ?? '',
    /\bsnapshot after \d+ entries\b/,
  );
  assert.ok(
    !(await isLogOld(scenario, 0)),
    'the snapshot exists as soon as the member serves, even in an idle cluster',
  );
  await changeVersionAtOnce(scenario, '3.7.3');
  await waitUntilHealthy(scenario, 1);
  await waitForCleanMark(scenario, 0, 7);
  await assertKeys(scenario, 0);
  await assertInvariants(scenario, { voters: 1, calls: NO_CALLS });
  assert.equal(scenario.journal.findLines(undefined, QUARANTINE).length, 0);
});

test('only the start that cleans the WAL uses a different snapshot count', async (t) => {
  const etcdOptions = { snapshotCount: 7_777 };
  const scenario = await startCluster(t, { size: 1, version: '3.5.35', etcdOptions });
  await waitUntilHealthy(scenario, 1);
  await changeVersionAtOnce(scenario, '3.6.16');
  await waitUntilHealthy(scenario, 1);
  await waitForCleanMark(scenario, 0, 6);
  await scenario.local().deletePod(0);
  await waitUntilHealthy(scenario, 1);
  const log = readFileSync(pathsOf(scenario.folder).logOf(0, 'etcd'), 'utf8');
  const counts = [...log.matchAll(/"snapshot-count":([0-9]+)/g)].map(([, count]) => Number(count));
  const [first, cleaning = 0, ...later] = [...new Set(counts)];
  assert.equal(first, 7_777);
  assert.ok(cleaning < 100);
  assert.deepEqual(later, []);
  assert.equal(counts.at(-1), 7_777);
  await assertInvariants(scenario, { voters: 1, calls: NO_CALLS, writers: [] });
});

test('three members upgrade one at a time from 3.5 through 3.6 to 3.7 while a client writes', {
  timeout: 240_000,
}, async (t) => {
  const scenario = await startCluster(t, { size: 3, version: '3.5.35' });
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(50);
  await rollVersion(scenario, '3.6.16');
  for (const ordinal of scenario.pods()) {
    await waitForCleanMark(scenario, ordinal, 6);
    assert.ok(!(await isLogOld(scenario, ordinal)));
  }
  await rollVersion(scenario, '3.7.3');
  for (const ordinal of scenario.pods()) {
    await waitForCleanMark(scenario, ordinal, 7);
  }
  await writer.waitForWrites(50);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: TWO_JOINS });
  assert.equal(scenario.journal.findLines(undefined, QUARANTINE).length, 0);
});

test('etcd 3.7 is not started on a 3.5 WAL that an unmanaged 3.6 left, and going back to 3.6 cleans the WAL', async (t) => {
  const folder = makeFolder();
  const volume = pathsOf(folder).volumeOf(0);
  await runUnmanagedEtcd(t, '3.5.35', volume, 'default.etcd');
  const unmanaged = await runUnmanagedEtcd(t, '3.6.16', volume, 'default.etcd');
  const scenario = await startCluster(t, { size: 1, version: '3.7.3', folder });
  const { journal } = scenario;
  await adopt(scenario);
  await journal.until('the agent reports DataTooOld', () => reasonOf(scenario, 0) === 'DataTooOld');
  const message = journal.statuses.get(0)?.decision.message ?? '';
  assert.match(message, /\b3\.7\b.*\b3\.5\b/);
  assert.match(message, /\bback to 3\.6\b/);
  assert.equal(journal.statuses.get(0)?.log, 'old');
  await scenario.local().setEtcdVersion('3.6.16', t.signal);
  await scenario.local().deletePod(0);
  await waitUntilHealthy(scenario, 1);
  await waitForCleanMark(scenario, 0, 6);
  await assertUnmanagedKeys(scenario, unmanaged, 0);
  await scenario.local().setEtcdVersion('3.7.3', t.signal);
  await scenario.local().deletePod(0);
  await waitUntilHealthy(scenario, 1);
  await assertUnmanagedKeys(scenario, unmanaged, 0);
  assert.equal(journal.findLines(undefined, QUARANTINE).length, 0);
  await assertInvariants(scenario, { voters: 1, calls: NO_CALLS, freshStarts: 0 });
});

test('a 3.7 member whose WAL is too old rejoins as a new member if a 3.7 leader serves', {
  timeout: 240_000,
}, async (t) => {
  const scenario = await startCluster(t, { size: 3, version: '3.5.35' });
  await waitUntilHealthy(scenario, 3);
  const data = pathsOf(scenario.folder).dataOf(2);
  const kept = join(temporaryFolder(t), 'data');
  await whileDown(scenario, 2, () => cpSync(data, kept, { recursive: true }));
  await waitUntilHealthy(scenario, 3);
  for (const version of ['3.6.16', '3.7.3']) {
    await changeVersionAtOnce(scenario, version);
    await waitUntilHealthy(scenario, 3);
  }
  const writer = startWriter(scenario);
  await writer.waitForWrites(50);
  await whileDown(scenario, 2, () => {
    rmSync(data, { recursive: true });
    cpSync(kept, data, { recursive: true });
    rmSync(join(pathsOf(scenario.folder).volumeOf(2), 'quorate.json'));
  });
  await scenario.journal.waitForLine(2, { ...QUARANTINE, reason: 'DataTooOld' }, 0);
  await waitUntilHealthy(scenario, 3);
  assert.match(quarantined(scenario, 2)[0] ?? '', /-DataTooOld$/);
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 3, remove: 1 },
  });
});

async function putKeys(scenario: Scenario): Promise<void> {
  for (const [key, value] of Object.entries(KEYS)) {
    await scenario.clients.of(scenario.clientUrl(0)).put(key).value(value);
  }
}

async function assertKeys(scenario: Scenario, ordinal: number): Promise<void> {
  const found = await scenario.clients.of(scenario.clientUrl(ordinal)).getAll().strings();
  assert.deepEqual(found, KEYS);
}

/** Returns whether the current WAL of `ordinal` would crash etcd 3.7. */
async function isLogOld(scenario: Scenario, ordinal: number): Promise<boolean> {
  const tail = await readWalSinceSnapshot(pathsOf(scenario.folder).dataOf(ordinal), 7, scenario.t.signal);
  assert.equal(tail.kind, 'read');
  return tail.lastV2Index !== null;
}

/** Waits until the marker of `ordinal` records that its WAL is clean for etcd 3.`minor`. */
async function waitForCleanMark(scenario: Scenario, ordinal: number, minor: number): Promise<void> {
  const path = join(pathsOf(scenario.folder).volumeOf(ordinal), 'quorate.json');
  await scenario.journal.until(`the marker of member ${ordinal} records a clean WAL for 3.${minor}`, () => {
    const marker = parseMarker(existsSync(path) ? readFileSync(path, 'utf8') : '');
    return !('invalid' in marker) && marker.logCleanFor === minor;
  });
}

function messagesOf(
  scenario: Scenario,
  ordinal: number,
  matches: Readonly<Record<string, unknown>>,
): readonly string[] {
  return scenario.journal.findLines(ordinal, matches).map(({ line }) => String(line['msg']));
}

function reasonOf(scenario: Scenario, ordinal: number): string | undefined {
  return scenario.journal.statuses.get(ordinal)?.decision.reason;
}

/** Adopts the data that blocks formation, as a user would. */
async function adopt(scenario: Scenario): Promise<void> {
  await scenario.journal.until(
    'the agent reports FormationBlocked',
    () => reasonOf(scenario, 0) === 'FormationBlocked',
  );
  const record = parseFormationRecord((await readFormation(scenario)) ?? '');
  const clusterId = scenario.journal.statuses.get(0)?.data?.clusterId;
  assert.ok(!('invalid' in record) && clusterId !== undefined);
  const { clusterUid } = record;
  const formed = { phase: 'Formed', clusterUid, generation: 1, maxLearners: 1, clusterId } as const;
  await writeFormation(scenario, formatFormationRecord(formed));
}
