/** Builds the data directory of a single-member cluster from a stored backup. */

import { mkdir, mkdtemp, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hashDatabase, restoreSnapshot, type SnapshotRestore } from '../../adapters/etcd/etcdutl.ts';
import type { HashKv } from '../../adapters/etcd/member-api.ts';
import { readBoltSize } from '../../adapters/etcd/read-bbolt-bucket.ts';
import { databaseOf, readDatabaseProgress } from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { SnapshotRevisionScanner } from '../../adapters/etcd/snapshot-revision.ts';
import { BackupTooNewError } from '../../backup-catalog/catalog-errors.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import { observeStream } from '../../runtime/byte-stream.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { readSnapshot, writeDownload } from './download-snapshot.ts';
import { mismatchError, QUOTA_SHARE_MAX, type Replay, replayChanges } from './replay-changes.ts';
import type { PrivateEtcd } from './temporary-etcd.ts';
import { WorkingCopy } from './working-copy.ts';

export type BuildDataDeps = KeyedStore & {
  /** The path of etcdutl, in the etcd version that will run on the data. */
  readonly etcdutl: string;
  readonly etcd: PrivateEtcd;
  /** The path of an etcdutl 3.6 or newer, which can hash most databases without the extra copy that etcd needs. */
  readonly hasher: string | undefined;
  /** If set, etcd computes the hash even if there are no changes to replay. This works for all data. */
  readonly alwaysRunsEtcd?: boolean;
};

export type BuildDataOptions = Omit<SnapshotRestore, 'file' | 'skipsHashCheck' | 'revision'> & {
  readonly version: EtcdVersion;
  /** The quota of the cluster that gets the data. */
  readonly quotaBytes?: number | undefined;
  /** Set if `quotaBytes` only limits the disk usage of the build. */
  readonly toleratesExcess?: boolean;
};

export type BuiltDatabase = {
  /** The revision of the data before the revision bump. */
  readonly revision: bigint;
  /** The last revision at which the hash of the keys matched a hash that the cluster had reported. */
  readonly comparedRevision: bigint | undefined;
};

/** The changes cannot be replayed on this snapshot. An older snapshot might work. */
class BackupUnfitError extends Error {
  readonly code = 'BACKUP_UNFIT';
}

class QuotaExceededError extends Error {
  readonly code = 'DATA_EXCEEDS_QUOTA';
}

/**
 * Builds the data directory. The directory appears only when it is complete and verified, even if this process is
 * killed.
 *
 * The caller must reserve `workFolder` for this call, on the same file system as the data. It temporarily holds two
 * copies of the database.
 * @throws BackupUnfitError if the snapshot is past the revision of `replay`
 */
export async function buildData(
  deps: BuildDataDeps,
  manifest: BackupManifest,
  options: BuildDataOptions,
  workFolder: string,
  signal: AbortSignal,
  replay?: Replay,
): Promise<BuiltDatabase> {
  rejectNewerVersion(manifest, options.version);
  return inWorkFolder(workFolder, async (folder) => {
    const file = join(folder, 'snapshot.db');
    const scanner = new SnapshotRevisionScanner();
    const snapshot = await readSnapshot(deps.store, manifest, deps.key, signal);
    const bytes = observeStream(snapshot, (chunk) => scanner.push(chunk));
    // A replay deletes the file within seconds, so flushing it would only occupy the disk.
    const isReplayed = (replay?.revision ?? 0n) > manifest.etcd.revision;
    await (isReplayed ? writeFile(file, bytes, { signal }) : writeDownload(bytes, file, signal));

    const { compactRevision } = await readDatabaseProgress(file);
    const revision = [scanner.revision ?? 0n, compactRevision].reduce(
      (a, b) => (a > b ? a : b),
      BigInt(manifest.etcd.revision),
    );
    if (replay !== undefined && revision > replay.revision) {
      throw new BackupUnfitError(
        `the backup already contains revision ${revision}, which is after the requested revision ${replay.revision}; request revision ${revision} or later`,
      );
    }

    // The backup checked etcd's trailing hash, and the manifest's checksum has just shown that no byte has changed.
    const source = {
      title: manifest.stored.name,
      file,
      revision,
      hash: hashOf(manifest),
      skipsHashCheck: true,
    };
    return buildFromDatabase(deps, source, options, folder, signal, replay);
  });
}

/** A snapshot in the work folder. */
type Database = Pick<SnapshotRestore, 'file' | 'skipsHashCheck'> & {
  readonly title: string;
  readonly revision: bigint;
  readonly hash: HashKv | undefined;
};

/** Builds the data directory from a file in `folder`. @throws QuotaExceededError, or the errors of `replayChanges` */
export async function buildFromDatabase(
  deps: Omit<BuildDataDeps, 'store' | 'key'>,
  source: Database,
  { version: _version, quotaBytes = Infinity, toleratesExcess = false, ...data }: BuildDataOptions,
  folder: string,
  signal: AbortSignal,
  replay: Replay = { revision: source.revision, changesAfter: async function* () {} },
): Promise<BuiltDatabase> {
  const { revision } = replay;
  const restored = join(folder, 'data');
  const restore = (from: Pick<Database, 'file' | 'skipsHashCheck'>): Promise<void> =>
    restoreSnapshot(deps.etcdutl, { ...data, ...from, revision, dataDirectory: restored }, signal);
  const isLarge = (await stat(source.file)).size > quotaBytes * QUOTA_SHARE_MAX;

  let comparedRevision: bigint | undefined;
  if (revision > source.revision || isLarge || deps.alwaysRunsEtcd === true) {
    const copy = await WorkingCopy.of(deps, source, join(folder, 'replay'), signal);
    comparedRevision = await replayChanges(copy, { ...source, quotaBytes }, replay, signal);
    await restore({ file: copy.file, skipsHashCheck: true });
  } else {
    await restore(source);
    comparedRevision = await compareHash(deps.hasher, source, signal);
  }

  const size = await readBoltSize(databaseOf(restored));
  if (size >= quotaBytes && !toleratesExcess) {
    const [needed, quota] = [Math.ceil(size / 2 ** 20), Math.floor(quotaBytes / 2 ** 20)];
    throw new QuotaExceededError(
      `revision ${revision} takes ${needed} MiB even without its history, but the quota of the cluster, as far as its volumes allow, is ${quota} MiB; the cluster needs a quota of at least ${Math.ceil(needed / QUOTA_SHARE_MAX)}Mi, and volumes of 2.3 times that quota plus 436Mi`,
    );
  }
  await rename(restored, data.dataDirectory);
  return { revision, comparedRevision };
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

function hashOf({ etcd: { hash } }: BackupManifest): HashKv | undefined {
  return hash === null
    ? undefined
    : { hash: hash.value, revision: BigInt(hash.revision), compactRevision: BigInt(hash.compactRevision) };
}

/**
 * Compares the key hash with the manifest, which is the only check that detects damage from before the member sent the
 * snapshot. Runs last, because it modifies the file. A different compaction revision gives a different hash for the
 * same data, so a mismatch then proves nothing.
 */
async function compareHash(
  hasher: string | undefined,
  source: Database,
  signal: AbortSignal,
): Promise<bigint | undefined> {
  const { file, hash } = source;
  const found =
    hasher === undefined || hash === undefined
      ? undefined
      : await hashDatabase(hasher, file, hash.revision, signal);
  if (found === undefined || found.compactRevision !== hash?.compactRevision) {
    return undefined;
  }
  if (found.hash !== hash.hash) {
    throw mismatchError(source, hash, found.hash);
  }
  return hash.revision;
}
