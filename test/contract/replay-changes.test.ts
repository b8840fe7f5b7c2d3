import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { revisionIn } from '../../src/adapters/etcd/etcdutl.ts';
import type { Change } from '../../src/jobs/backup-format/revision-change-types.ts';
import { BackupUnfitError, replayChanges } from '../../src/jobs/restore/replay-changes.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/spawn-temporary-etcd.ts';
import { type EtcdOptions, startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  test(`replays changes onto a snapshot of etcd ${version} with users, and rejects a snapshot that is too new`, async (t) => {
    await using member = await aMember(t, version);
    const { folder, dataDirectory, etcd, client } = member;
    await client.put('key').value('2');
    await client.put('key').value('3');
    await client.role('root').create();
    await client.user('root').create('secret');
    await client.user('root').addRole('root');
    await client.auth.authEnable();
    await etcd.stop();

    const snapshot = await snapshotOf(dataDirectory, folder);
    const etcdutl = await etcdutlOf(version, t.signal);
    const replayed = (revision: bigint) =>
      replayChanges(
        etcdutl,
        snapshot,
        { etcd: createPrivateEtcd(program), revision, changesAfter },
        join(folder, 'replay'),
        t.signal,
      );
    const program = await installedEtcd(version, t.signal);
    const { file } = await replayed(10n);
    assert.equal(await revisionIn(etcdutl, file, t.signal), 10n);
    await assert.rejects(replayed(2n), BackupUnfitError);
  });

  test(`reads the revision that etcd ${version} reports from a database without writes`, async (t) => {
    await using member = await aMember(t, version);
    const { dataDirectory, etcd, client } = member;
    const { header } = await client.get('key').exec();
    await etcd.stop();

    const file = join(dataDirectory, 'member', 'snap', 'db');
    assert.equal(
      await revisionIn(await etcdutlOf(version, t.signal), file, t.signal),
      BigInt(header.revision),
    );
  });
}

/** Starts a single etcd member, with its data in a directory that is removed after the test. */
async function aMember(t: TestContext, version: string, extraConfig: EtcdOptions['extraConfig'] = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-replay-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const dataDirectory = join(folder, 'data');
  const addresses = await claimLoopbackAddresses();
  t.after(() => addresses[Symbol.asyncDispose]());
  const etcd = await startEtcd({
    version,
    address: addresses.of(0),
    dataDirectory,
    extraConfig,
    signal: t.signal,
  });
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  const client = clients.of(etcd.clientUrl);
  return { folder, dataDirectory, etcd, client, [Symbol.asyncDispose]: etcd[Symbol.asyncDispose] };
}

async function* changesAfter(from: bigint): AsyncGenerator<Change, void, undefined> {
  for (let revision = from + 1n; ; revision++) {
    const event = {
      kind: 'put',
      key: Buffer.from('key'),
      value: Buffer.from(`${revision}`),
      lease: 5n,
    } as const;
    yield { revision, seenAtMs: 0, events: [event], leases: [{ id: 5n, ttlSeconds: 1n }] };
  }
}

test('never replays changes onto a snapshot of an etcd that rejected writes', async (t) => {
  const [version] = TRIED_ETCD_VERSIONS;
  assert.ok(version !== undefined);
  // etcd updates its size only at a commit, and by default all of these writes could precede the next commit.
  await using member = await aMember(t, version, {
    'quota-backend-bytes': 400_000,
    'backend-batch-limit': 1,
  });
  const { folder, dataDirectory, etcd, client } = member;
  const fill = async (): Promise<void> => {
    for (let number = 0; number < 10; number++) {
      await client.put(`${number}`).value('v'.repeat(200_000));
    }
  };
  await assert.rejects(fill(), /space exceeded/);
  await etcd.stop();
  const snapshot = await snapshotOf(dataDirectory, folder);
  const replay = {
    etcd: createPrivateEtcd(await installedEtcd(version, t.signal)),
    revision: 100n,
    changesAfter,
  };
  await assert.rejects(
    replayChanges(await etcdutlOf(version, t.signal), snapshot, replay, join(folder, 'replay'), t.signal),
    BackupUnfitError,
  );
});

/** Writes a snapshot as a member would send it: the database, followed by its hash. */
async function snapshotOf(dataDirectory: string, folder: string): Promise<string> {
  const file = join(folder, 'snapshot.db');
  const database = await readFile(join(dataDirectory, 'member', 'snap', 'db'));
  await writeFile(file, Buffer.concat([database, createHash('sha256').update(database).digest()]));
  return file;
}
