/** F19: data on which etcd cannot start, or on which it would start although it must not. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { DATABASE_DAMAGE } from '../support/database-damage.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { whileDown } from './support/suspend-member.ts';
import { blankLog, databaseOf, EARLY_SNAPSHOTS, quarantined } from './support/volumes.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const VALUE = 'value of w/';

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F19: each kind of database damage heals on one member of three (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version, etcdOptions: { snapshotCount: 50 } });
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    const database = databaseOf(scenario, 1);

    for (const [kind, damage] of Object.entries(DATABASE_DAMAGE)) {
      scenario.kill(1, 'etcd', 'SIGSTOP');
      const stale = readFileSync(database);
      scenario.kill(1, 'etcd', 'SIGCONT');
      await writer.waitForWrites(400);

      await whileDown(scenario, 1, () => damage(database, { stale, value: VALUE }));
      const { line } = await journal.waitForLine(1, { decision: 'set-data-aside', reason: 'DataUnusable' });
      t.diagnostic(`${kind}: ${line['msg']}`);
      assert.doesNotMatch(String(line['msg']), /\.(go|s):\d+/, 'a stack frame is not a cause');
      await journal.waitForLine(1, { decision: 'settled' });
    }

    assert.equal(quarantined(scenario, 1).length, Object.keys(DATABASE_DAMAGE).length);
    await assertInvariants(scenario, { voters: 3, writers: [writer], etcdExits: 40 });
  });

  test(`F19: two damaged members of three keep their data, and report the error of etcd (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await waitUntilHealthy(scenario, 3);
    await scenario.stop();
    for (const ordinal of [0, 1]) {
      DATABASE_DAMAGE['a database that is cut to one page'](databaseOf(scenario, ordinal));
    }
    await scenario.start();

    for (const ordinal of [0, 1]) {
      const { damage, lastEntry } = await waitForReason(scenario, ordinal, 'DataDamaged');
      assert.match(damage ?? '', /file size too small/);
      assert.ok(lastEntry !== undefined && 'index' in lastEntry);
      assert.deepEqual(quarantined(scenario, ordinal), []);
    }
  });

  test(`F15: a WAL that ends before its database is not started (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 1, version });
    await waitUntilHealthy(scenario, 1);
    const writer = startWriter(scenario);
    await writer.waitForWrites(200);
    await writer.stop();

    await whileDown(scenario, 0, () => blankLog(scenario, 0, 20));
    const { decision } = await waitForReason(scenario, 0, 'QuorumLost');
    assert.match(decision.message, /WAL ends at entry 20, but .* had applied entry \d{3}/);
  });

  test(`F19: an option that etcd rejects late in its startup does not cost the data (${version})`, async (t) => {
    const key = join(temporaryFolder(t), 'key');
    writeFileSync(key, 'a shared secret');
    const etcdOptions = { extraArgs: { 'auth-token': `jwt,sign-method=HS256,priv-key=${key}` } };
    const scenario = await startCluster(t, { size: 3, version, etcdOptions });
    await waitUntilHealthy(scenario, 3);

    await whileDown(scenario, 1, () => rmSync(key));
    const { decision, damage } = await waitForReason(scenario, 1, 'EtcdFails');
    assert.match(decision.message, /invalid auth options.*empty directory/);
    assert.equal(damage, undefined);

    writeFileSync(key, 'a shared secret');
    await scenario.local().deletePod(1);
    await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 }, etcdExits: 6 });
    assert.deepEqual(readdirSync(pathsOf(scenario.folder).volumeOf(1)).toSorted(), ['data', 'quorate.json']);
  });
}

test('F19: if the fresh copy fails too, the member is not replaced again', async (t) => {
  const scenario = await startCluster(t, { size: 3, etcdOptions: EARLY_SNAPSHOTS });
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(200);
  await writer.stop();
  await scenario.stop();
  await scenario.start();
  await waitUntilHealthy(scenario, 3);

  // The running members do not read the garbled records, but send them with each snapshot.
  await whileDown(scenario, 1, () => {
    for (const ordinal of [0, 1, 2]) {
      DATABASE_DAMAGE['a database with a garbled record'](databaseOf(scenario, ordinal), {
        stale: Buffer.alloc(0),
        value: VALUE,
      });
    }
  });
  await scenario.journal.waitForLine(1, { decision: 'set-data-aside' });
  const { line } = await scenario.journal.waitForLine(1, { decision: 'wait', reason: 'DataDamaged' });
  assert.match(String(line['msg']), /failed to unmarshal.*already a fresh copy/);

  await scenario.local().deletePod(1);
  await scenario.journal.waitForLine(1, { decision: 'wait', reason: 'DataDamaged' });
  assert.equal(quarantined(scenario, 1).length, 1);
});

async function waitForReason({ journal }: Scenario, ordinal: number, reason: string) {
  await journal.until(`agent ${ordinal} reports ${reason}`, () => {
    const status = journal.statuses.get(ordinal);
    return status?.decision.reason === reason && status.etcd.state === 'at-gate';
  });
  return journal.statuses.get(ordinal) ?? assert.fail();
}
