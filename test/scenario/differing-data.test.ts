/** F20: a member's data differs from that of the others, as after silent disk corruption. */
import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { test } from 'node:test';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { overwriteBoltValue, readBoltBucket } from '../../src/adapters/etcd/read-bbolt-bucket.ts';
import { readMetrics } from '../../src/adapters/etcd/startup-status-reader.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { until } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { idOf, leaderUrl, moveLeaderTo } from './support/move-leader.ts';
import { suspendMember, waitForEtcdRestart, whileDown } from './support/suspend-member.ts';
import { databaseOf, EARLY_SNAPSHOTS, quarantined } from './support/volumes.ts';
import { confirmedList, waitUntilHealthy } from './support/wait-until-healthy.ts';

for (const version of ['3.6.16', '3.7.3'] as const) {
  test(`a member with silently corrupted data is detected at startup and replaced (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await waitUntilHealthy(scenario, 3);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(ORIGINAL_VALUE);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    await whileDown(scenario, 1, () => corruptValue(scenario, 1));
    await scenario.journal.waitForLine(1, { decision: 'set-data-aside', reason: 'DataUnusable' });
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
      etcdExits: 6,
    });
    assert.equal(await scenario.clients.of(scenario.clientUrl(1)).get('honest').string(), ORIGINAL_VALUE);
  });
}

for (const version of ['3.5.35', '3.6.16'] as const) {
  test(`a member whose data differs after a start without quorum is detected and rejoins as a new member (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 3);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(ORIGINAL_VALUE);
    await scenario.clients.of(scenario.clientUrl(2)).get('honest').string();
    await scenario.stop();
    corruptValue(scenario, 2);
    await scenario.start();
    await journal.waitForLine(undefined, { decision: 'remove-orphan', reason: 'HashMismatch' });
    await journal.waitForLine(2, { decision: 'set-data-aside', reason: 'RemovedData' });
    await waitUntilHealthy(scenario, 3);
    for (const ordinal of [0, 1, 2]) {
      assert.equal(
        await scenario.clients.of(scenario.clientUrl(ordinal)).get('honest').string(),
        ORIGINAL_VALUE,
      );
    }
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`after etcd raises a CORRUPT alarm, the member rejoins as a new member and the alarm is disarmed (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await waitUntilHealthy(scenario, 3);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(ORIGINAL_VALUE);
    // No client writes during the corruption, because etcd would move the modified pages and crash.
    await until(async () => readFileSync(databaseOf(scenario, 2)).includes(ORIGINAL_VALUE));
    corruptValue(scenario, 2);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    await raiseCorruption(scenario, 2);
    await scenario.journal.waitForLine(undefined, { decision: 'remove-orphan', reason: 'HashMismatch' });
    await scenario.journal.waitForLine(undefined, { decision: 'disarm-corrupt-alarm' });
    await writer.waitForWrites(20);
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
      etcdExits: 1,
    });
    assert.equal(await scenario.clients.of(scenario.clientUrl(2)).get('honest').string(), ORIGINAL_VALUE);
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`with corruptionChecks AfterCompaction, no member computes a hash at startup, and the next compaction detects the corruption (${version})`, async (t) => {
    const etcdOptions = {
      corruptionChecks: 'AfterCompaction',
      extraArgs: { 'compact-hash-check-time': '1s' },
    };
    const scenario = await startCluster(t, { size: 3, version, etcdOptions });
    await waitUntilHealthy(scenario, 3);
    const client = scenario.clients.of(scenario.clientUrl(0));
    const { header } = await client.put('honest').value(ORIGINAL_VALUE);
    await until(async () => readFileSync(databaseOf(scenario, 2)).includes(ORIGINAL_VALUE));
    // A page can reach the file before its transaction is committed. A later write shows that the commit is done.
    await client.put('later').value('a-later-transaction');
    await until(async () => readFileSync(databaseOf(scenario, 2)).includes('a-later-transaction'));
    await whileDown(scenario, 2, () => corruptValue(scenario, 2));
    await waitForValue(scenario, 2, ORIGINAL_VALUE.toUpperCase());
    assert.deepEqual(await Promise.all([0, 1, 2].map((each) => countHashes(scenario, each))), [0, 0, 0]);

    await client.kv.compact({ revision: header.revision });
    await scenario.journal.waitForLine(undefined, { decision: 'disarm-corrupt-alarm' });
    await waitForValue(scenario, 2, ORIGINAL_VALUE);
    assert.ok((await countHashes(scenario, 0)) > 0);
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F20: a corrupt leader and its copy do not outvote the last correct member (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version, etcdOptions: EARLY_SNAPSHOTS });
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 3);
    await moveLeaderTo(scenario, 0);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(ORIGINAL_VALUE);
    const writer = startWriter(scenario);
    await writer.waitForWrites(200);
    await writer.stop();

    corruptValue(scenario, 0);
    await scenario.local().wipeVolume(1);
    await journal.until('the leader reports that the evidence is divided', () =>
      /demo-1 was copied/.test(journal.statuses.get(0)?.decision.message ?? ''),
    );
    await waitForValue(scenario, 2, ORIGINAL_VALUE);

    // At a restart, it is etcd that finds the difference, and exits.
    scenario.kill(2, 'etcd');
    await journal.waitForLine(2, { decision: 'wait', reason: 'HashMismatch' });

    // etcd cannot compare a compacted revision, so it would start and receive the leader's database.
    await writeAndCompact(scenario);
    const { podUid } = journal.statuses.get(2) ?? {};
    await scenario.local().deletePod(2);
    await journal.until('the next Pod holds the data too', () => {
      const status = journal.statuses.get(2);
      return status?.podUid !== podUid && status?.decision.reason === 'HashMismatch';
    });

    scenario.kill(1, 'etcd', 'SIGSTOP');
    await journal.until('the data is offered for a recovery', () => {
      const status = journal.statuses.get(2);
      return status?.decision.reason === 'QuorumLost' && status.lastEntry !== undefined;
    });
    assert.ok(readFileSync(databaseOf(scenario, 2)).includes(ORIGINAL_VALUE));
    assert.deepEqual(journal.findLines(undefined, { decision: 'remove-orphan' }), []);
    assert.deepEqual(quarantined(scenario, 2), []);
  });

  test(`F20: the voters can be compared when nothing was written after a compaction (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version, etcdOptions: EARLY_SNAPSHOTS });
    await waitUntilHealthy(scenario, 3);
    await moveLeaderTo(scenario, 0);
    const down = suspendMember(scenario, 1);
    await writeAndCompact(scenario);
    down.resume();

    await waitUntilCopyIsVerified(scenario, 1);
  });

  test(`F20: a member that has caught up by snapshot becomes a witness again (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version, etcdOptions: EARLY_SNAPSHOTS });
    await waitUntilHealthy(scenario, 3);
    await moveLeaderTo(scenario, 0);
    const down = suspendMember(scenario, 1);
    const writer = startWriter(scenario);
    await writer.waitForWrites(200);
    down.resume();
    await waitUntilCopyIsVerified(scenario, 1);
    await writer.stop();

    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(ORIGINAL_VALUE);
    await until(() => readFileSync(databaseOf(scenario, 2)).includes(ORIGINAL_VALUE));
    corruptValue(scenario, 2);
    await raiseCorruption(scenario, 2);
    await scenario.journal.waitForLine(0, { decision: 'remove-orphan', reason: 'HashMismatch' });
  });

  test(`F88: a voter with a lower revision at the same applied index is replaced (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await waitUntilHealthy(scenario, 3);
    await moveLeaderTo(scenario, 0);
    const database = databaseOf(scenario, 2);
    const writer = startWriter(scenario);
    await writer.waitForWrites(50);
    scenario.kill(2, 'etcd', 'SIGSTOP');
    const stale = readFileSync(database);
    scenario.kill(2, 'etcd', 'SIGCONT');
    await writer.waitForWrites(100);
    await writer.stop();
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(ORIGINAL_VALUE);
    await scenario.clients.of(scenario.clientUrl(2)).get('honest').string();
    await createEtcd3MaintenanceApi(scenario.clients).flushCompaction(scenario.clientUrl(2), t.signal);

    const down = suspendMember(scenario, 2);
    await waitForEtcdRestart(scenario, 2, scenario.journal.events.length);
    const index = (await readBoltBucket(database, 'meta')).get('consistent_index') ?? assert.fail();
    writeFileSync(database, stale);
    await overwriteBoltValue(database, 'meta', 'consistent_index', index);
    down.resume();

    await scenario.journal.waitForLine(0, { decision: 'remove-orphan', reason: 'HashMismatch' });
    await scenario.journal.waitForLine(2, { decision: 'set-data-aside' });
    await assertInvariants(scenario, { voters: 3, writers: [writer], etcdExits: 1 });
  });
}

async function writeAndCompact(scenario: Scenario): Promise<void> {
  const client = scenario.clients.of(scenario.clientUrl(0));
  let revision = '';
  for (let key = 0; key < 200; key++) {
    revision = (await client.put(`key-${key}`).value('')).header.revision;
  }
  await client.kv.compact({ revision, physical: true });
}

async function waitUntilCopyIsVerified({ journal }: Scenario, ordinal: number): Promise<void> {
  await journal.until('the copy is verified', () => {
    const { copiedAtIndex, verifiedAtIndex } = journal.statuses.get(ordinal) ?? {};
    return Number(copiedAtIndex) > 200 && Number(verifiedAtIndex) >= Number(copiedAtIndex);
  });
}

async function waitForValue(scenario: Scenario, ordinal: number, value: string): Promise<void> {
  const read = () => scenario.clients.of(scenario.clientUrl(ordinal)).get('honest').string();
  await until(async () => (await read().catch(() => null)) === value);
}

/** Returns how often the member's etcd has read its entire database to compute a hash. */
async function countHashes(scenario: Scenario, ordinal: number): Promise<number> {
  const response = await fetch(
    `http://${new URL(scenario.clientUrl(ordinal)).hostname}:${PORTS.metrics}/metrics`,
  );
  return Number(readMetrics(await response.text()).get('etcd_mvcc_hash_rev_duration_seconds_count'));
}

/**
 * Raises a CORRUPT alarm, as the leader does within a minute of a compaction. See `AlarmRequest` in etcd's rpc.proto.
 */
async function raiseCorruption(scenario: Scenario, ordinal: number): Promise<void> {
  const memberID = BigInt(`0x${idOf(scenario, await confirmedList(scenario, 0), ordinal)}`).toString();
  const client = scenario.clients.of(await leaderUrl(scenario));
  await client.maintenance.alarm({ action: 1, alarm: 2, memberID });
}

const ORIGINAL_VALUE = 'the-truth-and-nothing-but-the-truth';

/** Modifies a value directly in the database file. This also works while etcd is running. */
function corruptValue(scenario: Scenario, ordinal: number): void {
  const database = databaseOf(scenario, ordinal);
  const bytes = readFileSync(database);
  assert.ok(bytes.includes(ORIGINAL_VALUE), `${ORIGINAL_VALUE} is not in ${database} yet`);
  const file = openSync(database, 'r+');
  for (let at = bytes.indexOf(ORIGINAL_VALUE); at >= 0; at = bytes.indexOf(ORIGINAL_VALUE, at + 1)) {
    writeSync(file, ORIGINAL_VALUE.toUpperCase(), at);
  }
  closeSync(file);
}
