/** A restore can reproduce any revision or point in time between two snapshots. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { createEtcd3Clients, SNAPSHOT_WINDOW } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { createEtcd3SnapshotApi } from '../../src/adapters/etcd/etcd3-snapshot-api.ts';
import { createEtcd3ChangesApi } from '../../src/adapters/etcd/etcd3-watch-changes-api.ts';
import type { HashKv } from '../../src/adapters/etcd/member-api.ts';
import { snapshotNameOf } from '../../src/backup-catalog/backup-names.ts';
import { formatManifest } from '../../src/backup-catalog/manifest.ts';
import { manifestNameOf } from '../../src/backup-catalog/read-backup-manifest.ts';
import type { Segment } from '../../src/backup-catalog/segment-names.ts';
import { takeBackup } from '../../src/jobs/backup/take-backup.ts';
import { parseBackupKey } from '../../src/jobs/backup-format/encryption.ts';
import type { ArchiveNotification } from '../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import { runContinuousBackupLoop } from '../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { writeBusily } from './busy-writes.ts';

const KEY = parseBackupKey(Buffer.alloc(32, 'secret').toString('base64'));
const CLUSTER = { namespace: 'team', name: 'demo' };
const MAX_LAG_MS = 400;
/** Small enough that the replay takes several batches, each with leases that expire after 2 s. */
const PIECE_BYTES = 20_000;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`restores etcd ${version} to a revision and to a point in time`, async (t) => {
    assert.ok('bytes' in KEY);
    const folder = aFolder(t);
    await using addresses = await claimLoopbackAddresses();
    const clients = createEtcd3Clients(undefined, undefined, SNAPSHOT_WINDOW);
    t.after(() => clients.close());
    const maintenance = createEtcd3MaintenanceApi(clients);
    await using etcd = await startEtcd({
      version,
      address: addresses.of(0),
      dataDirectory: join(folder, 'original'),
      signal: t.signal,
    });
    const url = etcd.clientUrl;
    const store = createLocalDirectoryStore(join(folder, 'store'));
    const archive = record(t, { url, clients, maintenance, store, key: KEY });
    await archive.until((notification) => notification.kind === 'follows');
    const hashNow = async (): Promise<HashKv> => {
      const answer = await maintenance.hashKv(url, 0n, t.signal);
      assert.ok(answer.kind === 'answered');
      return answer.value;
    };
    const client = clients.of(url);
    const hashes = await writeBusily(client, { hashNow, seenRevision: () => archive.stored() });
    const { revision: end } = hashes.at(-1) ?? assert.fail('no hash');
    await archive.until(() => archive.stored() >= end);
    const timeMs = archive.lastSeenAtMs();
    const { header } = await client.put('after').value('that time');
    await archive.until(() => archive.stored() >= BigInt(header.revision));
    await archive.stop();

    const middle = hashes[Math.floor(hashes.length / 2)] ?? assert.fail('no hash');
    // This snapshot has a much later revision than it states, as is possible in layout 2, so the restore must use an older snapshot.
    const misnamed = Number(middle.revision - 1n);
    const manifest = await takeBackup(
      {
        ...apisOf(clients, maintenance),
        store,
        key: KEY,
        compression: 'none',
        nameOf: (origin) => snapshotNameOf({ ...origin, etcd: { ...origin.etcd, revision: misnamed } }),
        onProgress: () => {},
        onMember: () => {},
        nowMs: Date.now,
      },
      { ...CLUSTER, uid: null, generation: 1, schedule: null, clientUrls: [url] },
      t.signal,
    );
    const outdated = { ...manifest, etcd: { ...manifest.etcd, revision: misnamed } };
    writeFileSync(join(folder, 'store', manifestNameOf(manifest)), formatManifest(outdated));

    const etcdutl = await etcdutlOf(version, t.signal);
    const deps = {
      store,
      key: KEY,
      etcdutl,
      hasher: await installedHasher(version, t.signal),
      etcd: createPrivateEtcd(await installedEtcd(version, t.signal)),
      batchBytes: PIECE_BYTES,
    };
    const targets = [
      [{ untilRevision: Number(middle.revision) }, middle],
      [{ untilMs: timeMs }, hashes.at(-1) ?? middle],
    ] as const;
    for (const [index, [target, expected]] of targets.entries()) {
      const dataDirectory = join(folder, `restored-${index}`);
      const peerUrl = `http://${addresses.of(1)}:2380`;
      const built = await buildFromRestorePoint(
        deps,
        { kind: 'newest', folder: 'team/demo/', ...target },
        {
          version: versionOf(version),
          dataDirectory,
          memberName: 'm0',
          peerUrl,
          token: 'restored',
          bumpsRevision: false,
        },
        join(folder, 'work'),
        t.signal,
      );
      assert.equal(built.revision, expected.revision);
      await using restored = await startEtcd({
        version,
        address: addresses.of(1),
        dataDirectory,
        signal: t.signal,
      });
      if (expected.compactRevision > 0n) {
        const { kv } = clients.of(restored.clientUrl);
        await kv.compact({ revision: expected.compactRevision.toString(), physical: true });
      }
      const answer = await maintenance.hashKv(restored.clientUrl, expected.revision, t.signal);
      assert.ok(answer.kind === 'answered');
      assert.equal(answer.value.hash, expected.hash);
    }
  });
}

type Recorded = {
  readonly url: string;
  readonly clients: ReturnType<typeof createEtcd3Clients>;
  readonly maintenance: ReturnType<typeof createEtcd3MaintenanceApi>;
  readonly store: ReturnType<typeof createLocalDirectoryStore>;
  readonly key: Exclude<typeof KEY, { readonly invalid: string }> | undefined;
};

/** Archives the single member at `url` until `stop` is called. */
function record(t: TestContext, { url, clients, maintenance, store, key }: Recorded) {
  const stop = new AbortController();
  t.after(() => stop.abort());
  let last: Segment | undefined;
  const waiting = new Set<(notification: ArchiveNotification) => void>();
  const recording = runContinuousBackupLoop(
    {
      ...apisOf(clients, maintenance),
      changes: createEtcd3ChangesApi(clients),
      store,
      key,
      compression: 'zstd',
      // With recorded hashes, a restore compacts as the cluster did, and earlier hashes cannot be compared.
      recordsHashes: false,
      maxLagMs: MAX_LAG_MS,
      clientUrls: async () => [url],
      onNotification: (notification) => {
        last = notification.kind === 'stored' ? notification.segment : last;
        for (const listener of waiting) {
          listener(notification);
        }
      },
    },
    { ...CLUSTER, uid: null, generation: 1, schedule: 'nightly' },
    stop.signal,
  );
  return {
    stored: () => last?.last ?? 0n,
    lastSeenAtMs: () => last?.lastSeenAtMs ?? 0,
    until: async (matches: (notification: ArchiveNotification) => boolean): Promise<void> => {
      const { promise, resolve } = Promise.withResolvers<void>();
      const listener = (notification: ArchiveNotification): void =>
        matches(notification) ? resolve() : undefined;
      waiting.add(listener);
      await promise;
      waiting.delete(listener);
    },
    stop: async () => {
      stop.abort();
      await recording;
    },
  };
}

function apisOf(clients: Recorded['clients'], maintenance: Recorded['maintenance']) {
  return {
    members: createEtcd3MemberApi(clients),
    maintenance,
    snapshots: createEtcd3SnapshotApi(clients, maintenance),
  };
}

function aFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-archive-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
