/** A cluster gets the data of a backup, as a new generation, from whoever serves it. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { restoreSnapshot } from '../../src/adapters/etcd/etcdutl.ts';
import { serveData } from '../../src/adapters/transfer/serve-data.ts';
import {
  type FormationRecord,
  type FormedRecord,
  formatFormationRecord,
  parseFormationRecord,
  tokenOf,
} from '../../src/model/formation-record.ts';
import { memberNameOf, peerUrlOf } from '../../src/model/naming.ts';
import { formatRestoreSource, RESTORE_KEY, type RestoreSource } from '../../src/model/restore-source.ts';
import { formatRollbackRecord, RETURN_KEY } from '../../src/model/rollback-record.ts';
import { etcdutlOf } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { aCluster, type Scenario, temporaryFolder } from './support/a-cluster.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { saveSnapshot } from './support/save-snapshot.ts';
import { assertSound } from './support/universal-oracle.ts';
import { idsByName, untilWhole } from './support/until-whole.ts';
import { quarantined } from './support/volumes.ts';

const ORDINALS = [0, 1, 2];
const PORT = 2384;

test('a restored cluster forms anew from its seed’s data, and the old data is kept aside', async (t) => {
  const scenario = await aCluster(t, { size: 3 });
  await untilWhole(scenario, 3);
  const client = (): ReturnType<Scenario['clients']['of']> => scenario.clients.of(scenario.clientUrl(0));
  const watcher = await client().watch().prefix('app/').create();
  const seen: number[] = [];
  watcher.on('data', ({ header }) => seen.push(Number(header.revision)));
  const refused = once(watcher, 'error');
  await client().put('app/kept').value('yes');
  const snapshot = await saveSnapshot(t, scenario);
  await client().delete().prefix('app/');
  await client().put('app/later').value('lost');
  const { generation, notes } = await replaceData(t, scenario, snapshot, { listSha256: '0'.repeat(64) });
  await Promise.all(ORDINALS.map((ordinal) => scenario.local().deletePod(ordinal)));
  const { journal } = scenario;
  await journal.until('the data that is noted is not there', () =>
    journal
      .said(undefined, { decision: 'take-restored-data' })
      .some(({ line }) => String(line['msg']).includes('serves other data than is noted')),
  );
  // As when the Job that serves the data had to start again.
  await writeFormation(scenario, await readFormation(scenario), notes);

  await untilWhole(scenario, 3);
  const keys = await client().getAll().prefix('app/').strings();
  assert.deepEqual(keys, { 'app/kept': 'yes' });
  // Whoever watches is told to list anew, and finds no revision that went back.
  assert.match(String(await refused), /canceled/);
  const { header } = await client().get('app/kept').exec();
  assert.ok(seen.length > 0);
  assert.ok(Number(header.revision) > Math.max(...seen));
  const after = await recordOf(scenario);
  assert.deepEqual([after.phase, after.generation], ['Formed', generation]);
  for (const ordinal of ORDINALS) {
    assert.match(quarantined(scenario, ordinal).join(), /^[^,]*-DataDiscarded$/);
  }
  assert.equal(journal.said(undefined, { msg: 'data of a backup taken' }).length, 1);
  await assertSound(scenario, { voters: 3, calls: { add: 4, promote: 4 }, clusterIds: 2 });
});

test('back from a restore, with all keys, as the same cluster', async (t) => {
  const scenario = await aCluster(t, { size: 3 });
  const members = idsByName(await untilWhole(scenario, 3));
  const client = (): ReturnType<Scenario['clients']['of']> => scenario.clients.of(scenario.clientUrl(0));
  const snapshot = await saveSnapshot(t, scenario);
  const { header } = await client().put('app/later').value('kept');
  const replaced = await replaceData(t, scenario, snapshot);
  await Promise.all(ORDINALS.map((ordinal) => scenario.local().deletePod(ordinal)));
  await untilWhole(scenario, 3);
  assert.equal(await client().get('app/later').string(), null);
  await client().put('app/restored').value('given up');

  await giveUp(scenario, replaced);

  assert.deepEqual(idsByName(await untilWhole(scenario, 3)), members);
  const keys = await client().getAll().prefix('app/').strings();
  assert.deepEqual(keys, { 'app/later': 'kept' });
  const next = await client().put('app/next').value('goes on');
  assert.equal(Number(next.header.revision), Number(header.revision) + 1);
  for (const ordinal of ORDINALS) {
    assert.match(quarantined(scenario, ordinal).join(), /^[^,]*-ForeignData$/, 'the restored data is kept');
  }
  await assertSound(scenario, { voters: 3, calls: { add: 4, promote: 4 }, clusterIds: 2 });
});

test('back from a restore that one member never heard of', async (t) => {
  const scenario = await aCluster(t, { size: 3 });
  const members = idsByName(await untilWhole(scenario, 3));
  const { journal } = scenario;
  const snapshot = await saveSnapshot(t, scenario);
  await scenario.clients.of(scenario.clientUrl(0)).put('app/later').value('kept');
  const replaced = await replaceData(t, scenario, snapshot);
  // As on a node that is cut off: it keeps its data and says nothing, so the others form the cluster without it.
  scenario.kill(2, 'agent', 'SIGSTOP');
  await Promise.all([0, 1].map((ordinal) => scenario.local().deletePod(ordinal)));
  await journal.until('two members serve the restored data', () =>
    [0, 1].every((ordinal) => {
      const status = journal.statuses.get(ordinal);
      return status?.decision.stage === 'serving' && status.etcd.clusterId !== replaced.before.clusterId;
    }),
  );
  scenario.kill(2, 'agent', 'SIGCONT');

  await giveUp(scenario, replaced);

  assert.deepEqual(idsByName(await untilWhole(scenario, 3)), members);
  // Its marker is of the first generation still, and says so until it starts again.
  await scenario.local().deletePod(2);
  await journal.untilSaid(2, { decision: 'write-marker', reason: 'DataTakenBack' }, 0);
  assert.deepEqual(idsByName(await untilWhole(scenario, 3)), members);
  assert.deepEqual(quarantined(scenario, 2), []);
  const keys = await scenario.clients.of(scenario.clientUrl(2)).getAll().prefix('app/').strings();
  assert.deepEqual(keys, { 'app/later': 'kept' });
  await assertSound(scenario, { voters: 3, calls: { add: 3, promote: 3 }, clusterIds: 2 });
});

type Replaced = {
  readonly before: FormedRecord;
  /** Of the restored data. */
  readonly generation: number;
  readonly notes: Readonly<Record<string, string>>;
};

/** Writes what gives the cluster the data of `snapshot`, once its Pods start anew; `wrong`: not as it is noted in truth. */
async function replaceData(
  t: TestContext,
  scenario: Scenario,
  snapshot: string,
  wrong: Partial<RestoreSource> = {},
): Promise<Replaced> {
  const before = await recordOf(scenario);
  assert.ok(before.phase === 'Formed');
  const { clusterUid, maxLearners } = before;
  const generation = before.generation + 1;
  const next: FormationRecord = { phase: 'Unformed', clusterUid, generation, maxLearners, discarding: true };
  const source = await aServedRestore(t, scenario, snapshot, next);
  const notes = (noted: RestoreSource) => ({ [RESTORE_KEY]: formatRestoreSource(noted) });
  await writeFormation(scenario, formatFormationRecord(next), notes({ ...source, ...wrong }));
  return { before, generation, notes: notes(source) };
}

/** Has the data from before count again, and restarts whoever runs other data. */
async function giveUp(scenario: Scenario, { before, generation, notes }: Replaced): Promise<void> {
  const next = { ...before, generation: generation + 1 };
  const dataReturn = { generation: next.generation, fromGeneration: before.generation };
  await writeFormation(scenario, formatFormationRecord(next), {
    ...notes,
    [RETURN_KEY]: formatRollbackRecord(dataReturn),
  });
  const others = ORDINALS.filter(
    (ordinal) => scenario.journal.statuses.get(ordinal)?.etcd.clusterId !== before.clusterId,
  );
  await Promise.all(others.map((ordinal) => scenario.local().deletePod(ordinal)));
}

async function recordOf(scenario: Scenario): Promise<FormationRecord> {
  const record = parseFormationRecord((await readFormation(scenario)) ?? '');
  assert.ok(!('invalid' in record));
  return record;
}

/** The data directory of the first member out of `snapshot`, served as the Job of a restore does. */
async function aServedRestore(
  t: TestContext,
  scenario: Scenario,
  snapshot: string,
  record: FormationRecord,
): Promise<RestoreSource> {
  const { names } = scenario.local().template;
  const dataDirectory = join(temporaryFolder(t), 'data');
  const wish = {
    file: snapshot,
    dataDirectory,
    memberName: memberNameOf(names, 0),
    peerUrl: peerUrlOf(names, 0),
    token: tokenOf(record, 1),
    bumpsRevision: true,
    skipsHashCheck: false,
  };
  await restoreSnapshot(await etcdutlOf(scenario.version, t.signal), wish, t.signal);
  const addresses = await claimLoopbackAddresses();
  const host = addresses.of(0);
  const served = await serveData(dataDirectory, { host, port: PORT, identity: undefined });
  t.after(async () => {
    served.server.close();
    await addresses[Symbol.asyncDispose]();
  });
  const { listSha256 } = served;
  return { generation: record.generation, url: `http://${host}:${PORT}`, listSha256, bytes: served.bytes };
}
