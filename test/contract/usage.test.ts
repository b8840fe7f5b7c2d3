import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { databaseOf } from '../../src/adapters/etcd/read-offline-cluster-metadata.ts';
import { measureUsage } from '../../src/jobs/usage/measure-usage.ts';
import { measureCluster } from '../../src/jobs/usage/run-usage.ts';
import { etcdutlOf } from '../support/installed-etcd.ts';
import { BUNDLE, runProgram } from '../support/run-program.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startSingleMember } from './single-member.ts';

const OPTIONS = { depth: 3, separator: '/'.charCodeAt(0) };
const SECRET = 'value-that-must-not-be-shown';

function assertNear(actual: number, expected: number): void {
  assert.ok(Math.abs(actual - expected) <= 0.05 * expected + 64 * 1024, `${actual} is not near ${expected}`);
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`the usage of a full etcd ${version} agrees with etcd, and with what the remedies free`, async (t) => {
    await using etcd = await startSingleMember(t, version, { 'quota-backend-bytes': 16 * 2 ** 20 });
    const { client, cluster, file } = etcd;
    for (let index = 0; index < 300; index++) {
      await client.put(`/registry/pods/team-${index % 3}/pod-${index}`).value(Buffer.alloc(10_000, SECRET));
    }
    await client.delete().prefix('/registry/pods/team-2/');
    await client.put(Buffer.from('binary\u001b[2J\0')).value(Buffer.alloc(50_000));
    await assert.rejects(async () => {
      for (;;) {
        await client.put('/registry/leases/busy').value(Buffer.alloc(20_000));
      }
    }, /database space exceeded/);

    const report = await measureCluster(cluster, file, OPTIONS, () => undefined, t.signal);
    const status = await client.maintenance.status();
    assert.match(String(Object(status).errors), /NOSPACE/);
    assert.deepEqual(
      [report.keys, report.revision, report.databaseBytes],
      [await client.getAll().count(), Number(status.header.revision), Number(status.dbSize)],
    );
    assertNear(report.inUseBytes, Number(Object(status).dbSizeInUse));
    const [leases, pods] = report.prefixes[0]?.children ?? [];
    assert.deepEqual(
      [leases?.prefix, leases?.keys, pods?.prefix, pods?.keys],
      ['/registry/leases/', 1, '/registry/pods/', 200],
    );
    assertNear(pods?.liveBytes ?? 0, 2_000_000);
    assertNear(pods?.historyBytes ?? 0, 1_000_000);
    assert.equal(report.largestKeys[0]?.key, String.raw`binary\x1b[2J\x00`);
    assert.deepEqual(report.mostRewrittenKeys[0], {
      key: '/registry/leases/busy',
      revisions: report.revision - 303,
    });

    await client.kv.compact({ revision: report.revision, physical: true });
    await client.maintenance.defragment();
    const freed = report.databaseBytes - Number((await client.maintenance.status()).dbSize);
    assertNear(report.freedByCompactionBytes + report.freedByDefragmentationBytes, freed);

    const run = (...args: string[]) =>
      runProgram(BUNDLE, ['ctl', 'usage', '--file', file, ...args], { KUBECONFIG: '/missing' });
    const [text, json] = await Promise.all([run(), run('-o', 'json')]);
    assert.match(text.stdout, /█{9}.*├─ \/registry\/leases\/$/m, text.stderr);
    assert.ok(!`${text.stdout}${json.stdout}`.includes(SECRET) && !text.stdout.includes('\u001b'));
    assert.deepEqual({ member: 'm0', ...JSON.parse(json.stdout) }, report);

    writeFileSync(file, Buffer.alloc(10_000, 'no database'));
    assert.match((await run()).stderr, /cannot read .*not a bbolt database/);
  });
}

test('a defragmentation also frees the partly empty pages that a compaction leaves', async (t) => {
  await using etcd = await startSingleMember(t, TRIED_ETCD_VERSIONS[0] ?? '', { 'max-txn-ops': 100 });
  const { client, cluster, file } = etcd;
  for (let round = 0; round < 100; round++) {
    const success = Array.from({ length: 100 }, (_, index) => ({
      request_put: {
        key: Buffer.from(index % 5 ? `busy/${index}` : `kept/${round}/${index}`),
        value: Buffer.alloc(500),
      },
    }));
    await client.kv.txn({ success });
  }
  const { header } = await client.delete().key('busy/1');
  await client.kv.compact({ revision: header.revision, physical: true });

  const report = await measureCluster(cluster, file, OPTIONS, () => undefined, t.signal);
  await client.maintenance.defragment();
  assertNear(
    report.freedByDefragmentationBytes,
    report.databaseBytes - Number((await client.maintenance.status()).dbSize),
  );
  assert.equal(report.freedByCompactionBytes, 0);
});

test('the entry that raises the revision of a restored cluster is no key', async (t) => {
  const version = TRIED_ETCD_VERSIONS[0] ?? '';
  await using etcd = await startSingleMember(t, version);
  await etcd.client.put('only').value('key');
  const snapshot = await etcd.cluster.snapshots.snapshot(etcd.cluster.clientUrls[0] ?? '', t.signal);
  await writeFile(etcd.file, snapshot.kind === 'answered' ? snapshot.value.bytes : assert.fail());
  const restored = `${etcd.file}.restored`;
  const flags = [`--data-dir=${restored}`, '--bump-revision=1000', '--mark-compacted'];
  execFileSync(await etcdutlOf(version, t.signal), ['snapshot', 'restore', etcd.file, ...flags], {
    stdio: 'ignore',
  });

  const { keys, largestKeys } = await measureUsage(databaseOf(restored), OPTIONS, () => undefined, t.signal);
  assert.deepEqual([keys, largestKeys.map(({ key }) => key)], [1, ['only']]);
});

test('the tree stays small if no two keys share a prefix, and an empty etcd has no keys', async (t) => {
  await using etcd = await startSingleMember(t, TRIED_ETCD_VERSIONS[0] ?? '', { 'max-txn-ops': 10_000 });
  const measure = () => measureCluster(etcd.cluster, etcd.file, OPTIONS, () => undefined, t.signal);
  assert.deepEqual([(await measure()).keys, (await measure()).revision], [0, 1]);

  for (let first = 0; first < 100_000; first += 5_000) {
    const success = Array.from({ length: 5_000 }, (_, index) => ({
      request_put: { key: Buffer.from(`${first + index}/a/b`) },
    }));
    await etcd.client.kv.txn({ success });
  }
  const { keys, prefixes, historyBytes } = await measure();
  assert.deepEqual([keys, prefixes, historyBytes], [100_000, [], 0]);
});
