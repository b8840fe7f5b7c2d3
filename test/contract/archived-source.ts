/** A real etcd and a store, with the operations of the Jobs. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { databaseOf } from '../../src/adapters/etcd/read-offline-cluster-metadata.ts';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import { takeCatalogedBackup } from '../../src/jobs/backup/take-backup.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import { verifyBackup } from '../../src/jobs/verify/run-restore-test.ts';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { type EtcdOptions, startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { apisOf, openClients, STORED_CLUSTER, startTestArchive } from './stored-cluster-fixture.ts';

const LATEST = { kind: 'newest', folder: folderOf(STORED_CLUSTER) } as const;

/** Starts a member, and provides a store with the operations of the Jobs. */
export async function aSource(
  t: TestContext,
  version: string,
  extraConfig: EtcdOptions['extraConfig'] = {},
  store = createLocalDirectoryStore(aStoreDirectory()),
) {
  const { signal } = t;
  const addresses = await claimLoopbackAddresses();
  const clients = openClients();
  const started: Awaited<ReturnType<typeof startEtcd>>[] = [];
  t.after(async () => {
    clients.close();
    await Promise.all(started.map((each) => each.stop('SIGKILL')));
    await addresses[Symbol.asyncDispose]();
  });
  const start = async (dataDirectory: string) => {
    const etcd = await startEtcd({
      version,
      address: addresses.of(started.length),
      dataDirectory,
      extraConfig,
      signal,
    });
    started.push(etcd);
    return etcd;
  };
  const dataDirectory = join(aStoreDirectory(), 'data');
  const etcd = await start(dataDirectory);
  const [url, apis] = [etcd.clientUrl, apisOf(clients)];
  const client = clients.of(url);
  const etcdutl = await etcdutlOf(version, signal);
  const programs = { etcdutl, etcd: join(dirname(etcdutl), 'etcd') };
  const target = { store, key: undefined, compression: 'zstd' } as const;
  return {
    etcd,
    client,
    store,
    apis,
    clients,
    etcdutl,
    dataDirectory,
    put: async (key: string, value: Buffer | string = 'x', lease = '0') =>
      BigInt(
        (await client.kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease })).header.revision,
      ),
    grant: async (TTL: number, ID = '0') => (await client.leaseClient.leaseGrant({ TTL, ID })).ID,
    archive: async (options = {}, clock = systemClock) => {
      const archive = startTestArchive(clients, url, { ...target, ...options }, signal, clock);
      await archive.follows;
      return archive;
    },
    backUp: (overrides = {}) =>
      takeCatalogedBackup(
        { ...apis, ...target, nowMs: Date.now, onMember() {}, onProgress() {}, ...overrides },
        {
          ...STORED_CLUSTER,
          uid: null,
          generation: 1,
          schedule: `run-${randomBytes(4).toString('hex')}`,
          clientUrls: [url],
        },
        signal,
      ),
    history: async () =>
      (await readCatalog(store, '', signal)).histories[0] ?? assert.fail('nothing is stored'),
    verify: () =>
      verifyBackup({ ...target, programs, clock: systemClock }, LATEST, version, aStoreDirectory(), signal),
    restore: async (
      pick = {},
      { batchBytes, ...options }: { batchBytes?: number; quotaBytes?: number } = {},
    ) => {
      const folder = aStoreDirectory();
      const peerUrl = `http://${addresses.of(started.length)}:2380`;
      const data = { dataDirectory: join(folder, 'data'), memberName: 'm0', peerUrl, token: 'restored' };
      const built = await buildFromRestorePoint(
        { ...target, etcdutl, hasher: undefined, etcd: createPrivateEtcd(programs.etcd), batchBytes },
        { ...LATEST, ...pick },
        { ...data, ...options, version: versionOf(version), bumpsRevision: false },
        join(folder, 'work'),
        signal,
      );
      const bytes = statSync(databaseOf(data.dataDirectory)).size;
      return { ...built, bytes, client: clients.of((await start(data.dataDirectory)).clientUrl) };
    },
  };
}

type Client = Awaited<ReturnType<typeof aSource>>['client'];

export async function dump(client: Client, revision = 0n) {
  return (await client.kv.range({ key: Buffer.of(0), range_end: Buffer.of(0), revision: String(revision) }))
    .kvs;
}

export async function leasesOf(client: Client): Promise<Record<string, string>> {
  const { leases } = await client.listLeases({});
  const ttlOf = async (ID: string) => [ID, (await client.leaseTimeToLive(BigInt(ID), {})).grantedTTL];
  return Object.fromEntries(await Promise.all(leases.map(({ ID }) => ttlOf(ID))));
}

/** Archives a real etcd to `store`, takes a backup, and restores a time between two later writes. */
export async function assertPointInTimeRestore(t: TestContext, store: BackupStoreClient): Promise<void> {
  const source = await aSource(t, DEFAULT_ETCD_VERSION, {}, store);
  const archive = await source.archive();
  await archive.stored(await source.put('first'));
  await source.backUp();
  await archive.stored(await source.put('second'));
  const [untilMs, expected] = [Date.now(), await dump(source.client)];
  await setTimeout(2);
  await archive.stored(await source.put('later'));
  await archive.stop();
  assert.deepEqual(await dump((await source.restore({ untilMs })).client), expected);
}
