/** F20: a member holds other data than the others, as on a disk that lies, and nobody has noticed. */
import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readMetrics } from '../../src/adapters/etcd/boot-status.ts';
import { pathsOf } from '../../src/playground/local/cluster-layout.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { until } from '../support/until-given.ts';
import { aCluster, type Scenario } from './support/a-cluster.ts';
import { aWriter } from './support/acknowledged-writer.ts';
import { whileDown } from './support/hold-down.ts';
import { idOf, leaderUrl } from './support/move-leader.ts';
import { assertSound } from './support/universal-oracle.ts';
import { confirmedList, untilWhole } from './support/until-whole.ts';

for (const version of ['3.6.16', '3.7.3'] as const) {
  test(`a member whose data silently differs is found at its start and replaced (${version})`, async (t) => {
    const scenario = await aCluster(t, { size: 3, version });
    await untilWhole(scenario, 3);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(HONEST);
    const writer = aWriter(scenario);
    await writer.untilMore(20);
    await whileDown(scenario, 1, () => falsify(scenario, 1));
    await scenario.journal.untilSaid(1, { decision: 'set-data-aside', reason: 'DataUnusable' });
    await assertSound(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
      etcdExits: 6,
    });
    assert.equal(await scenario.clients.of(scenario.clientUrl(1)).get('honest').string(), HONEST);
  });
}

for (const version of ['3.5.35', '3.6.16'] as const) {
  test(`a member that differs from the others after a start without quorum is found, and joins anew (${version})`, async (t) => {
    const scenario = await aCluster(t, { size: 3, version });
    const { journal } = scenario;
    await untilWhole(scenario, 3);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(HONEST);
    await scenario.clients.of(scenario.clientUrl(2)).get('honest').string();
    await scenario.stop();
    falsify(scenario, 2);
    await scenario.start();
    await journal.untilSaid(undefined, { decision: 'remove-orphan', reason: 'HashMismatch' });
    await journal.untilSaid(2, { decision: 'set-data-aside', reason: 'RemovedData' });
    await untilWhole(scenario, 3);
    for (const ordinal of [0, 1, 2]) {
      assert.equal(await scenario.clients.of(scenario.clientUrl(ordinal)).get('honest').string(), HONEST);
    }
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`once etcd says so, and refuses everybody, the member joins anew and the alarm is lifted (${version})`, async (t) => {
    const scenario = await aCluster(t, { size: 3, version });
    await untilWhole(scenario, 3);
    await scenario.clients.of(scenario.clientUrl(0)).put('honest').value(HONEST);
    // Nobody writes meanwhile: etcd would move the pages that are changed, and die of it.
    await until(async () => readFileSync(databaseOf(scenario, 2)).includes(HONEST));
    falsify(scenario, 2);
    const writer = aWriter(scenario);
    await writer.untilMore(20);
    await raiseCorruption(scenario, 2);
    await scenario.journal.untilSaid(undefined, { decision: 'remove-orphan', reason: 'HashMismatch' });
    await scenario.journal.untilSaid(undefined, { decision: 'disarm-corrupt-alarm' });
    await writer.untilMore(20);
    await assertSound(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
      etcdExits: 1,
    });
    assert.equal(await scenario.clients.of(scenario.clientUrl(2)).get('honest').string(), HONEST);
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`with checks after compactions alone nobody stands still for a hash, and who differs is found by the next one (${version})`, async (t) => {
    const etcdOptions = {
      corruptionChecks: 'AfterCompaction',
      extraArgs: { 'compact-hash-check-time': '1s' },
    };
    const scenario = await aCluster(t, { size: 3, version, etcdOptions });
    await untilWhole(scenario, 3);
    const client = scenario.clients.of(scenario.clientUrl(0));
    const { header } = await client.put('honest').value(HONEST);
    await until(async () => readFileSync(databaseOf(scenario, 2)).includes(HONEST));
    // The page may be in the file before its transaction is; a later one is not.
    await client.put('later').value('a-later-transaction');
    await until(async () => readFileSync(databaseOf(scenario, 2)).includes('a-later-transaction'));
    await whileDown(scenario, 2, () => falsify(scenario, 2));
    await untilHeld(scenario, 2, HONEST.toUpperCase());
    assert.deepEqual(await Promise.all([0, 1, 2].map((each) => hashesMadeBy(scenario, each))), [0, 0, 0]);

    await client.kv.compact({ revision: header.revision });
    await scenario.journal.untilSaid(undefined, { decision: 'disarm-corrupt-alarm' });
    await untilHeld(scenario, 2, HONEST);
    assert.ok((await hashesMadeBy(scenario, 0)) > 0);
  });
}

async function untilHeld(scenario: Scenario, ordinal: number, value: string): Promise<void> {
  const read = () => scenario.clients.of(scenario.clientUrl(ordinal)).get('honest').string();
  await until(async () => (await read().catch(() => null)) === value);
}

/** How often its etcd has read the whole database for a hash. */
async function hashesMadeBy(scenario: Scenario, ordinal: number): Promise<number> {
  const page = await fetch(
    `http://${new URL(scenario.clientUrl(ordinal)).hostname}:${PORTS.metrics}/metrics`,
  );
  return Number(readMetrics(await page.text()).get('etcd_mvcc_hash_rev_duration_seconds_count'));
}

/** As the leader does within a minute of a compaction; `AlarmRequest` of etcd's rpc.proto. */
async function raiseCorruption(scenario: Scenario, ordinal: number): Promise<void> {
  const memberID = BigInt(`0x${idOf(scenario, await confirmedList(scenario, 0), ordinal)}`).toString();
  const client = scenario.clients.of(await leaderUrl(scenario));
  await client.maintenance.alarm({ action: 1, alarm: 2, memberID });
}

const HONEST = 'the-truth-and-nothing-but-the-truth';

function databaseOf(scenario: Scenario, ordinal: number): string {
  return join(pathsOf(scenario.folder).dataOf(ordinal), 'member', 'snap', 'db');
}

/** Changes a value in the database behind etcd's back, even while it runs. */
function falsify(scenario: Scenario, ordinal: number): void {
  const database = databaseOf(scenario, ordinal);
  const bytes = readFileSync(database);
  assert.ok(bytes.includes(HONEST), `${HONEST} is not in ${database} yet`);
  const file = openSync(database, 'r+');
  for (let at = bytes.indexOf(HONEST); at >= 0; at = bytes.indexOf(HONEST, at + 1)) {
    writeSync(file, HONEST.toUpperCase(), at);
  }
  closeSync(file);
}
