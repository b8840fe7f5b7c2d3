/**
 * Makes the data of a new cluster of what one member of a lost one has on its disk. An entry whose commit nobody lived to
 * note was acknowledged all the same, perhaps, so the whole log counts. Nothing that this member had is lost.
 */
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { restoreSnapshot, revisionIn, type SnapshotRestore } from '../../adapters/etcd/etcdutl.ts';
import { untilServing } from '../../adapters/etcd/until-serving.ts';
import { openWalAppender } from '../../adapters/etcd/wal-appender.ts';
import { systemClock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { type PrivateEtcd, withPrivateEtcd } from './private-etcd.ts';

type BuildFromSurvivorDeps = {
  /** Both of the version that the member ran. */
  readonly etcdutl: string;
  /** Leaves out the other members of its data. */
  readonly etcd: PrivateEtcd;
};

class SurvivorUnusableError extends Error {
  readonly code = 'DATA_UNUSABLE';
}

type SurvivorWish = Omit<SnapshotRestore, 'file' | 'skipsHashCheck' | 'absentVoterUrl'>;

/**
 * `bring` makes a copy of the data directory of that member, which does not run. Uses `workFolder`, which nobody else may, on
 * the file system of the data; it holds the data twice meanwhile. Gives the revision that the member had.
 */
export async function buildFromSurvivor(
  { etcdutl, etcd }: BuildFromSurvivorDeps,
  bring: (folder: string) => Promise<void>,
  wish: SurvivorWish,
  workFolder: string,
  signal: AbortSignal,
): Promise<bigint> {
  // Of a process that was killed. What that had started may still write there, so this one has a folder of its own.
  await rm(workFolder, { recursive: true, force: true });
  await mkdir(workFolder, { recursive: true });
  const folder = await mkdtemp(join(workFolder, 'run-'));
  try {
    const copy = join(folder, 'survivor');
    await bring(copy);
    await (await openWalAppender(copy)).finish();
    await serveOnce(etcd, copy, signal);
    const file = join(copy, 'member', 'snap', 'db');
    const made = join(folder, 'data');
    const revision = await revisionIn(etcdutl, file, signal);
    await restoreSnapshot(
      etcdutl,
      { ...wish, file, revision, dataDirectory: made, skipsHashCheck: true },
      signal,
    );
    await rename(made, wish.dataDirectory);
    return revision;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Until it has applied its whole log, and has it in its database. */
async function serveOnce(etcd: PrivateEtcd, dataDirectory: string, signal: AbortSignal): Promise<void> {
  const use = (http: HttpClient, metricsUrl: string, scope: AbortSignal): Promise<string | undefined> =>
    untilServing(http, systemClock, metricsUrl, scope);
  const why = await withPrivateEtcd(etcd, dataDirectory, use, signal);
  if (why !== undefined) {
    throw new SurvivorUnusableError(`an etcd is started on the data of the member that is left: ${why}`);
  }
}
