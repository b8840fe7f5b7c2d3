/** Makes the data directory of a cluster's only member out of a stored backup. */

import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { hashDatabase, restoreSnapshot, type SnapshotRestore } from '../../adapters/etcd/etcdutl.ts';
import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import { BackupTooNewError } from '../../catalog/backup-too-new.ts';
import type { BackupManifest } from '../../catalog/manifest.ts';
import { BackupDamagedError } from '../../catalog/read-manifest.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import type { BackupKey } from '../format/key.ts';
import { readSnapshot } from './read-snapshot.ts';
import { type Replay, replayChanges } from './replay-changes.ts';

export type BuildDataDeps = {
  readonly store: BackupStore;
  readonly key: BackupKey | undefined;
  /** etcdutl of the version that is to run on the data. */
  readonly etcdutl: string;
  /** One of 3.6 or newer, which hashes the files of all; undefined: nobody compares hashes. */
  readonly hasher: string | undefined;
};

export type DataWish = Omit<SnapshotRestore, 'file' | 'skipsHashCheck' | 'revision'> & {
  readonly version: EtcdVersion;
};

/**
 * Uses `workFolder`, which nobody else may, on the file system of the data: it holds the whole snapshot and the data
 * meanwhile, and with a `replay` twice as much again. Nothing of the data is at its place unless all of it is right, even if
 * this process is killed. @throws BackupUnfitError where nothing can be added to the snapshot
 */
export async function buildData(
  deps: BuildDataDeps,
  manifest: BackupManifest,
  wish: DataWish,
  workFolder: string,
  signal: AbortSignal,
  replay?: Replay,
): Promise<void> {
  const { version, ...data } = wish;
  refuseNewer(manifest, version);
  // Of a process that was killed. What that had started may still write there, so this one has a folder of its own.
  await rm(workFolder, { recursive: true, force: true });
  await mkdir(workFolder, { recursive: true });
  const folder = await mkdtemp(join(workFolder, 'run-'));
  const file = join(folder, 'snapshot.db');
  const made = join(folder, 'data');
  try {
    const snapshot = await readSnapshot(deps.store, manifest, deps.key, signal);
    await pipeline(snapshot, createWriteStream(file), { signal });
    const source =
      replay === undefined
        ? { file, skipsHashCheck: false }
        : await replayChanges(deps.etcdutl, file, replay, join(folder, 'replay'), signal);
    const revision = replay?.revision ?? BigInt(manifest.etcd.revision);
    await restoreSnapshot(deps.etcdutl, { ...data, ...source, revision, dataDirectory: made }, signal);
    await compareHash(deps, manifest, file, signal);
    await rename(made, wish.dataDirectory);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function refuseNewer({ etcd, stored }: BackupManifest, version: EtcdVersion): void {
  const { minor = 0 } = parseEtcdVersion(etcd.version) ?? {};
  if (minor > version.minor) {
    throw new BackupTooNewError(
      `${stored.name} is of etcd ${etcd.version}, whose data etcd 3.${version.minor} cannot use: restore it into a cluster of 3.${minor} or newer`,
    );
  }
}

/**
 * Only this finds what was damaged before the member sent it. It is done last, since it changes the file. Another
 * compaction than at the time of the hash makes another one of the same data, and proves nothing.
 */
async function compareHash(
  { hasher }: BuildDataDeps,
  { etcd: { hash }, stored }: BackupManifest,
  file: string,
  signal: AbortSignal,
): Promise<void> {
  if (hasher === undefined || hash === null) {
    return;
  }
  const found = await hashDatabase(hasher, file, BigInt(hash.revision), signal);
  if (found.compactRevision === BigInt(hash.compactRevision) && found.hash !== hash.value) {
    throw new BackupDamagedError(
      `${stored.name} holds other keys at revision ${hash.revision} than the cluster had (hash ${found.hash} in place of ${hash.value}): restore another backup`,
    );
  }
}
