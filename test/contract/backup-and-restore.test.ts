/** A backup of a real member restores the same data, with or without compression and encryption. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { createEtcd3Clients, SNAPSHOT_WINDOW } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { createEtcd3SnapshotApi } from '../../src/adapters/etcd/etcd3-snapshot-api.ts';
import { snapshotNameOf } from '../../src/backup-catalog/backup-names.ts';
import type { BackupManifest } from '../../src/backup-catalog/manifest.ts';
import { formatManifest } from '../../src/backup-catalog/manifest.ts';
import { takeBackup } from '../../src/jobs/backup/take-backup.ts';
import { parseBackupKey } from '../../src/jobs/backup-format/encryption.ts';
import { buildData } from '../../src/jobs/restore/build-data-directory.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import { verdictOf, verifyBackup } from '../../src/jobs/verify/run-restore-test.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { allOf, inChunks } from '../jobs/byte-fixtures.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { joinedLearner, promoted } from './etcd-api-contract.ts';
import { startRealEtcd } from './real-etcd.ts';

const KEY = parseBackupKey(Buffer.alloc(32, 'secret').toString('base64'));
const KEYS = 500;
/** A revision that clients have seen after two earlier restores. */
const EARLIER_REVISION = 2_000_000_022;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`backs up etcd ${version} from a follower and restores all its keys`, async (t) => {
    assert.ok('bytes' in KEY);
    const etcd = await startRealEtcd(t, version);
    await promoted(t, etcd, await joinedLearner(t, etcd, 1));
    const clients = createEtcd3Clients(undefined, undefined, SNAPSHOT_WINDOW);
    t.after(() => clients.close());
    const client = clients.of(etcd.clientUrl(0));
    for (let number = 0; number < KEYS; number++) {
      await client.put(`key/${number}`).value(`value ${number}`);
    }
    await client.lease(600, { autoKeepAlive: false }).put('leased').value('x');
    const folder = aFolder(t);
    const store = createLocalDirectoryStore(join(folder, 'store'));
    const maintenance = createEtcd3MaintenanceApi(clients);
    const sources: string[] = [];
    const manifest = await takeBackup(
      {
        members: createEtcd3MemberApi(clients),
        maintenance,
        snapshots: createEtcd3SnapshotApi(clients, maintenance),
        store,
        key: KEY,
        compression: 'zstd',
        nameOf: snapshotNameOf,
        onProgress: () => {},
        onMember: ({ member }) => void sources.push(member.name),
        nowMs: () => Date.now(),
      },
      {
        name: 'demo',
        namespace: 'team',
        uid: 'uid-1',
        generation: 1,
        schedule: null,
        clientUrls: [etcd.clientUrl(0), etcd.clientUrl(1), etcd.clientUrl(2)],
      },
      t.signal,
    );
    assert.deepEqual(sources, ['m1'], 'the snapshot is not taken from the leader');
    assert.equal(manifest.etcd.hash?.witness?.agrees, true);

    for (const bumpsRevision of [false, true]) {
      const dataDirectory = join(folder, `data-${bumpsRevision}`);
      await using addresses = await claimLoopbackAddresses();
      await buildData(
        {
          store,
          key: KEY,
          etcdutl: await etcdutlOf(version, t.signal),
          hasher: await installedHasher(version, t.signal),
          etcd: createPrivateEtcd(await installedEtcd(version, t.signal)),
        },
        manifest,
        {
          version: versionOf(version),
          dataDirectory,
          memberName: 'm0',
          peerUrl: `http://${addresses.of(0)}:2380`,
          token: 'restored',
          bumpsRevision,
          revisionFloor: EARLIER_REVISION,
        },
        join(folder, 'work'),
        t.signal,
      );
      await using restored = await startEtcd({
        version,
        address: addresses.of(0),
        dataDirectory,
        name: 'm0',
        signal: t.signal,
      });
      const again = clients.of(restored.clientUrl);
      assert.deepEqual(await again.getAll().strings(), await client.getAll().strings());
      const { header } = await again.get('key/0').exec();
      assert.equal(BigInt(header.revision) >= BigInt(EARLIER_REVISION) + 1_000_000_000n, bumpsRevision);
    }
  });
}

test('rejects a backup that was damaged before upload or comes from a newer etcd, and leaves no data', async (t) => {
  const [version] = TRIED_ETCD_VERSIONS;
  assert.ok(version !== undefined && 'bytes' in KEY);
  const { store, manifest, folder } = await aBackup(t, version);
  const { hash } = manifest.etcd;
  assert.ok(hash !== null);
  const wrongs: Readonly<Record<string, BackupManifest>> = {
    BACKUP_DAMAGED: { ...manifest, etcd: { ...manifest.etcd, hash: { ...hash, value: hash.value + 1 } } },
    BACKUP_TOO_NEW: { ...manifest, etcd: { ...manifest.etcd, version: '3.8.0' } },
  };
  for (const [code, wrong] of Object.entries(wrongs)) {
    const dataDirectory = join(folder, 'refused');
    const options = {
      version: versionOf(version),
      dataDirectory,
      memberName: 'm0',
      peerUrl: 'http://127.0.0.1:2380',
      token: 'restored',
      bumpsRevision: true,
    };
    const deps = {
      store,
      key: undefined,
      etcdutl: await etcdutlOf(version, t.signal),
      hasher: await installedHasher(version, t.signal),
      etcd: createPrivateEtcd(await installedEtcd(version, t.signal)),
    };
    await assert.rejects(buildData(deps, wrong, options, join(folder, 'work'), t.signal), { code });
    const { existsSync } = await import('node:fs');
    assert.equal(existsSync(dataDirectory), false);
  }
});

for (const version of TRIED_ETCD_VERSIONS) {
  test(`restores a backup of etcd ${version} without a hash, and does not call it verified`, async (t) => {
    const { store, manifest, folder } = await aBackup(t, version, true);
    const etcdutl = await etcdutlOf(version, t.signal);
    const programs = { etcdutl, etcd: join(dirname(etcdutl), 'etcd') };
    const deps = { store, key: undefined, programs, clock: systemClock };
    const pick = { kind: 'named', name: manifest.stored.name } as const;
    const built = await verifyBackup(deps, pick, version, join(folder, 'work'), t.signal);
    assert.equal(built.revision, 2n);
    assert.partialDeepStrictEqual(verdictOf(built), { status: 'Unknown', reason: 'NotCompared' });
  });

  test(`a restore test verifies a backup of etcd ${version}, and detects differing keys`, async (t) => {
    const { store, manifest, folder } = await aBackup(t, version);
    const etcdutl = await etcdutlOf(version, t.signal);
    const programs = { etcdutl, etcd: join(dirname(etcdutl), 'etcd') };
    const deps = { store, key: undefined, programs, clock: systemClock };
    const pick = { kind: 'named', name: manifest.stored.name } as const;
    await verifyBackup(deps, pick, version, join(folder, 'drill'), t.signal);
    const { hash } = manifest.etcd;
    assert.ok(hash !== null);
    const wrong = { ...manifest, etcd: { ...manifest.etcd, hash: { ...hash, value: hash.value + 1 } } };
    writeFileSync(join(folder, 'store', manifest.stored.name.replace(/db$/, 'json')), formatManifest(wrong));
    await assert.rejects(verifyBackup(deps, pick, version, join(folder, 'wrong'), t.signal), {
      code: 'BACKUP_DAMAGED',
      message: new RegExp(String.raw`\b${hash.value}\b.*\b${hash.value + 1}\b`),
    });
  });
}

async function aBackup(t: TestContext, version: string, compactsBeforeHash = false) {
  const etcd = await startRealEtcd(t, version);
  const clients = createEtcd3Clients(undefined, undefined, SNAPSHOT_WINDOW);
  t.after(() => clients.close());
  await clients.of(etcd.clientUrl(0)).put('key').value('value');
  const folder = aFolder(t);
  const store = createLocalDirectoryStore(join(folder, 'store'));
  const maintenance = createEtcd3MaintenanceApi(clients);
  const snapshots = createEtcd3SnapshotApi(clients, maintenance);
  const snapshot: typeof snapshots.snapshot = async (clientUrl, signal) => {
    const started = await snapshots.snapshot(clientUrl, signal);
    assert.ok(started.kind === 'answered');
    const bytes = inChunks(await allOf(started.value.bytes));
    if (compactsBeforeHash) {
      const { header } = await clients.of(clientUrl).put('key').value('later');
      await clients.of(clientUrl).kv.compact({ revision: header.revision, physical: true });
    }
    return { ...started, value: { ...started.value, bytes } };
  };
  const manifest = await takeBackup(
    {
      members: createEtcd3MemberApi(clients),
      maintenance,
      snapshots: { ...snapshots, snapshot },
      store,
      key: undefined,
      compression: 'none',
      nameOf: snapshotNameOf,
      onProgress: () => {},
      onMember: () => {},
      nowMs: () => Date.now(),
    },
    {
      name: 'demo',
      namespace: null,
      uid: null,
      generation: 1,
      schedule: null,
      clientUrls: [etcd.clientUrl(0)],
    },
    t.signal,
  );
  return { store, manifest, folder };
}

function aFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-backup-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
