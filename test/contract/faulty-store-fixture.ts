/** Fixture with one real etcd member, and a real S3 server behind a proxy that injects faults. */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { folderOf, snapshotNameOf } from '../../src/backup-catalog/backup-names.ts';
import { takeBackup } from '../../src/jobs/backup/take-backup.ts';
import type { BuildDataDeps } from '../../src/jobs/restore/build-data-directory.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { type Fault, type SeenRequest, startFaultyProxy } from '../support/faulty-http-proxy.ts';
import { etcdutlOf, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { seededBytes } from '../support/test-seed.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startS3Server } from './s3-server.ts';
import { apisOf, type Clients, openClients, STORED_CLUSTER } from './stored-cluster-fixture.ts';

const SIGNAL = AbortSignal.timeout(240_000);
const VERSION = TRIED_ETCD_VERSIONS.at(-1) ?? '';
/** Enough data for an upload of two parts. */
const VALUES = 6;
const VALUE_BYTES = 1_000_000;

export const FIXTURE_DATA_BYTES = VALUES * VALUE_BYTES;

export type FaultyStoreFixture = {
  /** Returns a new, separate path in the bucket. */
  readonly openPlace: () => FaultyStorePath;
};

type FaultyStorePath = {
  /** Store settings for this path. `direct` bypasses the proxy, and `faulty` goes through it. */
  readonly direct: S3Settings;
  readonly faulty: S3Settings;
  /** Injects these faults into all later requests for this path. */
  readonly injectFaults: (faultOf: (seen: SeenRequest) => Fault) => void;
  readonly backUp: (store: BackupStoreClient) => Promise<unknown>;
  /** Builds a data directory from the newest backup. */
  readonly restore: (store: BackupStoreClient) => Promise<unknown>;
  readonly isDataThere: () => boolean;
};

/** Starts the member, the S3 server and the proxy. All stop when the test ends. */
export async function startFaultyStoreFixture(t: TestContext): Promise<FaultyStoreFixture> {
  const settings = await startS3Server(t);
  const target = new URL(settings.endpoint ?? '');
  const addresses = await claimLoopbackAddresses();
  const proxy = await startFaultyProxy(addresses.of(0), target.hostname, Number(target.port));
  const folder = mkdtempSync(join(tmpdir(), 'quorate-faults-'));
  const dataDirectory = join(folder, 'etcd');
  const etcd = await startEtcd({ version: VERSION, address: addresses.of(0), dataDirectory, signal: SIGNAL });
  const clients = openClients();
  for (let key = 0; key < VALUES; key++) {
    await clients.of(etcd.clientUrl).put(`key/${key}`).value(seededBytes(VALUE_BYTES));
  }
  const tools = { etcdutl: await etcdutlOf(VERSION, SIGNAL), hasher: await installedHasher(VERSION, SIGNAL) };
  t.after(async () => {
    clients.close();
    await etcd.stop('SIGKILL');
    await proxy[Symbol.asyncDispose]();
    await addresses[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });
  let places = 0;
  return {
    openPlace: () => {
      places += 1;
      const path = `place-${places}-`;
      const place = join(folder, path);
      return {
        direct: { ...settings, path },
        faulty: { ...settings, path, endpoint: `http://${addresses.of(0)}:${target.port}` },
        injectFaults: (faultOf) => proxy.injectFaults(path, faultOf),
        backUp: (store) => backUp(clients, etcd.clientUrl, store),
        restore: (store) => restore(store, tools, place),
        isDataThere: () => existsSync(join(place, 'data')),
      };
    },
  };
}

function backUp(clients: Clients, url: string, store: BackupStoreClient) {
  return takeBackup(
    {
      ...apisOf(clients),
      store,
      key: undefined,
      compression: 'none',
      // Names have a resolution of one second, and these backups are taken faster than that.
      nameOf: (origin) => snapshotNameOf({ ...origin, schedule: `s${crypto.randomUUID()}` }),
      onProgress: () => {},
      onMember: () => {},
      nowMs: Date.now,
    },
    { ...STORED_CLUSTER, uid: null, generation: 1, schedule: null, clientUrls: [url] },
    SIGNAL,
  );
}

async function restore(
  store: BackupStoreClient,
  tools: Pick<BuildDataDeps, 'etcdutl' | 'hasher'>,
  place: string,
) {
  const dataDirectory = join(place, 'data');
  rmSync(dataDirectory, { recursive: true, force: true });
  const options = {
    version: versionOf(VERSION),
    dataDirectory,
    memberName: 'm0',
    peerUrl: 'http://127.0.0.1:2380',
    token: 'restored',
    bumpsRevision: true,
  };
  const deps = { store, key: undefined, ...tools, etcd: createPrivateEtcd('unused') };
  await buildFromRestorePoint(
    deps,
    { kind: 'newest', folder: folderOf(STORED_CLUSTER) },
    options,
    join(place, 'work'),
    SIGNAL,
  );
}
