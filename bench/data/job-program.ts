/** The code that is measured. `run-job.ts` bundles it like quorate itself and runs it in a separate process. */

import { createReadStream, createWriteStream, readFileSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import type { StoreSettings } from '../../src/adapters/backup-store/store-settings.ts';
import { openBackupApis } from '../../src/adapters/etcd/etcd3-connect-for-backups.ts';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import { summarizeStoredBackups } from '../../src/backup-catalog/summarize-stored-backups.ts';
import { takeCatalogedBackup } from '../../src/jobs/backup/take-backup.ts';
import { runContinuousBackupLoop } from '../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import { pruneBackups } from '../../src/jobs/retention/prune-backups.ts';
import { measureCluster } from '../../src/jobs/usage/run-usage.ts';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import { parseKibibytes } from '../harness/process-usage.ts';

export const MEASURED_CLUSTER = { namespace: 'bench', name: 'measured' };

export type JobConfig = { readonly store: StoreSettings } & (
  | {
      readonly work: 'back-up';
      readonly clientUrls: readonly string[];
      readonly isCompressedAndEncrypted: boolean;
    }
  /** Runs until SIGTERM. */
  | {
      readonly work: 'archive';
      readonly clientUrls: readonly string[];
      readonly maxLagMs?: number;
      readonly quotaBytes?: number;
    }
  | { readonly work: 'prune' | 'list' }
  | { readonly work: 'usage'; readonly clientUrls: readonly string[]; readonly file: string }
  | { readonly work: 'upload' | 'download'; readonly file: string; readonly name: string }
  | {
      readonly work: 'restore';
      readonly programs: { readonly etcd: string; readonly etcdutl: string };
      readonly version: EtcdVersion;
      readonly workDirectory: string;
      readonly peerUrl: string;
      /** The revision to restore. If undefined, the newest backup is restored without later changes. */
      readonly revision: number | undefined;
      readonly quotaBytes?: number;
    }
);

/** The default value in the spec. */
export const MAX_LAG_MS = 10_000;
const NEVER = new AbortController().signal;
const KEY = { bytes: Buffer.alloc(32, 'secret'), id: 'be9c4be9c4be9c40', earlier: [] };

async function backUp(
  store: BackupStoreClient,
  clientUrls: readonly string[],
  isCompressedAndEncrypted: boolean,
): Promise<void> {
  const apis = openBackupApis();
  await takeCatalogedBackup(
    {
      ...apis,
      store,
      key: isCompressedAndEncrypted ? KEY : undefined,
      compression: isCompressedAndEncrypted ? 'zstd' : 'none',
      onProgress: () => {},
      onMember: () => {},
      nowMs: Date.now,
    },
    { ...MEASURED_CLUSTER, uid: null, generation: 1, schedule: 'bench', clientUrls },
    NEVER,
  );
  apis.close();
}

/** Prints a line when it starts to follow the cluster, and a line with the last revision of each stored segment. */
async function archive(
  store: BackupStoreClient,
  { clientUrls, maxLagMs = MAX_LAG_MS, quotaBytes }: Extract<JobConfig, { work: 'archive' }>,
): Promise<void> {
  const stop = new AbortController();
  process.once('SIGTERM', () => stop.abort());
  const apis = openBackupApis();
  await runContinuousBackupLoop(
    {
      ...apis,
      store,
      key: undefined,
      compression: 'zstd',
      maxLagMs,
      quotaBytes,
      clientUrls: async () => clientUrls,
      onNotification: (news) => {
        if (news.kind === 'follows' || news.kind === 'stored') {
          process.stdout.write(`stored ${news.kind === 'stored' ? news.segment.last : news.from}\n`);
        }
      },
    },
    { ...MEASURED_CLUSTER, uid: null, generation: 1, schedule: 'bench' },
    stop.signal,
  );
  apis.close();
}

async function restore(
  store: BackupStoreClient,
  config: Extract<JobConfig, { work: 'restore' }>,
): Promise<void> {
  const { programs, workDirectory, revision, version, peerUrl, quotaBytes } = config;
  const { etcd, etcdutl } = programs;
  await buildFromRestorePoint(
    { store, key: undefined, etcdutl, hasher: etcdutl, etcd: createPrivateEtcd(etcd) },
    {
      kind: 'newest',
      folder: folderOf(MEASURED_CLUSTER),
      ...(revision === undefined ? {} : { untilRevision: revision }),
    },
    {
      version,
      dataDirectory: `${workDirectory}/data`,
      memberName: 'm0',
      peerUrl,
      token: 'restored',
      bumpsRevision: true,
      quotaBytes,
    },
    `${workDirectory}/work`,
    NEVER,
  );
}

/** Runs the job, then prints the peak resident memory of this process in KiB. */
export async function run(config: JobConfig): Promise<void> {
  const store = await openStore(config.store);
  if (config.work === 'back-up') {
    await backUp(store, config.clientUrls, config.isCompressedAndEncrypted);
  } else if (config.work === 'archive') {
    await archive(store, config);
  } else if (config.work === 'prune') {
    const policy = { maxBackups: 1_000, maxAgeMs: undefined, keep: undefined };
    const { refused } = await pruneBackups(
      store,
      folderOf(MEASURED_CLUSTER),
      { uid: null, schedule: 'bench' },
      policy,
      Date.now(),
      NEVER,
    );
    if (refused !== undefined) {
      throw new Error(refused);
    }
  } else if (config.work === 'list') {
    summarizeStoredBackups((await readCatalog(store, '', NEVER)).histories);
  } else if (config.work === 'usage') {
    const { clientUrls, file } = config;
    const apis = openBackupApis();
    await measureCluster({ ...apis, clientUrls }, file, { depth: 3, separator: 0x2f }, () => {}, NEVER);
    apis.close();
  } else if (config.work === 'upload') {
    await store.write(config.name, createReadStream(config.file), NEVER);
  } else if (config.work === 'download') {
    await pipeline(await store.read(config.name, NEVER), createWriteStream(config.file));
  } else if (config.work === 'restore') {
    await restore(store, config);
  }
  await store.close();
  // The peak that getrusage(2) reports starts at the memory usage of the parent process, so read /proc instead.
  const peak = parseKibibytes(readFileSync('/proc/self/status', 'utf8'), 'VmHWM');
  process.stdout.write(`${peak}\n`);
}
