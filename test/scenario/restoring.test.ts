/** Restores a backup into a cluster as a new generation. The test serves the data in place of the restore Job. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { formatFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { formatRollbackRecord, RETURN_KEY } from '../../src/model/restore-rollback-record.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { type Replaced, recordOf, replaceData } from './support/replace-data.ts';
import { saveSnapshot } from './support/save-snapshot.ts';
import { quarantined } from './support/volumes.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const ORDINALS = [0, 1, 2];

test('a restored cluster forms from the data of its seed, and the previous data is quarantined', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await waitUntilHealthy(scenario, 3);
  const client = (): ReturnType<Scenario['clients']['of']> => scenario.clients.of(scenario.clientUrl(0));
  const watcher = await client().watch().prefix('app/').create();
  const seen: number[] = [];
  watcher.on('data', ({ header }) => seen.push(Number(header.revision)));
  const watchError = once(watcher, 'error');
  await client().put('app/kept').value('yes');
  const snapshot = await saveSnapshot(t, scenario);
  await client().delete().prefix('app/');
  await client().put('app/later').value('lost');
  const { generation, entries } = await replaceData(t, scenario, snapshot, { listSha256: '0'.repeat(64) });
  await Promise.all(ORDINALS.map((ordinal) => scenario.local().deletePod(ordinal)));
  const { journal } = scenario;
  await journal.until('the seed rejects data with the wrong digest', () =>
    journal
      .findLines(undefined, { decision: 'take-restored-data' })
      .some(({ line }) => String(line['msg']).includes('does not match the digest')),
  );
  // Record the correct digest, as the operator does after the Job that serves the data has restarted.
  await writeFormation(scenario, await readFormation(scenario), entries);

  await waitUntilHealthy(scenario, 3);
  const keys = await client().getAll().prefix('app/').strings();
  assert.deepEqual(keys, { 'app/kept': 'yes' });
  // Watches are canceled, so clients must list again. The revision that they then see has not decreased.
  assert.match(String(await watchError), /canceled/);
  const { header } = await client().get('app/kept').exec();
  assert.ok(seen.length > 0);
  assert.ok(Number(header.revision) > Math.max(...seen));
  const after = await recordOf(scenario);
  assert.deepEqual([after.phase, after.generation], ['Formed', generation]);
  for (const ordinal of ORDINALS) {
    assert.match(quarantined(scenario, ordinal).join(), /^[^,]*-DataDiscarded$/);
  }
  // An agent logs the field `generation` only when it has installed restored data.
  assert.equal(journal.findLines(undefined, { generation }).length, 1);
  await assertInvariants(scenario, { voters: 3, calls: { add: 4, promote: 4 }, clusterIds: 2 });
});

test('a rolled-back restore returns to the same cluster with all its keys', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const members = idsByName(await waitUntilHealthy(scenario, 3));
  const client = (): ReturnType<Scenario['clients']['of']> => scenario.clients.of(scenario.clientUrl(0));
  const snapshot = await saveSnapshot(t, scenario);
  const { header } = await client().put('app/later').value('kept');
  const replaced = await replaceData(t, scenario, snapshot);
  await Promise.all(ORDINALS.map((ordinal) => scenario.local().deletePod(ordinal)));
  await waitUntilHealthy(scenario, 3);
  assert.equal(await client().get('app/later').string(), null);
  await client().put('app/restored').value('rolled back');

  await rollBack(scenario, replaced);

  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), members);
  const keys = await client().getAll().prefix('app/').strings();
  assert.deepEqual(keys, { 'app/later': 'kept' });
  const next = await client().put('app/next').value('after the rollback');
  assert.equal(Number(next.header.revision), Number(header.revision) + 1);
  for (const ordinal of ORDINALS) {
    assert.match(
      quarantined(scenario, ordinal).join(),
      /^[^,]*-ForeignData$/,
      'the restored data is quarantined',
    );
  }
  await assertInvariants(scenario, { voters: 3, calls: { add: 4, promote: 4 }, clusterIds: 2 });
});

test('a restore is rolled back although one member never observed the restore', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const members = idsByName(await waitUntilHealthy(scenario, 3));
  const { journal } = scenario;
  const snapshot = await saveSnapshot(t, scenario);
  await scenario.clients.of(scenario.clientUrl(0)).put('app/later').value('kept');
  const replaced = await replaceData(t, scenario, snapshot);
  // Imitate a partitioned node: member 2 keeps its data and does not respond, so the others form the cluster without
  // it.
  scenario.kill(2, 'agent', 'SIGSTOP');
  await Promise.all([0, 1].map((ordinal) => scenario.local().deletePod(ordinal)));
  await journal.until('two members serve the restored data', () =>
    [0, 1].every((ordinal) => {
      const status = journal.statuses.get(ordinal);
      return status?.decision.stage === 'serving' && status.etcd.clusterId !== replaced.before.clusterId;
    }),
  );
  scenario.kill(2, 'agent', 'SIGCONT');

  await rollBack(scenario, replaced);

  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), members);
  // The marker of member 2 has the first generation until the member restarts.
  await scenario.local().deletePod(2);
  await journal.waitForLine(2, { decision: 'write-marker', reason: 'DataTakenBack' }, 0);
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), members);
  assert.deepEqual(quarantined(scenario, 2), []);
  const keys = await scenario.clients.of(scenario.clientUrl(2)).getAll().prefix('app/').strings();
  assert.deepEqual(keys, { 'app/later': 'kept' });
  await assertInvariants(scenario, { voters: 3, calls: { add: 3, promote: 3 }, clusterIds: 2 });
});

/** Rolls back to the previous data, and restarts the members that run other data. */
async function rollBack(scenario: Scenario, { before, generation, entries }: Replaced): Promise<void> {
  const next = { ...before, generation: generation + 1 };
  const dataReturn = { generation: next.generation, fromGeneration: before.generation };
  await writeFormation(scenario, formatFormationRecord(next), {
    ...entries,
    [RETURN_KEY]: formatRollbackRecord(dataReturn),
  });
  const others = ORDINALS.filter(
    (ordinal) => scenario.journal.statuses.get(ordinal)?.etcd.clusterId !== before.clusterId,
  );
  await Promise.all(others.map((ordinal) => scenario.local().deletePod(ordinal)));
}
