import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { type RestoreKeysDeps, restoreKeys } from '../../src/jobs/restore-keys/restore-keys.ts';
import type { RestoreKeysRequest } from '../../src/resources/restore/restore-keys-request.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startSingleMember } from './single-member.ts';

const LARGE = 'x'.repeat(50_000);

/** Backs up some keys, and then makes a mistake. */
async function afterMistake(t: TestContext, version = TRIED_ETCD_VERSIONS[0] ?? '') {
  const etcd = await startSingleMember(t, version, { 'max-txn-ops': 1, 'max-request-bytes': 60_000 });
  const { client, cluster, file } = etcd;
  const { ID: lease } = await client.leaseClient.leaseGrant({ TTL: 3_600 });
  for (const key of ['app/gone', 'app/changed', 'app/same', 'app/earlier', 'app/ü\0', 'app0', 'other']) {
    await client.put(key).value('first');
    await client.put(key).value('good');
  }
  await client.put('app/empty').value('');
  await client.put('app/lock').value('held').lease(lease);
  await client.delete().key('app/earlier');
  // A put of this key fits the request limit, but a transaction has the key three times.
  await client.put(`app/${'k'.repeat(5_000)}`).value(LARGE);
  const snapshot = await cluster.snapshots.snapshot(cluster.clientUrls[0] ?? '', t.signal);
  await writeFile(file, snapshot.kind === 'answered' ? snapshot.value.bytes : assert.fail());

  await client.delete().prefix('app');
  await client.put('app/changed').value('bad');
  await client.put('app/same').value('good');
  await client.put('app/new').value('bad');
  await client.put('app/session').value('alive').lease(lease);
  await client.put('other').value('later');

  const calls = { backUp: 0 };
  const restore = (request: Partial<RestoreKeysRequest>, deps: Partial<RestoreKeysDeps> = {}) => {
    const own = {
      buildDatabase: async () => file,
      quotaBytes: 2 ** 30,
      readQuota: async () => undefined,
      backUp: async () => void calls.backUp++,
      onProgress: () => undefined,
    };
    return restoreKeys(
      { ...cluster, ...own, ...deps },
      { prefix: 'app/', dryRun: false, ...request },
      t.signal,
    );
  };
  return { ...etcd, calls, restore, all: () => client.getAll().strings() };
}

const UNTOUCHED = { 'app/same': 'good', 'app/session': 'alive', other: 'later' };
const CREATED = { 'app/gone': 'good', 'app/ü\0': 'good', 'app/empty': '' };

for (const version of TRIED_ETCD_VERSIONS) {
  test(`etcd ${version} gets only its missing keys back, unless more is requested`, async (t) => {
    await using etcd = await afterMistake(t, version);
    const before = await etcd.all();
    const preview = await etcd.restore({ dryRun: true, overwrite: true, delete: true });
    assert.deepEqual(await etcd.all(), before);
    assert.deepEqual(
      [preview.missing.count, preview.changed, preview.new, preview.unchanged],
      [5, { count: 1, examples: ['app/changed'] }, { count: 2, examples: ['app/new', 'app/session'] }, 1],
    );

    const first = await etcd.restore({});
    assert.doesNotMatch(JSON.stringify(first), /app\//, 'a result that is kept names no key');
    assert.deepEqual(
      [first.created, first.skipped, etcd.calls.backUp],
      [3, { leased: 1, modified: 0, tooLarge: 1 }, 0],
    );
    assert.deepEqual(await etcd.all(), { ...UNTOUCHED, ...CREATED, 'app/changed': 'bad', 'app/new': 'bad' });

    const second = await etcd.restore({ overwrite: true, delete: true, unchangedSince: preview.revision });
    assert.deepEqual(
      [second.overwritten, second.deleted, second.skipped.leased, etcd.calls.backUp],
      [1, 1, 2, 1],
    );
    assert.deepEqual(await etcd.all(), { ...UNTOUCHED, ...CREATED, 'app/changed': 'good' });
  });

  test(`etcd ${version} keeps whole pages of new keys that have leases`, async (t) => {
    await using etcd = await afterMistake(t, version);
    const { ID: lease } = await etcd.client.leaseClient.leaseGrant({ TTL: 3_600 });
    for (let index = 0; index < 200; index++) {
      await etcd.client.put(`app/locks/${index}`).value('held').lease(lease);
    }
    await etcd.restore({ delete: true });
    assert.equal(await etcd.client.getAll().prefix('app/locks/').count(), 200);
  });
}

for (const when of ['after the preview', 'before a compaction', 'during the restore']) {
  test(`the writes of a client ${when} are kept`, async (t) => {
    await using etcd = await afterMistake(t);
    const { client } = etcd;
    const { revision } = await etcd.restore({ dryRun: true });
    const theirs = { 'app/gone': 'theirs', 'app/changed': 'theirs', 'app/new': 'theirs' };
    const write = async (): Promise<void> => {
      for (const [key, value] of Object.entries(theirs)) {
        await client.put(key).value(value);
      }
    };

    await (when === 'during the restore' ? undefined : write());
    const backUp = when === 'during the restore' ? write : async () => undefined;
    const buildDatabase = async (): Promise<string> => {
      await (when === 'before a compaction' ? client.kv.compact({ revision: revision + 2 }) : undefined);
      return etcd.file;
    };
    const { skipped } = await etcd.restore(
      { overwrite: true, delete: true, unchangedSince: revision },
      { backUp, buildDatabase },
    );
    assert.equal(skipped.modified, 3);
    assert.deepEqual(await etcd.all(), { ...UNTOUCHED, ...CREATED, ...theirs });
  });
}

test('a key that a client deletes after the preview stays deleted', async (t) => {
  await using etcd = await afterMistake(t);
  const { revision } = await etcd.restore({ dryRun: true });
  const { header } = await etcd.client.delete().key('app/same');
  await etcd.restore({ unchangedSince: revision });
  assert.equal(await etcd.client.get('app/same'), null);

  await etcd.client.kv.compact({ revision: header.revision });
  await assert.rejects(etcd.restore({ unchangedSince: revision }), /was compacted.*compare the keys again/);
  assert.equal(await etcd.client.get('app/same'), null);
});

test('nothing is written without space, without a backup, or to another cluster', async (t) => {
  await using etcd = await afterMistake(t);
  const before = await etcd.all();
  await assert.rejects(
    etcd.restore({ dryRun: true }, { quotaBytes: 100_000 }),
    /missing: 5, changed: 1, new: 2.*the quota leaves/,
  );
  await assert.rejects(etcd.restore({}, { readQuota: async () => 100_000 }), /the quota leaves/);
  await assert.rejects(
    etcd.restore({ delete: true }, { backUp: () => Promise.reject(new Error('no store')) }),
    /no store/,
  );
  await assert.rejects(etcd.restore({ clusterId: 'abc' }), /restored or re-created/);
  await assert.rejects(etcd.restore({ unchangedSince: 1_000_000 }), /only at revision/);
  assert.deepEqual(await etcd.all(), before);
});

test('a write whose response is lost is repeated, and counts once', async (t) => {
  await using etcd = await afterMistake(t);
  const { keys } = etcd.cluster;
  let calls = 0;
  const write: typeof keys.write = async (...args) => {
    const answer = await keys.write(...args);
    return calls++ === 0 ? { kind: 'unknown', why: 'lost' } : answer;
  };
  const { created, skipped } = await etcd.restore({}, { keys: { ...keys, write } });
  assert.deepEqual([created, skipped.modified], [3, 0]);
});

test('free pages do not count as space, because large values cannot use them', async (t) => {
  await using etcd = await afterMistake(t);
  for (let index = 0; index < 100; index++) {
    await etcd.client.put('busy').value(LARGE);
  }
  const { header } = await etcd.client.delete().key('busy');
  await etcd.client.kv.compact({ revision: header.revision, physical: true });
  const quotaBytes = Number((await etcd.client.maintenance.status()).dbSize) + 50_000;
  await assert.rejects(etcd.restore({}, { quotaBytes }), /the quota leaves.*defragment/);

  await etcd.client.maintenance.defragment();
  assert.equal((await etcd.restore({}, { quotaBytes })).created, 3);
});
