/** F62, F63: etcd rejects writes before the volumes are full. No member crashes, and no data is lost. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readWalBacklog } from '../../src/adapters/volume/filesystem-member-volume.ts';
import { dataDirectoryOf } from '../../src/adapters/volume/move-data-directory.ts';
import { LOG_SEGMENT_BYTES, quotaFitting, VOLUME_BYTES_MIN } from '../../src/model/disk-space-budget.ts';
import { PORTS, pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { makeFolderWithSmallDisks, NO_SMALL_DISKS } from './support/small-disks.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

/** Close to the maximum size of a request. */
const LARGE = 'x'.repeat(930_000);
const SMALL = Buffer.alloc(200, 'x');
const MEBIBYTE = 1024 ** 2;
const FORMED = { add: 2, promote: 2 } as const;
const NOSPACE = /database space exceeded/;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F63: on the smallest volumes, etcd ${version} rejects writes before the disk is full, and keeps every acknowledged write`, {
    skip: NO_SMALL_DISKS,
  }, async (t) => {
    const scenario = await startSmallCluster(t, version);
    const acknowledged = await writeUntilRejected(scenario);
    assert.ok(acknowledged.length > 10, `only ${acknowledged.length} writes were acknowledged`);
    await scenario.journal.waitForLine(undefined, { reason: 'SpaceLow' }, 0);
    await assertKeysExist(scenario, acknowledged);
    await deleteAndCompact(scenario);
    await assertWritable(scenario);
    await assertInvariants(scenario, { voters: 3, calls: FORMED });
  });

  test(`F62: on the smallest volumes, etcd ${version} rejects writes if its WAL grows faster than old segments are purged`, {
    skip: NO_SMALL_DISKS,
  }, async (t) => {
    const scenario = await startSmallCluster(t, version);
    const rejection = await overwriteUntilRejected(scenario);
    assert.match(rejection, NOSPACE);
    await scenario.journal.waitForLine(undefined, { decision: 'raise-space-alarm' }, 0);
    await assertWritable(scenario);
    await assertInvariants(scenario, { voters: 3, calls: FORMED });
  });

  test(`on a small volume, large writes do not accumulate in the WAL of etcd ${version}`, async (t) => {
    const agentEnv = { QUORATE_VOLUME_BYTES: String(1024 ** 3) };
    const scenario = await startCluster(t, { size: 1, version, agentEnv });
    await waitUntilHealthy(scenario, 1);
    const { journal, clients, clientUrl } = scenario;
    assert.deepEqual(
      journal.statuses.get(0)?.loweredSettings?.map(({ name }) => name),
      ['quota-backend-bytes', 'snapshot-count', 'max-wals'],
    );
    for (let bytes = 0; bytes < 2.2 * LOG_SEGMENT_BYTES; bytes += LARGE.length) {
      await clients.of(clientUrl(0)).put('large').value(LARGE);
    }
    await journal.waitForLine(0, { decision: 'trigger-snapshot' }, 0);
    const dataDirectory = dataDirectoryOf(pathsOf(scenario.folder).volumeOf(0));
    while (((await readWalBacklog(dataDirectory))?.segments ?? 0) > 1) {
      t.signal.throwIfAborted();
      await journal.next(100, t.signal);
    }
    await waitUntilHealthy(scenario, 1);
    await assertInvariants(scenario, { voters: 1, calls: { add: 0, promote: 0 } });
  });

  test(`F63: a large database of etcd ${version} accepts writes again after a compaction, and is not defragmented repeatedly before`, async (t) => {
    const etcdOptions = { quotaBackendBytes: 270 * MEBIBYTE };
    const scenario = await startCluster(t, { size: 1, version, etcdOptions });
    await waitUntilHealthy(scenario, 1);
    const client = scenario.clients.of(scenario.clientUrl(0));
    await fillUntilAlarmStays(scenario, () => client.put('large').value(LARGE).exec());
    const defragmentations = await countDefragmentations(scenario);
    // During the alarm, each observation of the agent adds one raft entry.
    const raftIndex = async () => Number((await client.maintenance.status()).raftIndex);
    for (const later = (await raftIndex()) + 3; (await raftIndex()) < later; t.signal.throwIfAborted()) {
      await scenario.journal.next(100, t.signal);
    }
    assert.ok(defragmentations > 0);
    assert.equal(await countDefragmentations(scenario), defragmentations);
    await compactAndAssertWritable(scenario);
  });

  test(`F63: three members of etcd ${version} accept writes again after an agent restart and a compaction that frees no complete page`, async (t) => {
    const etcdOptions = { quotaBackendBytes: 8 * MEBIBYTE };
    const scenario = await startCluster(t, { size: 3, version, etcdOptions });
    await waitUntilHealthy(scenario, 3);
    const client = scenario.clients.of(scenario.clientUrl(0));
    // Every second revision is overwritten later, so the compaction leaves each page half full.
    await fillUntilAlarmStays(scenario, (batch) => {
      const keys = Array.from({ length: 100 }, (_, at) => (at % 2 ? `hot/${at}` : `cold/${batch}/${at}`));
      const success = keys.map((key) => ({ request_put: { key: Buffer.from(key), value: SMALL } }));
      return client.kv.txn({ success });
    });
    for (const ordinal of scenario.pods()) {
      scenario.kill(ordinal, 'agent');
    }
    await compactAndAssertWritable(scenario);
    await assertInvariants(scenario, { voters: 3, calls: FORMED });
  });

  test(`F63: etcd ${version} accepts writes again after an automatic compaction`, async (t) => {
    const etcdOptions = {
      quotaBackendBytes: 16 * MEBIBYTE,
      autoCompactionMode: 'periodic',
      autoCompactionRetention: '15s',
    };
    const scenario = await startCluster(t, { size: 1, version, etcdOptions });
    await waitUntilHealthy(scenario, 1);
    const client = scenario.clients.of(scenario.clientUrl(0));
    await fillUntilAlarmStays(scenario, () => client.put('large').value(LARGE).exec());
    await assertWritable(scenario, scenario.journal.lines.length);
  });
}

test('F63: a database that is already too large for its volume keeps its current quota', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const database = scenario.clients.of(scenario.clientUrl(0));
  for (let number = 0; number * LARGE.length < 2 * quotaFitting(VOLUME_BYTES_MIN); number++) {
    await database.put(`large/${number}`).value(LARGE);
  }
  await scenario.stop();
  await scenario.start({ agentEnv: { QUORATE_VOLUME_BYTES: String(VOLUME_BYTES_MIN) } });
  await waitUntilHealthy(scenario, 1);
  await scenario.clients.of(scenario.clientUrl(0)).put('small').value('again');
  await assertInvariants(scenario, { voters: 1, calls: { add: 0, promote: 0 } });
});

async function startSmallCluster(t: Scenario['t'], version: string): Promise<Scenario> {
  const folder = makeFolderWithSmallDisks(t, String(VOLUME_BYTES_MIN), [0, 1, 2]);
  const agentEnv = { QUORATE_VOLUME_BYTES: String(VOLUME_BYTES_MIN) };
  const scenario = await startCluster(t, { size: 3, version, folder, agentEnv });
  await waitUntilHealthy(scenario, 3);
  return scenario;
}

/** Writes until etcd rejects a write, and returns the acknowledged keys. */
async function writeUntilRejected(scenario: Scenario): Promise<readonly string[]> {
  const client = scenario.clients.of(scenario.clientUrl(1));
  const acknowledged: string[] = [];
  for (let number = 0; number * LARGE.length < VOLUME_BYTES_MIN; number++) {
    const key = `large/${number}`;
    try {
      await client.put(key).value(LARGE);
      acknowledged.push(key);
    } catch (error) {
      assert.match(String(error), NOSPACE);
      return acknowledged;
    }
  }
  throw new Error(`${acknowledged.length} writes were acknowledged, which exceeds the size of the volume`);
}

/**
 * Asserts that every member has these keys. Allows more, because etcd may apply the write that it rejects at the quota.
 */
async function assertKeysExist(scenario: Scenario, acknowledged: readonly string[]): Promise<void> {
  for (const ordinal of scenario.pods()) {
    const client = scenario.clients.of(scenario.clientUrl(ordinal));
    const found = new Set(await client.getAll().prefix('large/').keys());
    assert.deepEqual(
      acknowledged.filter((key) => !found.has(key)),
      [],
    );
  }
}

/** Deletes and compacts all keys. Retries on errors, because the agents move the leader in the meantime. */
async function deleteAndCompact({ clients, clientUrl, journal, t }: Scenario): Promise<void> {
  const client = clients.of(clientUrl(0));
  for (;;) {
    try {
      const { header } = await client.delete().prefix('large/');
      await client.kv.compact({ revision: header.revision, physical: true });
      return;
    } catch {
      t.signal.throwIfAborted();
      await journal.next(100, t.signal);
    }
  }
}

/**
 * Asserts that the agents disarm the alarm automatically, and that every member then accepts writes. An agent with an
 * older observation may raise the alarm again, so each write is retried.
 */
async function assertWritable(scenario: Scenario, fromLine = 0): Promise<void> {
  const { journal, t } = scenario;
  await journal.waitForLine(undefined, { decision: 'disarm-space-alarm' }, fromLine);
  for (const ordinal of scenario.pods()) {
    const client = scenario.clients.of(scenario.clientUrl(ordinal));
    for (let isAcknowledged = false; !isAcknowledged; ) {
      t.signal.throwIfAborted();
      isAcknowledged = await client
        .put('small')
        .value('again')
        .then(
          () => true,
          () => journal.next(100, t.signal).then(() => false),
        );
    }
  }
  await journal.until('no member reports an alarm', () =>
    scenario.pods().every((ordinal) => journal.statuses.get(ordinal)?.etcd.errors.length === 0),
  );
}

/** Overwrites and compacts two keys, so that only the WAL grows. Returns the first error. */
async function overwriteUntilRejected(scenario: Scenario): Promise<string> {
  const client = scenario.clients.of(scenario.clientUrl(1));
  for (let number = 0; number * LARGE.length < 8 * VOLUME_BYTES_MIN; number++) {
    try {
      const { header } = await client.put(`large/${number % 2}`).value(LARGE);
      await client.kv.compact({ revision: header.revision, physical: true });
    } catch (error) {
      return String(error);
    }
  }
  throw new Error('etcd did not reject any write');
}

/** Repeats a write until the leader reports that defragmentation does not help. It can help at the first alarm. */
async function fillUntilAlarmStays(
  { journal, t }: Scenario,
  write: (number: number) => Promise<unknown>,
): Promise<void> {
  const isFull = () =>
    [...journal.statuses.values()].some(({ decision }) => /cannot reclaim/.test(decision.message));
  for (let number = 0; !isFull(); number++) {
    t.signal.throwIfAborted();
    await write(number).catch(() => journal.next(100, t.signal));
  }
}

async function countDefragmentations({ clientUrl, t }: Scenario): Promise<number> {
  const url = `http://${new URL(clientUrl(0)).hostname}:${PORTS.metrics}/metrics`;
  const metrics = await (await fetch(url, { signal: t.signal })).text();
  return Number(/^etcd_disk_backend_defrag_duration_seconds_count (\d+)/m.exec(metrics)?.[1]);
}

/** Compacts as `etcdctl compact` does. With `physical`, etcd would also update the size in use. */
async function compactAndAssertWritable(scenario: Scenario): Promise<void> {
  const fromLine = scenario.journal.lines.length;
  const client = scenario.clients.of(scenario.clientUrl(0));
  const { header } = await client.maintenance.status();
  await client.kv.compact({ revision: header.revision });
  await assertWritable(scenario, fromLine);
}
