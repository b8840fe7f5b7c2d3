/** A real etcd member whose data directory can be rolled back, and a helper that restores its backups. */

import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import type { BackupPick } from '../../src/resources/restore/restore-job-config.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import type { ArchiveTarget } from './stored-cluster-fixture.ts';
import { apisOf, openClients, STORED_CLUSTER } from './stored-cluster-fixture.ts';

export async function startLoneMember(t: TestContext, version: string) {
  const addresses = await claimLoopbackAddresses();
  const dataDirectory = join(aStoreDirectory(), 'data');
  const start = () => startEtcd({ version, address: addresses.of(0), dataDirectory, signal: t.signal });
  const clients = openClients();
  let etcd = await start();
  const url = etcd.clientUrl;
  t.after(async () => {
    clients.close();
    await etcd.stop('SIGKILL');
    await addresses[Symbol.asyncDispose]();
  });
  // Uses the HTTP gateway, so that there is no open connection that a restart would break.
  const call = async (path: string, body: object) => {
    const response = await fetch(`${url}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { connection: 'close' },
    });
    assert.equal(response.status, 200, path);
    return BigInt(((await response.json()) as { header: { revision: string } }).header.revision);
  };
  const apis = apisOf(clients);
  const whileStopped = async (work: () => void): Promise<void> => {
    await etcd.stop();
    work();
    etcd = await start();
    // The gRPC channel reconnects after a backoff.
    while ((await apis.maintenance.status(url, t.signal)).kind !== 'answered') {
      await systemClock.pause(20, t.signal);
    }
  };
  return {
    url,
    clients,
    apis,
    call,
    put: (key: string, lease = 0) => call('kv/put', { key: btoa(key), value: btoa('x'), lease }),
    compact: (revision: bigint) => call('kv/compaction', { revision: String(revision), physical: true }),
    copy: async () => {
      await whileStopped(() => cpSync(dataDirectory, `${dataDirectory}.copy`, { recursive: true }));
      return () =>
        whileStopped(() => {
          rmSync(dataDirectory, { recursive: true });
          renameSync(`${dataDirectory}.copy`, dataDirectory);
        });
    },
  };
}

/** Returns the keys of `restoredData`, separated by spaces. */
export async function restoredKeys(...args: Parameters<typeof restoredData>): Promise<string> {
  return (await restoredData(...args)).keyValues.map(({ key }) => key.toString()).join(' ');
}

/** Restores as the Job does, and runs etcd on the result until the test ends. */
export async function restoredData(
  t: TestContext,
  version: string,
  source: Pick<ArchiveTarget, 'store' | 'key'>,
  pick: Partial<Extract<BackupPick, { kind: 'newest' }>> = {},
) {
  const addresses = await claimLoopbackAddresses();
  const [folder, address, { signal }] = [aStoreDirectory(), addresses.of(0), t];
  const dataDirectory = join(folder, 'data');
  const tools = {
    etcdutl: await etcdutlOf(version, signal),
    hasher: await installedHasher(version, signal),
    etcd: createPrivateEtcd(await installedEtcd(version, signal)),
  };
  const options = {
    version: versionOf(version),
    dataDirectory,
    memberName: 'm0',
    peerUrl: `http://${address}:2380`,
    token: 'restored',
    bumpsRevision: true,
  };
  const { revision } = await buildFromRestorePoint(
    { ...source, ...tools },
    { kind: 'newest', folder: folderOf(STORED_CLUSTER), ...pick },
    options,
    join(folder, 'work'),
    signal,
  );
  const etcd = await startEtcd({ version, address, dataDirectory, signal });
  const clients = openClients();
  t.after(async () => {
    clients.close();
    await etcd.stop('SIGKILL');
    await addresses[Symbol.asyncDispose]();
  });
  const client = clients.of(etcd.clientUrl);
  const { kvs: keyValues } = await client.kv.range({ key: Buffer.of(0), range_end: Buffer.of(0) });
  return { revision, keyValues, client };
}
