/**
 * Builds the data of a new cluster from the disk of a surviving member of a lost cluster. An entry might have been
 * acknowledged even though no surviving member recorded its commit, so the entire WAL is applied. No data of the
 * surviving member is lost.
 */

import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { restoreSnapshot, revisionIn, type SnapshotRestore } from '../../adapters/etcd/etcdutl.ts';
import { readLastEntry } from '../../adapters/etcd/read-last-wal-entry.ts';
import { databaseOf, readDatabaseProgress } from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { readWal } from '../../adapters/etcd/read-wal-member-identity.ts';
import { waitUntilEtcdServes } from '../../adapters/etcd/wait-until-serving.ts';
import { openWalAppender } from '../../adapters/etcd/wal-appender.ts';
import {
  type DataSource,
  type DownloadOptions,
  downloadDataDirectory,
} from '../../adapters/transfer/download-data-directory.ts';
import { type Clock, systemClock } from '../../runtime/clock.ts';
import { inWorkFolder } from './build-data-directory.ts';
import { type PrivateEtcd, withPrivateEtcd } from './temporary-etcd.ts';

type BuildFromSurvivorDeps = {
  /** Both programs have the version that the member ran. */
  readonly etcdutl: string;
  /** Removes the other members from the membership in the data. */
  readonly etcd: PrivateEtcd;
};

class SurvivorUnusableError extends Error {
  readonly code = 'DATA_UNUSABLE';
}

type SurvivorOptions = Omit<SnapshotRestore, 'file' | 'skipsHashCheck' | 'absentVoterUrl'>;

const RETRY_MS = 1_000;
/** After this time the Pod fails. Its successor reads the address of the member again. */
const RETRYING_MS_MAX = 30_000;

/**
 * Copies the data directory of the stopped member, with retries. The network of its new Pod may work only after some
 * seconds, and its agent hashes all files before it responds.
 */
export async function downloadFromSurvivor(
  source: DataSource,
  folder: string,
  { clock, ...options }: DownloadOptions & { readonly clock: Clock },
  signal: AbortSignal,
): Promise<void> {
  const deadlineMs = clock.nowMs() + RETRYING_MS_MAX;
  const download = (): Promise<string | undefined> =>
    downloadDataDirectory(source, folder, options, signal).catch(async (error: unknown) => {
      if (signal.aborted || clock.nowMs() >= deadlineMs) {
        throw error;
      }
      await clock.pause(RETRY_MS, signal);
      return download();
    });

  const why = await download();
  if (why !== undefined) {
    throw new Error(why);
  }
}

/**
 * Builds the data directory, and returns the revision that the member had. `copyData` copies the data directory of the
 * stopped member. The caller must reserve `workFolder` for this call, on the same file system as the data. It
 * temporarily holds two copies of the data.
 */
export function buildFromSurvivor(
  { etcdutl, etcd }: BuildFromSurvivorDeps,
  copyData: (folder: string) => Promise<void>,
  options: SurvivorOptions,
  workFolder: string,
  signal: AbortSignal,
): Promise<bigint> {
  return inWorkFolder(workFolder, async (folder) => {
    const copy = join(folder, 'survivor');
    await copyData(copy);
    const file = databaseOf(copy);
    if (!(await isDatabaseAhead(copy, signal))) {
      await applyWal(etcd, copy, signal);
    }

    const restored = join(folder, 'data');
    const revision = await revisionIn(etcdutl, file, signal);
    await restoreSnapshot(
      etcdutl,
      { ...options, file, revision, dataDirectory: restored, skipsHashCheck: true },
      signal,
    );
    await rename(restored, options.dataDirectory);
    return revision;
  });
}

/** If the WAL has lost its end, the database has all of its entries, and etcd would never finish starting. */
async function isDatabaseAhead(dataDirectory: string, signal: AbortSignal): Promise<boolean> {
  const last = await readLastEntry(dataDirectory, signal);
  const progress = await readDatabaseProgress(databaseOf(dataDirectory)).catch(() => undefined);
  return 'index' in last && progress !== undefined && last.index < progress.index;
}

/** Runs etcd until it has applied its entire WAL to its database. */
async function applyWal(etcd: PrivateEtcd, dataDirectory: string, signal: AbortSignal): Promise<void> {
  const wal = await readWal(dataDirectory, signal);
  const appender = await openWalAppender(dataDirectory);
  // etcd panics if `--force-new-cluster` leaves only a learner.
  if (wal.kind === 'present') {
    await appender.promote(wal.memberId);
  }
  await appender.finish();

  const why = await withPrivateEtcd(
    etcd,
    dataDirectory,
    (http, { metricsUrl }, scope) => waitUntilEtcdServes(http, systemClock, metricsUrl, scope),
    signal,
  );
  if (why !== undefined) {
    throw new SurvivorUnusableError(`failed to start etcd on the data of the surviving member: ${why}`);
  }
}
