/** Builds the data directory of a single-member cluster from a stored backup. */

import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { hashDatabase, restoreSnapshot, type SnapshotRestore } from '../../adapters/etcd/etcdutl.ts';
import { BackupTooNewError } from '../../backup-catalog/backup-too-new.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { BackupDamagedError } from '../../backup-catalog/read-backup-manifest.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import { readSnapshot } from './read-snapshot.ts';
import { type Replay, replayChanges } from './replay-changes.ts';
import { writeDownload } from './write-download.ts';

export type BuildDataDeps = {
  readonly store: BackupStore;
  readonly key: BackupKey | undefined;
  /** The path of etcdutl, in the etcd version that will run on the data. */
  readonly etcdutl: string;
  /**
   * The path of an etcdutl 3.6 or newer, which can hash databases of any version. If undefined, hashes are not
   * compared.
   */
  readonly hasher: string | undefined;
};

export type BuildDataOptions = Omit<SnapshotRestore, 'file' | 'skipsHashCheck' | 'revision'> & {
  readonly version: EtcdVersion;
};

/**
 * Builds the data directory. The directory appears only when it is complete and verified, even if this process is
 * killed.
 *
 * The caller must reserve `workFolder` for this call, on the same file system as the data. It temporarily holds the
 * entire snapshot and the data, and with `replay` an additional twice that amount.
 * @throws BackupUnfitError if changes cannot be replayed on the snapshot
 */
export async function buildData(
  deps: BuildDataDeps,
  manifest: BackupManifest,
  options: BuildDataOptions,
  workFolder: string,
  signal: AbortSignal,
  replay?: Replay,
): Promise<void> {
  const { version, ...data } = options;
  rejectNewerVersion(manifest, version);
  await inWorkFolder(workFolder, async (folder) => {
    const file = join(folder, 'snapshot.db');
    const restored = join(folder, 'data');
    const snapshot = await readSnapshot(deps.store, manifest, deps.key, signal);
    await writeDownload(snapshot, file, signal);
    // The backup checked etcd's trailing hash, and the manifest's checksum has just shown that no byte has changed.
    const source =
      replay === undefined
        ? { file, skipsHashCheck: true }
        : await replayChanges(deps.etcdutl, file, replay, join(folder, 'replay'), signal);
    const revision = replay?.revision ?? BigInt(manifest.etcd.revision);
    await restoreSnapshot(deps.etcdutl, { ...data, ...source, revision, dataDirectory: restored }, signal);
    await compareHash(deps, manifest, file, signal);
    await rename(restored, options.dataDirectory);
  });
}

/** Runs `work` in a new subdirectory of `workFolder`, and removes that subdirectory afterward. */
export async function inWorkFolder<T>(workFolder: string, work: (folder: string) => Promise<T>): Promise<T> {
  // Remove the files of a killed process. Its child processes might still write there, so this run uses a new
  // subdirectory.
  await rm(workFolder, { recursive: true, force: true });
  await mkdir(workFolder, { recursive: true });
  const folder = await mkdtemp(join(workFolder, 'run-'));
  try {
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function rejectNewerVersion({ etcd, stored }: BackupManifest, version: EtcdVersion): void {
  const { minor = 0 } = parseEtcdVersion(etcd.version) ?? {};
  if (minor > version.minor) {
    throw new BackupTooNewError(
      `${stored.name} comes from etcd ${etcd.version}, whose data etcd 3.${version.minor} cannot use; restore it into a cluster that runs 3.${minor} or newer`,
    );
  }
}

/**
 * Compares the key hash with the manifest, which is the only check that detects damage from before the member sent the
 * snapshot. Runs last, because it modifies the file. A different compaction revision gives a different hash for the
 * same data, so a mismatch then proves nothing.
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
  if (found?.compactRevision === BigInt(hash.compactRevision) && found.hash !== hash.value) {
    throw new BackupDamagedError(
      `the keys in ${stored.name} at revision ${hash.revision} differ from the keys that the cluster had when the backup was taken (hash ${found.hash}, expected ${hash.value}); restore another backup`,
    );
  }
}
