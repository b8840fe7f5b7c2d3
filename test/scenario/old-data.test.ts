/** Volumes that hold data from a deleted cluster or an unmanaged etcd. The user decides what happens to the data. */

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { AgentStatus } from '../../src/model/agent-status.ts';
import {
  type BlockedRecord,
  type FormationRecord,
  formatFormationRecord,
  parseFormationRecord,
} from '../../src/model/cluster-formation-record.ts';
import { peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { type Marker, parseMarker } from '../../src/model/volume-identity-marker.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import type { ApiFault } from '../../src/playground/local/fake-api-server.ts';
import { randomAddressSeed } from '../support/loopback-address.ts';
import { startWriter, type Writer } from './support/acknowledged-writer.ts';
import { makeFolder, type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { assertUnmanagedKeys, runUnmanagedEtcd } from './support/unmanaged-etcd.ts';
import { deleteClusterObjects, quarantined } from './support/volumes.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const ORDINALS = [0, 1, 2];

test('F18: a cluster re-created on old volumes changes nothing, and resumes with the data that the user adopts', async (t) => {
  const { scenario, writer, before, data, from } = await recreateCluster(t);
  const { journal } = scenario;
  const { clusterUid } = await waitUntilBlocked(scenario, ORDINALS);
  assert.deepEqual(
    ORDINALS.map((ordinal) => journal.statuses.get(ordinal)?.data),
    data.map((each) => ({ ...each, members: [...before.values()].toSorted() })),
  );
  assertUntouched(scenario, from);
  const [first] = data;
  assert.ok(first != null);
  const { clusterId, generation, maxLearners } = first;
  assert.ok(generation !== null && maxLearners !== null);
  await writeRecord(scenario, { phase: 'Formed', clusterUid, generation, maxLearners, clusterId });
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
  await journal.until('every marker records the new cluster UID', () =>
    ORDINALS.every((ordinal) => readMarker(scenario, ordinal).clusterUid === clusterUid),
  );
  assert.equal(journal.findLines(undefined, { decision: 'set-data-aside' }).length, 0);
});

test('F18: without the API, no agent starts the data of a deleted cluster of the same name', async (t) => {
  const { scenario, from } = await recreateCluster(t, { kind: 'unreachable' });
  await scenario.journal.until('all agents report FormationUnknown', () =>
    ORDINALS.every(
      (ordinal) => scenario.journal.statuses.get(ordinal)?.decision.reason === 'FormationUnknown',
    ),
  );
  assertUntouched(scenario, from);
});

test('F18: if the user discards old data, every member quarantines its data and a new cluster forms', async (t) => {
  const { scenario, data, from } = await recreateCluster(t);
  const { journal } = scenario;
  const { clusterUid, generation, maxLearners } = await waitUntilBlocked(scenario, ORDINALS);
  assertUntouched(scenario, from);
  await writeRecord(scenario, {
    phase: 'Unformed',
    clusterUid,
    generation,
    maxLearners,
    discarding: true,
  });
  await waitUntilHealthy(scenario, 3);
  for (const ordinal of ORDINALS) {
    const lines = journal.findLines(ordinal, { decision: 'set-data-aside', reason: 'DataDiscarded' }, from);
    assert.equal(lines.length, 1);
    const [place = '', ...others] = quarantined(scenario, ordinal);
    assert.match(place, /-DataDiscarded$/);
    assert.deepEqual(others, []);
    const kept = join(
      pathsOf(scenario.folder).volumeOf(ordinal),
      'quarantine',
      place,
      'data',
      'member',
      'wal',
    );
    assert.ok(existsSync(kept));
    assert.notEqual(journal.statuses.get(ordinal)?.etcd.clusterId, data[ordinal]?.clusterId);
  }
  const left = await scenario.clients.of(scenario.clientUrl(0)).getAll().prefix('w/').keys();
  assert.deepEqual(left, []);
  const record = parseFormationRecord((await readFormation(scenario)) ?? '');
  assert.ok(!('invalid' in record) && record.phase === 'Formed');
  assert.ok(!('discarding' in record));
  await assertInvariants(scenario, {
    voters: 3,
    writers: [await writeAndStop(scenario, 'v')],
    calls: { add: 4, promote: 4 },
    clusterIds: 2,
    freshStarts: 2,
  });
});

for (const { version, place, size } of [
  { version: '3.5.35', place: 'default.etcd', size: 1 },
  { version: '3.7.3', place: 'default.etcd', size: 3 },
  { version: '3.7.3', place: '.', size: 1 },
] as const) {
  test(`unmanaged etcd data at ${place} is adopted at size ${size}, gets a new peer URL, and scales up (${version})`, async (t) => {
    const folder = makeFolder();
    const unmanaged = await runUnmanagedEtcd(t, version, pathsOf(folder).volumeOf(0), place);
    const scenario = await startCluster(t, { size, version, folder });
    const { journal } = scenario;
    const { clusterUid } = await waitUntilBlocked(scenario, [0]);
    const { clusterId } = unmanaged;
    assert.deepEqual(journal.statuses.get(0)?.data, {
      clusterId,
      memberId: unmanaged.memberId,
      members: [unmanaged.memberId],
      generation: null,
      maxLearners: null,
    });
    assertUntouched(scenario, 0);
    assert.ok(!existsSync(pathsOf(folder).dataOf(0)));
    await writeRecord(scenario, { phase: 'Formed', clusterUid, generation: 1, maxLearners: 1, clusterId });
    await waitUntilHealthy(scenario, size);
    await assertUnmanagedKeys(scenario, unmanaged, 0);
    await journal.until('the peer URL is corrected', () => countUrlUpdates(scenario) > 0);
    scenario.local().scale(3);
    const members = await waitUntilHealthy(scenario, 3);
    assert.equal(idsByName(members).get('demo-0'), unmanaged.memberId);
    const { names } = scenario.local().template;
    assert.deepEqual(
      new Set(members.flatMap(({ peerUrls }) => peerUrls)),
      new Set(ORDINALS.map((ordinal) => peerUrlOf(names, ordinal))),
    );
    const writer = await writeAndStop(scenario, 'w');
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 2, promote: 2 },
      freshStarts: 0,
    });
    for (const ordinal of ORDINALS) {
      await assertUnmanagedKeys(scenario, unmanaged, ordinal);
    }
    assert.equal(countUrlUpdates(scenario), 1);
    assert.equal(journal.findLines(undefined, { decision: 'set-data-aside' }).length, 0);
  });
}

type RecreatedCluster = {
  readonly scenario: Scenario;
  /** Holds the writes that the deleted cluster acknowledged. */
  readonly writer: Writer;
  readonly before: ReadonlyMap<string, string>;
  readonly data: readonly AgentStatus['data'][];
  /** The index of the first log line from the agents of the new cluster. */
  readonly from: number;
};

/**
 * Starts a three-member cluster, deletes all its Kubernetes objects, and re-creates the cluster on the same volumes.
 */
async function recreateCluster(
  t: TestContext,
  apiFault: ApiFault = { kind: 'none' },
): Promise<RecreatedCluster> {
  const seed = randomAddressSeed();
  const scenario = await startCluster(t, { size: 3, seed });
  const { journal } = scenario;
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = await writeAndStop(scenario, 'w');
  const data = ORDINALS.map((ordinal) => journal.statuses.get(ordinal)?.data ?? null);
  assert.ok(data.every((each) => each !== null));
  await scenario.stop();
  deleteClusterObjects(scenario);
  const from = journal.lines.length;
  await scenario.start({ apiFault });
  return { scenario, writer, before, data, from };
}

/** Returns a stopped writer that has some acknowledged writes. */
async function writeAndStop(scenario: Scenario, prefix: string): Promise<Writer> {
  const writer = startWriter(scenario, prefix);
  await writer.waitForWrites(20);
  await writer.stop();
  return writer;
}

async function waitUntilBlocked(scenario: Scenario, ordinals: readonly number[]): Promise<BlockedRecord> {
  await scenario.journal.until('the agents report FormationBlocked', () =>
    ordinals.every(
      (ordinal) => scenario.journal.statuses.get(ordinal)?.decision.reason === 'FormationBlocked',
    ),
  );
  const record = parseFormationRecord((await readFormation(scenario)) ?? '');
  assert.ok(!('invalid' in record) && record.phase === 'Blocked');
  return record;
}

/** Asserts that no etcd was started and no data or membership was changed since log line `from`. */
function assertUntouched(scenario: Scenario, from: number): void {
  const { journal } = scenario;
  assert.equal(journal.findLines(undefined, { stage: 'starting' }, from).length, 0, 'nothing was started');
  for (const decision of ['set-data-aside', 'take-in-data', 'seed', 'claim-seed', 'join-as-learner']) {
    assert.equal(journal.findLines(undefined, { decision }, from).length, 0, decision);
  }
  const calls = journal.lines.slice(from).filter(({ line }) => 'membershipCall' in line);
  assert.deepEqual(calls, []);
  assert.deepEqual(
    ORDINALS.flatMap((ordinal) => quarantined(scenario, ordinal)),
    [],
  );
}

function writeRecord(scenario: Scenario, record: FormationRecord): Promise<void> {
  return writeFormation(scenario, formatFormationRecord(record));
}

function countUrlUpdates(scenario: Scenario): number {
  return scenario.journal.findLines(undefined, { membershipCall: 'MemberUpdate', outcome: { kind: 'done' } })
    .length;
}

function readMarker(scenario: Scenario, ordinal: number): Marker {
  const path = join(pathsOf(scenario.folder).volumeOf(ordinal), 'quorate.json');
  const marker = parseMarker(readFileSync(path, 'utf8'));
  assert.ok(!('invalid' in marker));
  return marker;
}
