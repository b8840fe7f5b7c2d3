/** What is measured, for a process of its own that is bundled as the product is; see `run-subject.ts`. */

import { createReadStream, readFileSync } from 'node:fs';
import { openBackupApis } from '../../src/adapters/etcd/etcd3-backup-apis.ts';
import type { BackupStore } from '../../src/adapters/storage/backup-store.ts';
import { openStore } from '../../src/adapters/storage/open-store.ts';
import type { StoreSettings } from '../../src/adapters/storage/store-settings.ts';
import { folderOf, snapshotNameOf } from '../../src/catalog/backup-names.ts';
import { recordCluster } from '../../src/jobs/archive/record-cluster.ts';
import { takeBackup } from '../../src/jobs/backup/take-backup.ts';
import { buildPicked } from '../../src/jobs/restore/build-picked.ts';
import { spawnedEtcd } from '../../src/jobs/restore/spawn-private-etcd.ts';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import { kibibytesIn } from '../harness/process-usage.ts';

export const MEASURED_CLUSTER = { namespace: 'bench', name: 'measured' };

export type Order = { readonly store: StoreSettings } & (
  | { readonly work: 'back-up'; readonly clientUrls: readonly string[]; readonly isPacked: boolean }
  /** Until SIGTERM. */
  | { readonly work: 'archive'; readonly clientUrls: readonly string[] }
  | { readonly work: 'upload'; readonly file: string; readonly name: string }
  | {
      readonly work: 'restore';
      readonly programs: { readonly etcd: string; readonly etcdutl: string };
      readonly version: EtcdVersion;
      readonly place: string;
      readonly peerUrl: string;
      /** Undefined: the newest backup, without the changes since. */
      readonly revision: number | undefined;
    }
);

/** Written once an archive has begun. */
export const FOLLOWS = 'follows\n';

/** As the spec has it where nobody says otherwise. */
const MAX_LAG_MS = 10_000;
const NEVER = new AbortController().signal;
const KEY = { bytes: Buffer.alloc(32, 'secret'), id: 'be9c4be9c4be9c40', earlier: [] };

async function backUp(store: BackupStore, clientUrls: readonly string[], isPacked: boolean): Promise<void> {
  const apis = openBackupApis();
  await takeBackup(
    {
      ...apis,
      store,
      key: isPacked ? KEY : undefined,
      compression: isPacked ? 'zstd' : 'none',
      nameOf: snapshotNameOf,
      onProgress: () => {},
      onMember: () => {},
      nowMs: Date.now,
    },
    { ...MEASURED_CLUSTER, uid: null, generation: 1, schedule: null, clientUrls },
    NEVER,
  );
  apis.close();
}

async function archive(store: BackupStore, clientUrls: readonly string[]): Promise<void> {
  const stop = new AbortController();
  process.once('SIGTERM', () => stop.abort());
  const apis = openBackupApis();
  await recordCluster(
    {
      ...apis,
      store,
      key: undefined,
      compression: 'zstd',
      maxLagMs: MAX_LAG_MS,
      clientUrls: async () => clientUrls,
      onNews: ({ kind }) => void (kind === 'follows' ? process.stdout.write(FOLLOWS) : 0),
    },
    { ...MEASURED_CLUSTER, uid: null, generation: 1, schedule: 'bench' },
    stop.signal,
  );
  apis.close();
}

async function restore(store: BackupStore, order: Extract<Order, { work: 'restore' }>): Promise<void> {
  const { programs, place, revision, version, peerUrl } = order;
  const { etcd, etcdutl } = programs;
  await buildPicked(
    { store, key: undefined, etcdutl, hasher: etcdutl, etcd: spawnedEtcd(etcd) },
    {
      kind: 'newest',
      folder: folderOf(MEASURED_CLUSTER),
      ...(revision === undefined ? {} : { untilRevision: revision }),
    },
    {
      version,
      dataDirectory: `${place}/data`,
      memberName: 'm0',
      peerUrl,
      token: 'restored',
      bumpsRevision: true,
    },
    `${place}/work`,
    NEVER,
  );
}

/** Does it, and writes how much memory this process had at most, in kB. */
export async function run(order: Order): Promise<void> {
  const store = await openStore(order.store);
  if (order.work === 'back-up') {
    await backUp(store, order.clientUrls, order.isPacked);
  } else if (order.work === 'archive') {
    await archive(store, order.clientUrls);
  } else if (order.work === 'upload') {
    await store.write(order.name, createReadStream(order.file), NEVER);
  } else {
    await restore(store, order);
  }
  await store.close();
  // What getrusage(2) says begins with the memory of whoever has started this process.
  const peak = kibibytesIn(readFileSync('/proc/self/status', 'utf8'), 'VmHWM');
  process.stdout.write(`${peak}\n`);
}
